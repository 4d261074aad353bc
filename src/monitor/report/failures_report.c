/* The list of failures as a text, as JSON and as CSV. */

#include "monitor/report/failures_report.h"

#include <inttypes.h>

#include "actions/inbox_commands.h"
#include "actions/offer.h"
#include "actions/preview.h"
#include "base/utf8.h"
#include "history/summary/culprit.h"
#include "monitor/report/report.h"
#include "record/letters/cause.h"
#include "text/format.h"
#include "text/plural.h"

#define WITHOUT_ERRORS "healed by a retry; the journal lacks the errors of quick attempts"

static const struct {
    const char *member, *title, *words;
} fates[FATES] = {
    [FATE_HEALED] = {"healed", "Healed", "healed by a retry"},
    [FATE_RETRYING] = {"retrying", "Retrying", "still retrying"},
    [FATE_PROCESSED] = {"processed", "Sent again", "sent again and processed"},
    [FATE_DISMISSED] = {"dismissed", "Dismissed", "dismissed or given up"},
    [FATE_OPEN] = {"open", "Open", "open"},
};

static const char *title_of(const struct failure_row *row)
{
    return row->cause ? inbox_title(row->cause) : WITHOUT_ERRORS;
}

/* A title hides the values of orders, such as the provider that is down. Appends `lead` and the
 * latest real error, if that says more. */
static void add_example(const struct failure_row *row, const char *lead, struct strbuf *out)
{
    const struct refusal *r = row->cause ? row->cause->refusals[0] : NULL;

    if (r)
        culprit_explain(title_of(row), lead, refusal_summary_wording(r), refusal_answer(r), out);
}

static const char *service_of(const struct failure_row *row)
{
    return row->cause ? row->cause->service : NULL;
}

/* Returns 0 while the failures go on. */
static int64_t last_ms_of(const struct failure_row *row)
{
    return row->fates[FATE_RETRYING] > 0 ? 0 : row->last_ms;
}

static void add_outage_title(const struct outage_row *row, struct strbuf *out)
{
    static const char *const subjects[OUTAGE_SUBJECTS] = {[OUTAGE_OF_HANDLER] = "the handler",
                                                          [OUTAGE_OF_KAFKA] = "Kafka",
                                                          [OUTAGE_OF_JOURNAL] = "the journal"};

    strbuf_addf(out, "outage of %s for %s%s", subjects[row->latest.subject],
                format_wait(row->lasted_ms + 999).text, *row->latest.why ? ": " : "");
    printable_adds(out, row->latest.why);
}

/* ---- the commands of a row ---- */

/* Each is empty if the row has no such work. */
struct commands {
    struct strbuf redrive, dismiss, retrying;
};

static void commands_release(struct commands *c)
{
    strbuf_release(&c->redrive);
    strbuf_release(&c->dismiss);
    strbuf_release(&c->retrying);
}

static void join(struct strbuf *all, const struct strbuf *command)
{
    strbuf_adds(all, all->len > 0 && command->len > 0 ? " && " : "");
    strbuf_adds(all, strbuf_text(command));
}

/* Refusals that were given up have an entry of their own in the inbox. Its key is masked, and may
 * also be that of another row, so its commands name the positions. */
static void add_for_refusals(const struct failure_list *l, const struct failure_row *row,
                             const struct inbox *inbox, struct commands *out)
{
    struct selection selection = *l->selection;
    LOCAL_INBOX_PART part = {0};

    if (row->cause->has_twin) /* the part lacks the twin */
        selection_set(&selection, SELECT_RESPONSE, &row->cause->response);
    inbox_begin_part(inbox, &selection, &part);
    part.commands.since_ms = l->since_ms;
    ARRAY_EACH (r, &row->open)
        *array_add(&part.refusals) = *r;
    inbox_sum_up(&part);
    for (size_t i = 0; i < part.entry_count; i++) {
        const struct inbox_cause *entry = &part.entries[i];
        LOCAL_STRBUF redrive = {0}, dismiss = {0};

        if (refusal_is_given_up(entry->refusals[0])) {
            inbox_add_redrive_by_places(&part, entry, &redrive);
            inbox_add_dismiss_by_places(&part, entry, &dismiss);
        } else {
            inbox_add_redrive(&part, entry, &redrive);
            inbox_add_dismiss(&part, entry, &dismiss);
        }
        join(&out->redrive, &redrive);
        join(&out->dismiss, &dismiss);
    }
}

