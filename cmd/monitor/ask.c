/* Answers a question of the table once: it brings the store up to date, checks that the store has
 * what the question needs, calls the writer, and says what the answer may lack. */

#include "run.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "actions/refund_advice.h"
#include "base/standard.h"
#include "base/stop.h"
#include "base/time_units.h"
#include "fit.h"
#include "journal_hint.h"
#include "monitor/health/held_back.h"
#include "text/format.h"
#include "text/line_wrap.h"
#include "text/plural.h"

/* ---- what keeps an answer from being right ---- */

static int report_no_trace(const struct monitor *m, struct err *e)
{
    const struct reader *r = &m->figures.events_reader;
    bool has_hint = journal_hint_settings(m->cfg, m->options); /* that gives better advice */

    if (r->state == READER_WAITING)
        return err_set(e, ERR_RUNTIME, "%s not found%s", r->path,
                       has_hint ? "" : "; give the trace's settings file with -c FILE");
    if (r->error)
        return err_set(e, ERR_RUNTIME, "%s: %s", r->path, strerror(r->error));
    return err_set(e, ERR_RUNTIME, "%s contains no lines written by a trace%s", r->path,
                   has_hint ? "" : "; tracker --discover sets one up");
}

/* An empty list of refusals would look like good news if the trace's journal is missing. */
static bool needs_trace(const struct monitor *m)
{
    const struct options *o = m->options;

    if (monitor_has_trait(m, NEEDS_TRACE))
        return true;
    return (o->question->filters & FOR_REFUSALS) && config_is_trace(m->cfg) && !o->events.count;
}

static int report_no_journal(const struct monitor *m, struct err *e)
{
    return err_set(e, ERR_RUNTIME, "%s not found%s", m->figures.events_reader.path,
                   m->options->question->without_journal);
}

static int pass_on(const struct err *problem, struct err *e)
{
    *e = *problem;
    return e->kind != ERR_NONE ? -1 : 0;
}

static int check_store(const struct monitor *m, struct err *e)
{
    const struct store_status *status = store_status(m->store);
    bool is_kept = monitor_has_trait(m, NEEDS_KEPT_STORE);

    if (is_kept && *status->warning)
        return err_set(e, ERR_RUNTIME, "the store cannot be written: %s", status->warning);
    if (pass_on(&status->failure, e) < 0)
        return -1;
    if (needs_trace(m) && !m->figures.services)
        return report_no_trace(m, e);
    if (monitor_has_trait(m, NEEDS_WATCHER) && store_check_watcher(m->store, e) < 0)
        return -1;
    if (!monitor_has_trait(m, NEEDS_JOURNALS))
        return 0;
    if (trackers_check(&m->trackers, is_kept ? "--index" : "search for orders", e) < 0)
        return -1;
    if (status->journals.kind != ERR_NONE && m->figures.events_reader.state == READER_WAITING &&
        m->options->question->without_journal)
        return report_no_journal(m, e);
    if (pass_on(&status->journals, e) < 0)
        return -1;
    return monitor_has_trait(m, NEEDS_DISMISSALS) ? pass_on(&status->dismissals, e) : 0;
}

/* What waits in Kafka for more than a second is in no journal: an order may have gone on. */
static void report_waiting(const struct figures *f)
{
    struct text_buffer since =
        figures_moment(f, f->services ? f->services->known_until_ms : 0, TO_MINUTES);
    LOCAL_STRBUF held = {0};

    held_back_add_doubt(f, &held);
    if (held.len > 0)
        fit_say("monitor: %s\n", held.data);
    if (held_back_since(f))
        return;
    if (f->services && (f->state == FLOW_STOPPED || f->state == FLOW_GONE))
        fit_say("monitor: the tracker of the trace does not run, and has seen nothing since %s: "
                "orders may have a newer status\n",
                since.text);
    else if (f->services && f->services->known_until_ms < f->now_ms - MINUTE_MS)
        fit_say("monitor: the trace has seen nothing since %s: orders may have a newer status\n",
                since.text);
    else if (f->lag.messages > 0 && !((double)f->lag.messages < f->rate_10s))
        fit_say("monitor: %s %s waiting in Kafka: orders may have a newer status\n",
                format_count(f->lag.messages).text,
                ONE_OR_MANY(f->lag.messages, "event is", "events are"));
}

