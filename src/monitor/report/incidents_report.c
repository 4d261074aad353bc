#include "monitor/report/incidents_report.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "actions/command.h"
#include "base/json_writer.h"
#include "base/utf8.h"
#include "history/incidents/incident_words.h"
#include "monitor/report/fields_report.h"
#include "monitor/report/money_report.h"
#include "text/plural.h"
#include "record/letters/cause_response.h"

#define INDENT "    "

static int64_t missed_orders(const struct incident *i)
{
    return MAX(llround(i->expected) - i->count, 0);
}

/* Returns what the orders that did not come would have been worth; NAN if that is not known. */
static double missed_value(const struct incidents *all, const struct incident *i)
{
    if (incident_has_orders(i) || all->usual_order.orders == 0)
        return NAN;
    return round((double)missed_orders(i) * money_total(&all->usual_order));
}

/* ---- text ---- */

static void add_period(const struct incident *i, int64_t now_ms, int (*offset_at)(int64_t ms),
                       struct strbuf *out)
{
    struct text_buffer began = format_minute(i->began_ms, offset_at(i->began_ms));
    struct text_buffer ended = format_minute(i->ended_ms, offset_at(i->ended_ms));
    size_t date_len = strlen("2026-12-28 ");

    if (i->state == INCIDENT_ONGOING)
        strbuf_addf(out, "since %s (%s)", began.text, format_wait(now_ms - i->began_ms).text);
    else if (i->state == INCIDENT_UNREPORTED)
        strbuf_addf(out, "from %s, no longer reported after %s", began.text, ended.text);
    else if (strncmp(began.text, ended.text, date_len) == 0)
        strbuf_addf(out, "%s to %s", began.text, ended.text + date_len);
    else
        strbuf_addf(out, "%s to %s", began.text, ended.text);
}

static void add_orders(const struct incident *i, struct strbuf *out)
{
    const char *noun = i->kind == INCIDENT_REFUSALS ? "record" : "order";

    strbuf_addf(out, "%s %s%s", format_count(i->orders).text, noun, PLURAL_S(i->orders));
    if (i->kind == INCIDENT_SILENCE)
        strbuf_adds(out, " had to wait");
    if (i->value.count > 0) {
        strbuf_adds(out, ", worth ");
        money_report_text(&i->value, out);
    }
    strbuf_addf(out, "; %s recovered", format_count(i->recovered).text);
}

static void add_command(const struct incident *i, const struct inbox *commands, struct strbuf *out)
{
    struct incident_selection list;

    incident_select(i, &list);
    strbuf_adds(out, INDENT);
    command_print(commands->commands.invocation, "monitor",
                  i->kind == INCIDENT_REFUSALS ? "refused" : "orders", out);
    selection_add_options(&list.selection, out);
}

/* Ends a line, whose texts may come from orders. */
static void flush_line(struct strbuf *line, struct strbuf *out)
{
    printable_add(out, line->data, line->len, SIZE_MAX);
    strbuf_addc(out, '\n');
    strbuf_reset(line);
}

static void add_details(const struct incidents *all, const struct incident *i,
                        const struct inbox *commands, struct strbuf *out)
{
    LOCAL_STRBUF line = {0};

    if (isfinite(missed_value(all, i))) {
        strbuf_addf(&line,
                    INDENT "Compared with an ordinary day, about %s orders are missing. "
                           "With average totals, they were worth about %s",
                    format_count(missed_orders(i)).text,
                    money_text(missed_value(all, i), all->usual_order.currency).text);
        flush_line(&line, out);
    }
    if (!incident_has_orders(i))
        return;
    strbuf_adds(&line, INDENT);
    add_orders(i, &line);
    flush_line(&line, out);
    fields_report_common(&i->common, INDENT "In common: ", out);
    add_command(i, commands, &line);
    flush_line(&line, out);
}

