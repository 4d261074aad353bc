/* The options that ask about orders. Each brings the store up to date, asks it, and prints. */

#include "monitor.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/standard.h"
#include "base/stop.h"
#include "endings.h"
#include "monitor/health/health.h"
#include "monitor/report/fields_report.h"
#include "monitor/report/miss_report.h"
#include "monitor/report/orders_text.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/report.h"
#include "monitor/report/search_report.h"
#include "monitor/report/services_report.h"
#include "monitor/report/sql_doubts.h"
#include "monitor/report/story_report.h"
#include "trace_hint.h"

#define MINUTE_MS 60000

/* --since leaves out older lines, but a trace may have written its line about an old refusal just
 * now. */
struct selection monitor_selection(const struct monitor *m)
{
    struct selection s = m->options->selection;

    s.after_ms = MAX(s.after_ms, m->trackers.since_ms);
    return s;
}

/* ---- the answers ---- */

static int answer_order(struct monitor *m, struct strbuf *out, struct err *e)
{
    const struct options *o = m->options;
    LOCAL_STRBUF paths = {0}, matches = {0};
    struct search found;
    int rc = 0;

    if (o->selecting.values[SELECT_ORDER].count > 1)
        fputs("monitor: only the last --order is shown\n", stderr);
    store_search(m->store, o->order, m->trackers.since_ms, &found);
    if (found.orders.count == 0 && (o->json || found.related.count == 0)) {
        store_add_paths(m->store, &paths);
        miss_report_error(&found, strbuf_text(&paths), clock_utc_offset, out);
        rc = err_set(e, ERR_RUNTIME, "%s", out->data);
    } else if (o->json) {
        search_report_lines(&found, out);
        story_report_cut(&found, "monitor: ", &matches);
    } else {
        story_report_text(&found, 0, m->figures.now_ms, clock_utc_offset, out);
    }
    miss_report_matches(&found, clock_utc_offset, &matches);
    fputs(strbuf_text(&matches), stderr);
    search_release(&found);
    return rc;
}

/* An empty list after a typing error would look like good news. */
static int check_status(const struct order_summary *orders, const char *name, struct err *e)
{
    LOCAL_STRBUF known = {0};
    char label[STATUS_SIZE];

    status_label(name, strlen(name), label);
    for (int i = 0; i < orders->shown_count; i++) {
        const struct status_summary *s = &orders->statuses[orders->shown[i]];
        char plain[STATUS_SIZE];

        status_label(s->name, *s->topic ? strcspn(s->name, "(") : strlen(s->name), plain);
        if (status_is_same(s->label, label) || status_is_same(plain, label))
            return 0;
        strbuf_addf(&known, "%s%s", i ? ", " : "; the statuses are: ", s->label);
    }
    return err_set(e, ERR_RUNTIME, "no order has had the status %s%s", name, strbuf_text(&known));
}

/* Scripts take each line of a list for an order, so this goes to standard error. */
static void print_common(const struct common_values *common)
{
    LOCAL_STRBUF text = {0};

    fields_report_common(common, "In common: ", &text);
    fputs(strbuf_text(&text), stderr);
}

static int answer_list(struct monitor *m, struct strbuf *out, struct err *e)
{
    const struct options *o = m->options;
    const struct answers *a = store_answers(m->store);
    struct list_query *query = LIST_OLDEST(
        SIZE_MAX, .only_overdue = o->overdue, .statuses = {o->status},
        .status_count = o->status != NULL, .fields = o->selection.fields, .needs_common = !o->json);
    struct order_list list;
    bool is_empty;

    if (o->selection.values[SELECT_FIELD].count > LIST_NAMES_MAX)
        return err_set(e, ERR_USAGE, "--field: this list takes at most %d", LIST_NAMES_MAX);
    ARRAY_EACH (filter, &o->selection.values[SELECT_FIELD])
        query->filters[query->filter_count++] = *filter;
    a->list(a->self, query, &list);
    print_common(&list.common);
    report_list(&list, m->figures.now_ms, clock_utc_offset, o->json, out);
    is_empty = list.rows.count == 0;
    order_list_release(&list);
    return is_empty && o->status ? check_status(&a->orders, o->status, e) : 0;
}

static int answer_sql(struct monitor *m, struct strbuf *out, struct err *e)
{
    const struct options *o = m->options;
    struct sql_result result = {0};
    LOCAL_STRBUF doubts = {0};
    int rc = store_sql(m->store, o->sql, &result, e);

    if (rc == 0)
        (o->json ? sql_report_json : o->csv ? sql_report_csv : sql_report_table)(&result, out);
    if (rc == 0)
        sql_doubts_write(o->sql, &result, &doubts);
    fputs(strbuf_text(&doubts), stderr);
    sql_result_release(&result);
    return rc;
}