static void add_for_retrying(const struct failure_list *l, const struct failure_row *row,
                             const struct inbox *inbox, struct strbuf *out)
{
    struct selection selection = *l->selection;
    const struct selection_values keys = {row->retrying_keys.items, row->retrying_keys.count};

    selection.values[SELECT_AFTER].count = selection.values[SELECT_OPEN].count = 0;
    if (keys.count > 0)
        selection.values[SELECT_SUMMARY] = keys;
    selection_set(&selection, SELECT_RESPONSE, &row->cause->response);
    selection_set(&selection, SELECT_SERVICE, &row->cause->service);
    command_print(inbox->commands.invocation, "monitor", "--retrying", out);
    selection_add_options(&selection, out);
}

static size_t count_on_their_way(const struct failure_row *row)
{
    size_t count = 0;

    ARRAY_EACH (r, &row->open)
        count += (*r)->state == REFUSAL_SENT_AGAIN;
    return count;
}

static struct commands commands_of(const struct failure_list *l, const struct failure_row *row,
                                   const struct inbox *inbox)
{
    struct commands c = {0};

    if (row->fates[FATE_OPEN] > 0)
        add_for_refusals(l, row, inbox, &c);
    if (count_on_their_way(row) == row->open.count)
        strbuf_reset(&c.redrive);
    if (row->fates[FATE_RETRYING] > 0)
        add_for_retrying(l, row, inbox, &c.retrying);
    return c;
}

/* ---- text ---- */

static void add_fates(const struct failure_row *row, struct strbuf *out)
{
    const char *separator = "";

    for (int fate = 0; fate < FATES; fate++) {
        if (row->fates[fate] == 0)
            continue;
        strbuf_addf(out, "%s%" PRId64 " %s", separator, row->fates[fate], fates[fate].words);
        separator = ", ";
    }
    strbuf_addc(out, '\n');
}

static void add_command(const char *name, const struct strbuf *command, struct strbuf *out)
{
    if (command->len > 0)
        strbuf_addf(out, "    %-12s%s\n", name, command->data);
}

static void add_times(int64_t first_ms, int64_t last_ms, int (*offset_at)(int64_t ms),
                      struct strbuf *out)
{
    strbuf_addf(out, "\n    failed      first %s, ",
                format_minute(first_ms, offset_at(first_ms)).text);
    if (last_ms)
        strbuf_addf(out, "last %s\n", format_minute(last_ms, offset_at(last_ms)).text);
    else
        strbuf_adds(out, "and it goes on\n");
}

static void add_outage(const struct outage_row *row, int (*offset_at)(int64_t ms),
                       struct strbuf *out)
{
    add_outage_title(row, out);
    add_times(row->first_ms, row->latest.until_ms, offset_at, out);
    strbuf_addf(out, "    outcome     %s\n\n",
                row->latest.until_ms ? "it is over; meanwhile, orders had to wait"
                                     : "orders have to wait");
}

static void add_row(const struct failure_row *row, const struct commands *c,
                    const struct service_summary *services, int (*offset_at)(int64_t ms),
                    struct strbuf *out)
{
    const struct refusal *const *open = (const struct refusal *const *)row->open.items;
    size_t outdated = offer_count_outdated(open, row->open.count);