void incidents_report_text(const struct incidents *all, const struct inbox *commands,
                           int64_t now_ms, int (*offset_at)(int64_t ms), struct strbuf *out)
{
    LOCAL_STRBUF line = {0};

    ARRAY_EACH (i, &all->all) {
        strbuf_adds(out, i == all->all.items ? "" : "\n");
        add_period(i, now_ms, offset_at, &line);
        strbuf_adds(&line, ": ");
        incident_add_text(i, &line);
        flush_line(&line, out);
        add_details(all, i, commands, out);
    }
    if (all->all.count == 0)
        strbuf_adds(out, "No incident was found.\n");
    if (*all->blind)
        strbuf_addf(out, "%s%s\n", all->all.count > 0 ? "\n" : "", all->blind);
}

/* ---- JSON ---- */

static void put_group(struct json_writer *w, const struct incident_group *g)
{
    if (!g->field) {
        json_null(w, "group");
        return;
    }
    json_begin_object(w, "group");
    json_text(w, "field", g->field);
    json_text(w, "value", g->value);
    json_int(w, "count", g->count);
    json_int(w, "of", g->of);
    json_number(w, "usual_share", g->usual, 4);
    json_end_object(w);
}

static void put_figures(struct json_writer *w, const struct incidents *all,
                        const struct incident *i)
{
    json_int(w, "count", i->count);
    json_known(w, "of", incident_is_surge(i) ? i->of : -1);
    json_known(w, "usual_count", i->kind == INCIDENT_SILENCE ? llround(i->usual) : -1);
    json_number(w, "usual_share", incident_is_surge(i) ? i->usual : NAN, 4);
    json_int(w, "orders", i->orders);
    json_int(w, "recovered", i->recovered);
    money_report_put_sum(w, "value", &i->value);
    if (!isfinite(missed_value(all, i))) {
        json_null(w, "estimated_loss");
        return;
    }
    json_begin_object(w, "estimated_loss");
    json_int(w, "orders", missed_orders(i));
    json_text(w, "currency", all->usual_order.currency);
    money_report_put(w, "total", missed_value(all, i));
    json_end_object(w);
}

void incidents_report_json(const struct incidents *all, struct strbuf *out)
{
    ARRAY_EACH (i, &all->all) {
        struct json_writer w = json_writer_on(out);
        LOCAL_STRBUF text = {0};
        LOCAL_STRBUF address = {0};

        incident_add_text(i, &text);
        json_begin_object(&w, NULL);
        json_string(&w, "id", incident_id_write(incident_id(i)).text);
        json_string(&w, "kind", incident_kind_names[i->kind]);
        json_text(&w, "status", i->status);
        json_text(&w, "service", i->service);
        json_text(&w, "cause", i->cause);
        cause_response_put(&w, i->response);
        json_text(&w, "filter",
                  i->cause ? filter_table[i->is_shape ? SELECT_SHAPE : SELECT_SUMMARY].argument
                           : NULL);
        json_string(&w, "state", incident_state_names[i->state]);
        json_bool(&w, "is_severe", i->is_severe);
        json_time(&w, "began", i->began_ms);
        json_known_time(&w, "ended", i->state == INCIDENT_ONGOING ? 0 : i->ended_ms);
        json_text(&w, "text", text.data);
        put_group(&w, &i->group);
        put_figures(&w, all, i);
        fields_report_put_common(&w, &i->common);
        json_text(&w, "list", incident_add_address(i, &address) ? address.data : NULL);
        json_end_object(&w);
        strbuf_addc(out, '\n');
    }
}

void incidents_report_chart(const struct traffic_chart *chart, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);

    json_begin_object(&w, NULL);
    json_time(&w, "from", chart->from_ms);
    json_int(&w, "period_seconds", ARRIVAL_PERIOD_MS / 1000);
    json_begin_array(&w, "orders");
    ARRAY_EACH (p, &chart->periods)
        json_int(&w, NULL, p->orders);
    json_end_array(&w);
    json_begin_array(&w, "failed");
    ARRAY_EACH (p, &chart->periods)
        json_int(&w, NULL, p->failed);
    json_end_array(&w);
    json_begin_array(&w, "refused");
    ARRAY_EACH (p, &chart->periods)
        json_int(&w, NULL, p->refused);
    json_end_array(&w);
    json_end_object(&w);
    strbuf_addc(out, '\n');
}