/* A mistyped name must not look like an empty inbox. */
static void warn_of_unknown_service(const struct monitor *m, const struct inbox *box,
                                    const char *name)
{
    if (!*name || (m->figures.services && service_summary_find(m->figures.services, name)))
        return;
    ARRAY_EACH (r, &box->refusals)
        if ((*r)->service && strcmp((*r)->service, name) == 0)
            return;
    fprintf(stderr, "monitor: --service %s: no service has this name; --services lists them\n",
            name);
}

static void answer_refused(struct monitor *m, struct strbuf *out)
{
    const struct options *o = m->options;
    struct inbox *box = &store_answers(m->store)->inbox;
    const struct selection selection = monitor_selection(m);
    struct common_values common;

    for (size_t i = 0; box->is_trace && i < selection.values[SELECT_SERVICE].count; i++)
        warn_of_unknown_service(m, box, selection.values[SELECT_SERVICE].items[i]);
    inbox_narrow(box, &selection);
    if (o->by_cause) {
        refused_list_causes(box, m->figures.services, health_knows_refusals(&m->figures.health),
                            clock_utc_offset, o->json, out);
        return;
    }
    refused_list(box, 0, clock_utc_offset, o->json, out);
    if (o->json) /* scripts take each object for a refusal */
        return;
    refused_list_unconfirmed(box, clock_utc_offset, out);
    inbox_find_common(box, NULL, &common);
    print_common(&common);
}

static int answer(struct monitor *m, struct strbuf *out, struct err *e)
{
    const struct options *o = m->options;
    const struct answers *a = store_answers(m->store);

    if (o->endings.count)
        return endings_correct(m, out, e);
    if (o->confirm)
        return endings_confirm(m, out, e);
    if (o->sql)
        return answer_sql(m, out, e);
    if (o->order)
        return answer_order(m, out, e);
    if (o->overdue || o->status)
        return answer_list(m, out, e);
    if (o->orders)
        report_orders(&a->orders, m->figures.now_ms, o->json, out);
    else if (o->routes)
        endings_show(m, out);
    else if (o->services)
        services_report(&a->services, m->figures.now_ms, o->json, out);
    else if (o->refused)
        answer_refused(m, out);
    return 0;
}

/* ---- what keeps an answer from being right ---- */

static int report_no_trace(const struct monitor *m, struct err *e)
{
    const struct reader *r = &m->figures.events_reader;
    bool has_hint = trace_hint_applies(m->cfg, m->options); /* that gives better advice */

    if (r->state == READER_WAITING)
        return err_set(e, ERR_RUNTIME, "%s not found%s", r->path,
                       has_hint ? "" : "; -c FILE names the settings of a trace");
    if (r->error)
        return err_set(e, ERR_RUNTIME, "%s: %s", r->path, strerror(r->error));
    return err_set(e, ERR_RUNTIME, "%s has no line of a trace%s", r->path,
                   has_hint ? "" : "; tracker --discover sets one up");
}

static int check_store(const struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    const struct store_status *status = store_status(m->store);
    bool wants_trace = o->services || (o->refused && config_is_trace(m->cfg) && !o->events.count);

    if (o->index && *status->warning)
        return err_set(e, ERR_RUNTIME, "the store cannot be written: %s", status->warning);
    *e = status->failure;
    if (e->kind == ERR_NONE && wants_trace && !m->figures.services)
        return report_no_trace(m, e);
    if (e->kind != ERR_NONE || o->orders || o->overdue || o->services)
        return e->kind != ERR_NONE ? -1 : 0;
    if (trackers_check(&m->trackers, o->index ? "--index" : "search for orders", e) < 0)
        return -1;
    if (status->journals.kind != ERR_NONE && m->figures.events_reader.state == READER_WAITING &&
        (o->routes || o->endings.count || o->confirm))
        return err_set(e, ERR_RUNTIME,
                       "%s not found; the routes come from this journal, so start the tracker "
                       "first, or name its journal with --events",
                       m->figures.events_reader.path);
    *e = status->journals;
    if (e->kind == ERR_NONE && (o->by_cause || o->dismiss || o->reopen))
        *e = status->dismissals;
    return e->kind != ERR_NONE ? -1 : 0;
}