    strbuf_addf(out, "%" PRId64 " event%s%s", row->events, PLURAL_S(row->events),
                service_of(row) ? " at " : "");
    printable_adds(out, service_of(row) ? service_of(row) : "");
    strbuf_adds(out, ": ");
    printable_adds(out, title_of(row));
    if (row->cause)
        strbuf_adds(out, row->cause->is_shape ? " (similar causes)" : inbox_cut_mark(row->cause));
    add_example(row, "\n    example     ", out);
    add_times(row->first_ms, last_ms_of(row), offset_at, out);
    if (row->cause) {
        strbuf_adds(out, "    outcome     ");
        add_fates(row, out);
    }
    add_command("list", &c->retrying, out);
    add_command("send again", &c->redrive, out);
    if (c->redrive.len > 0) {
        offer_write_remarks(open, row->open.count, "                ", out);
        preview_write_doubts(open, row->open.count, services, "                ", out);
    }
    if (outdated > 0 && c->redrive.len > 0)
        strbuf_addf(out, "    outdated    %zu, which this command holds back\n", outdated);
    if (count_on_their_way(row) > 0)
        strbuf_addf(out, "    on the way  %zu sent again, but not processed yet\n",
                    count_on_their_way(row));
    add_command("dismiss", &c->dismiss, out);
    strbuf_addc(out, '\n');
}

/* A short list must not look like good news if something else needs a person. */
static void add_left_out(const struct failure_list *l, const struct inbox *inbox,
                         struct strbuf *out)
{
    int64_t others = inbox->open - l->sum.fates[FATE_OPEN];

    if (others > 0) {
        strbuf_addf(out, "%" PRId64 " other refusal%s open; ", others,
                    ONE_OR_MANY(others, " is", "s are"));
        command_add_hint(inbox->commands.invocation, HINT("", "refused --by-cause", " has all\n"),
                         out);
    }
    if (inbox->unconfirmed > 0) {
        strbuf_addf(out, "%" PRId64 " success%s only assumed; ", inbox->unconfirmed,
                    ONE_OR_MANY(inbox->unconfirmed, " is", "es are"));
        command_add_hint(inbox->commands.invocation, HINT("", "refused", " has the orders\n"), out);
    }
    if (l->deferred.watched > 0)
        strbuf_addf(out, "%" PRId64 " retrying event%s left out: " RETRYING_WATCHED "\n",
                    l->deferred.watched, ONE_OR_MANY(l->deferred.watched, " is", "s are"));
}

void failures_report_text(const struct failure_list *l, const struct inbox *inbox,
                          const struct service_summary *services, bool knows_refusals,
                          int (*offset_at)(int64_t ms), struct strbuf *out)
{
    bool needs_legend = false;

    ARRAY_EACH (row, &l->outages)
        add_outage(row, offset_at, out);
    ARRAY_EACH (row, &l->rows) {
        struct commands c = commands_of(l, row, inbox);

        add_row(row, &c, services, offset_at, out);
        needs_legend |= row->cause && inbox_title_varies(row->cause);
        commands_release(&c);
    }
    if (needs_legend)
        strbuf_adds(out, "In a cause, " CAUSE_LEGEND ".\n");
    if (inbox->cut_ms > l->since_ms) {
        inbox_add_cut(inbox, offset_at(inbox->cut_ms), out);
        strbuf_adds(out, ".\n");
    }
    if (!knows_refusals)
        strbuf_adds(out, inbox->is_trace ? "Refusals are unknown without a dead letter topic.\n"
                                         : "Refusals may be unknown.\n");
    if (l->sum.events > 0)
        strbuf_addf(out, "%" PRId64 " event%s failed", l->sum.events,
                    ONE_OR_MANY(l->sum.events, " has", "s have"));
    else if (l->is_of_retrying)
        strbuf_adds(out, "No event is retrying");
    else
        strbuf_adds(out,
                    l->outages.count > 0 ? "No other failure is known" : "No failure is known");
    strbuf_adds(out, selection_first_option(l->selection) ? " in this selection" : "");
    if (l->since_ms)
        strbuf_addf(out, " since %s", format_minute(l->since_ms, offset_at(l->since_ms)).text);
    strbuf_adds(out, l->sum.events > 0 ? ": " : "");
    add_fates(&l->sum, out);
    add_left_out(l, inbox, out);
}

/* ---- JSON and CSV ---- */