/* A table of orders has no place for a note. */
static void report_gaps(const struct monitor *m, const struct err *e)
{
    const struct store_status *status = store_status(m->store);
    bool is_about_refusals = m->options->question->filters & FOR_REFUSALS;
    LOCAL_STRBUF losses = {0};

    monitor_report_holes(m, e);
    if (status->journals.kind != ERR_NONE && !status->completeness.has_hole &&
        e->kind == ERR_NONE && m->figures.events_reader.state == READER_OPEN)
        fit_say("monitor: %s\n", status->journals.text);
    completeness_add_losses(&status->completeness, &losses);
    if (losses.len > 0)
        fit_say("monitor: %s\n", losses.data);
    if (status->dismissals.kind != ERR_NONE && !monitor_has_trait(m, NEEDS_DISMISSALS))
        fit_say("monitor: %s\n", status->dismissals.text);
    if (status->actions.kind != ERR_NONE)
        fit_say("monitor: %s\n", status->actions.text);
    if (store_lacks_watcher(m->store) && e->kind != ERR_IN_USE &&
        !monitor_has_trait(m, IGNORES_LAG))
        fit_say("monitor: this answer may be out of date; only the group's watcher sees what other "
                "trackers and operators do\n");
    if (m->figures.completeness.is_recent_only)
        fit_say("monitor: with --no-history, only the latest orders are counted\n");
    if (status->bad_lines > 0)
        fit_say("monitor: %" PRId64 " line%s cannot be read, so orders may be missing; a journal "
                "has one JSON object on each line\n",
                status->bad_lines, PLURAL_S(status->bad_lines));
    if (!monitor_has_trait(m, IGNORES_LAG) && (!is_about_refusals || m->figures.services))
        report_waiting(&m->figures);
}

static void report_lost_rules(struct monitor *m)
{
    LOCAL_STRBUF warnings = {0};

    if (store_status(m->store)->lost_rules.count > 0 && m->options->question->act)
        monitor_read_store(m, INT64_MAX); /* the action may have been the repair */
    refund_advice_warn_of_lost(&store_status(m->store)->lost_rules, &m->invocation,
                               "monitor: ", &warnings);
    fit_say("%s", strbuf_text(&warnings));
}

/* ---- the run ---- */

static int act(struct monitor *m, struct err *e)
{
    trackers_close_files(&m->trackers);
    return m->options->question->act(m, e);
}

static int width_of_text(const struct monitor *m)
{
    const struct options *o = m->options;

    if (o->json || o->csv || o->size || monitor_has_trait(m, KEEPS_LINES))
        return 0;
    return fit_columns(STDOUT_FILENO);
}

static void wrap(struct strbuf *text, int width)
{
    LOCAL_STRBUF lines = *text;

    *text = (struct strbuf){0};
    line_wrap_add(text, strbuf_text(&lines), width);
}

int ask_write(struct monitor *m, struct strbuf *out, struct err *e)
{
    const struct options *o = m->options;
    const struct question *q = o->question;
    struct request request = {.selection = o->selection,
                              .operand = q->operand ? options_value(o, q->option) : NULL,
                              .max_rows = SIZE_MAX,
                              .since_ms = m->trackers.since_ms,
                              .width = width_of_text(m),
                              .is_by_cause = options_has(o, "by-cause")};
    struct reply reply = {.body = out};
    struct arena ids = {0};
    writer_fn *write = o->json ? q->json : q->text;
    int rc;

    if (o->csv)
        write = q->csv;
    if (q->filters & (FOR_ORDERS | FOR_REFUSALS)) /* --retrying selects as its actions do */
        store_find_ids(m->store, &request.selection, &ids);
    rc = write ? write(m, &request, &reply, e) : 0;
    if (request.width > 0)
        wrap(out, request.width);
    fit_say("%s", strbuf_text(&reply.remarks));
    strbuf_release(&reply.remarks);
    arena_release(&ids);
    return rc;
}