/* What waits in Kafka for more than a second is in no journal: an order may have gone on. */
static void report_waiting(const struct figures *f)
{
    struct text_buffer since =
        figures_moment(f, f->services ? f->services->known_until_ms : 0, TO_MINUTES);

    if (f->services && (f->state == FLOW_STOPPED || f->state == FLOW_GONE))
        fprintf(stderr,
                "monitor: the tracker of the trace does not run, and has seen nothing since %s: "
                "orders may be further than shown\n",
                since.text);
    else if (f->services && f->services->known_until_ms < f->now_ms - MINUTE_MS)
        fprintf(stderr,
                "monitor: the trace has seen nothing since %s: orders may be further than shown\n",
                since.text);
    else if (f->lag.messages > 0 && !(f->lag.messages < f->rate_10s))
        fprintf(stderr,
                "monitor: %s events are waiting in Kafka: orders may be further than shown\n",
                format_count(f->lag.messages).text);
}

/* A table of orders has no place for a note. */
static void report_gaps(const struct monitor *m)
{
    const struct options *o = m->options;
    const struct store_status *status = store_status(m->store);

    fputs(strbuf_text(&status->problems), stderr);
    if (status->journals.kind != ERR_NONE && m->figures.events_reader.state == READER_OPEN &&
        (o->orders || o->overdue || o->services))
        fprintf(stderr, "monitor: %s\n", status->journals.text);
    if (status->dismissals.kind != ERR_NONE && !o->by_cause && !o->dismiss && !o->reopen)
        fprintf(stderr, "monitor: %s\n", status->dismissals.text);
    if (status->actions.kind != ERR_NONE)
        fprintf(stderr, "monitor: %s\n", status->actions.text);
    if (o->overdue && !o->json && store_answers(m->store)->orders.has_guessed_endings)
        fputs("monitor: " GUESSED_ENDINGS "\n", stderr);
    if (m->figures.is_recent_only)
        fputs("monitor: with --no-history, only the latest orders are counted\n", stderr);
    if (status->bad_lines > 0)
        fprintf(stderr,
                "monitor: %" PRId64 " line%s cannot be read, so orders may be missing; a journal "
                "has one JSON object on each line\n",
                status->bad_lines, status->bad_lines == 1 ? "" : "s");
    if (!o->index && !o->dismiss && !o->reopen && (!o->refused || m->figures.services))
        report_waiting(&m->figures);
}

/* ---- the run ---- */

static enum store_scope scope_of(const struct options *o)
{
    if (o->refused && o->json && !o->by_cause)
        return STORE_WHOLE_REFUSALS;
    if (o->dismiss || o->reopen || (o->refused && !o->by_cause) ||
        selection_first_option(&o->selection) || (o->refused && o->since))
        return STORE_ALL_REFUSALS;
    return o->by_cause || o->services || o->sql ? STORE_RECENT_REFUSALS : STORE_NO_REFUSALS;
}

/* A list that lacks the older orders would look like good news, so only the table does without. */
static bool is_quick_look(const struct options *o)
{
    return o->no_history && o->orders && !o->status;
}

static int ask(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    LOCAL_STRBUF out = {0};
    int rc;

    do {
        *e = (struct err){0};
        strbuf_reset(&out);
        if (!(is_quick_look(o) ? monitor_read_quickly(m) : monitor_read_all(m, 0)))
            return stop_early_status();
        if (check_store(m, e) < 0 ||
            field_gaps_check(&store_answers(m->store)->field_gaps, &o->selection, e) < 0)
            return -1;
        if (o->dismiss || o->reopen)
            return dismiss_run(m, e);
        if (o->close || o->unclose || o->note)
            return close_run(m, e);
        rc = answer(m, &out, e);
    } while (store_must_recover(m->store));
    if (stop_count() > 0) {
        *e = (struct err){0};
        return stop_early_status();
    }
    if (rc < 0 || standard_print(&out, e) < 0)
        return -1;
    if ((o->orders || o->overdue) && m->figures.state == FLOW_WAITING &&
        m->figures.events_reader.state == READER_WAITING) /* an empty list is no good news */
        return err_set(e, ERR_RUNTIME, "%s not found; --events names the journal of the tracker",
                       m->figures.events_reader.path);
    /* Scripts learn from the exit status that a file was left out of a search. */
    if (o->order || o->sql || o->by_cause || (o->refused && !m->figures.services))
        return store_status(m->store)->problems.len > 0;
    return stop_exit_status();
}

int questions_run(struct monitor *m, struct err *e)
{
    int status;

    if (m->options->index && !store_status(m->store)->path)
        return err_set(e, ERR_USAGE, "--index needs a folder: set monitor.index_folder");
    if (m->options->index && !store_check(m->store))
        fputs("monitor: the store is damaged, and is built again\n", stderr);
    m->scope = scope_of(m->options);
    status = ask(m, e);
    if (stop_count() == 0)
        report_gaps(m);
    return status;
}