static void put_counts(struct json_writer *w, const struct failure_row *row,
                       const struct commands *c)
{
    json_text(w, "service", service_of(row));
    json_time(w, "first", row->first_ms);
    json_known_time(w, "last", last_ms_of(row));
    json_int(w, "events", row->events);
    for (int fate = 0; fate < FATES; fate++)
        json_int(w, fates[fate].member, row->fates[fate]);
    json_text(w, "list", c->retrying.len > 0 ? c->retrying.data : NULL);
    json_text(w, "redrive", c->redrive.len > 0 ? c->redrive.data : NULL);
    json_text(w, "dismiss", c->dismiss.len > 0 ? c->dismiss.data : NULL);
}

/* An outage has the same members and columns, and counts no events. */
static struct failure_row times_of(const struct outage_row *row)
{
    return (struct failure_row){.first_ms = row->first_ms, .last_ms = row->latest.until_ms};
}

static void add_outage_json(const struct outage_row *row, struct strbuf *out)
{
    const struct failure_row times = times_of(row);
    LOCAL_STRBUF text = {0}, title = {0};
    struct json_writer w = json_writer_on(&text);

    add_outage_title(row, &title);
    json_begin_object(&w, NULL);
    json_text(&w, "cause", title.data);
    json_text(&w, "key", row->cause);
    cause_response_put(&w, cause_response_of(row->latest.why).text);
    json_int(&w, "outage_ms", row->lasted_ms);
    put_counts(&w, &times, &(struct commands){0});
    json_end_object(&w);
    report_add_line(out, &text);
}

void failures_report_json(const struct failure_list *l, const struct inbox *inbox,
                          struct strbuf *out)
{
    ARRAY_EACH (row, &l->outages)
        add_outage_json(row, out);
    ARRAY_EACH (row, &l->rows) {
        struct commands c = commands_of(l, row, inbox);
        LOCAL_STRBUF text = {0}, example = {0};
        struct json_writer w = json_writer_on(&text);

        add_example(row, "", &example);
        json_begin_object(&w, NULL);
        json_text(&w, "cause", row->cause ? title_of(row) : NULL);
        if (example.len > 0)
            json_text(&w, "example_text", example.data);
        json_text(&w, "key", row->cause ? row->cause->cause : NULL);
        cause_response_put(&w, row->cause ? row->cause->response : NULL);
        if (row->cause)
            json_string(&w, "filter", filter_table[row->cause->filter].argument);
        put_counts(&w, row, &c);
        json_end_object(&w);
        report_add_line(out, &text);
        commands_release(&c);
    }
}

static void add_cells(const char *title, const struct failure_row *row,
                      const struct commands *commands, struct csv *c)
{
    LOCAL_STRBUF example = {0};

    csv_text(c, title);
    csv_text(c, service_of(row) ? service_of(row) : "");
    csv_time(c, row->first_ms);
    csv_time(c, last_ms_of(row));
    csv_number(c, format_text("%" PRId64, row->events).text);
    for (int fate = 0; fate < FATES; fate++)
        csv_number(c, format_text("%" PRId64, row->fates[fate]).text);
    csv_text(c, strbuf_text(commands->redrive.len > 0 ? &commands->redrive : &commands->retrying));
    add_example(row, "", &example);
    csv_text(c, strbuf_text(&example));
    csv_end_row(c);
}

void failures_report_csv(const struct failure_list *l, const struct inbox *inbox, struct csv *c)
{
    csv_text(c, "Cause");
    csv_text(c, "Service");
    csv_time_title(c, "First");
    csv_time_title(c, "Last");
    csv_text(c, "Events");
    for (int fate = 0; fate < FATES; fate++)
        csv_text(c, fates[fate].title);
    csv_text(c, "Command");
    csv_text(c, "Example");
    csv_end_row(c);
    ARRAY_EACH (row, &l->outages) {
        const struct failure_row times = times_of(row);
        LOCAL_STRBUF title = {0};

        add_outage_title(row, &title);
        add_cells(title.data, &times, &(struct commands){0}, c);
    }
    ARRAY_EACH (row, &l->rows) {
        struct commands commands = commands_of(l, row, inbox);

        add_cells(title_of(row), row, &commands, c);
        commands_release(&commands);
    }
}