static bool is_narrowed(const struct options *o)
{
    return selection_first_option(&o->selection) != NULL;
}

static enum store_scope scope_of(const struct options *o)
{
    const struct question *q = o->question;

    if (o->json && (q->traits & PRINTS_ORDERS))
        return STORE_WHOLE_REFUSALS;
    if ((q->filters & FOR_REFUSALS) && is_narrowed(o))
        return STORE_ALL_REFUSALS;
    return q->scope;
}

/* A list that lacks the older orders would look like good news, so only the table does without. */
static bool is_quick_look(const struct options *o)
{
    bool is_list = is_narrowed(o) || o->csv;

    if (!o->no_history || !question_takes(o->question, "no-history"))
        return false;
    if (is_list)
        fit_say("monitor: --no-history has no effect on a list\n");
    return !is_list;
}

/* Scripts learn from the exit status that a file was left out of a search. */
static bool fails_with_hole(const struct monitor *m)
{
    return monitor_has_trait(m, FAILS_WITH_HOLE) ||
           (monitor_has_trait(m, FAILS_WITH_HOLE_OF_TRACKER) && !m->figures.services);
}

/* Right after a rotation only the rotated files may be there, and they are enough. */
static bool lacks_journal(const struct monitor *m)
{
    return m->figures.events_reader.state == READER_WAITING &&
           m->figures.completeness.level == COMPLETENESS_MISSING;
}

static int ask(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    const struct question *q = o->question;
    bool is_quick = is_quick_look(o);
    LOCAL_STRBUF out = {0};
    int rc;

    do {
        *e = (struct err){0};
        strbuf_reset(&out);
        if (!(is_quick ? monitor_read_quickly(m) : monitor_read_all(m, 0)))
            return stop_early_status();
        if (check_store(m, e) < 0 ||
            field_gaps_check(&store_answers(m->store)->field_gaps, &o->selection, e) < 0 ||
            store_find_rows(m->store, &o->selection, e) < 0)
            return -1;
        if (q->act)
            return act(m, e);
        rc = ask_write(m, &out, e);
    } while (store_must_recover(m->store));
    trackers_close_files(&m->trackers);
    if (stop_count() > 0) {
        *e = (struct err){0};
        return stop_early_status();
    }
    if (rc < 0 || standard_print(&out, e) < 0)
        return -1;
    if (q->without_journal && lacks_journal(m))
        return report_no_journal(m, e); /* an empty list is no good news */
    return fails_with_hole(m) ? store_status(m->store)->completeness.has_hole : stop_exit_status();
}

static bool has_order(struct monitor *m)
{
    struct search found;
    bool has;

    if (!monitor_read_all(m, 0))
        return false;
    store_search(m->store, options_value(m->options, "order"), 0, &found);
    has = found.orders.count > 0;
    search_release(&found);
    return has;
}

int ask_run(struct monitor *m, struct err *e)
{
    int status;

    if (monitor_has_trait(m, NEEDS_NO_STORE))
        return m->options->question->act(m, e);
    if (monitor_has_trait(m, NEEDS_KEPT_STORE) && !store_status(m->store)->path)
        return err_set(e, ERR_USAGE, "--index needs a folder: set monitor.index_folder");
    if (monitor_has_trait(m, NEEDS_KEPT_STORE) && !store_check(m->store))
        fit_say("monitor: the store is damaged, and is being rebuilt\n");
    m->scope = scope_of(m->options);
    if (m->options->is_attempt && !has_order(m))
        return ASK_NO_ORDER;
    status = ask(m, e);
    if (stop_count() > 0)
        return status;
    report_gaps(m, e);
    report_lost_rules(m);
    return status;
}
