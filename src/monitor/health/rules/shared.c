#include "monitor/health/rules/shared.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "actions/command.h"
#include "base/utf8.h"
#include "monitor/health/hold_advice.h"
#include "record/letters/fault.h"

#define BURST_SIGMAS 3.0

/* The last minute reacts late: when 5 % begin to fail, they stay below 1 % of its orders for 12 s.
 * But 10 seconds have so few orders that chance alone can exceed a limit. So a burst needs at least
 * 20 orders, 5 bad ones, and more than three standard deviations above the limit. A slow flow never
 * gets there and is judged by the minute. A burst lasts longer than the delay of the verdict, which
 * therefore rises at once. */
bool rule_is_burst(int64_t bad, int64_t received, double limit)
{
    double expected = limit * (double)received;

    if (received < RULE_SAMPLE_MIN || bad < RULE_BURST_MIN)
        return false;
    return (double)bad > expected + BURST_SIGMAS * sqrt(expected * (1 - limit));
}

int64_t rule_count_refused(const struct figures *f, int64_t *still)
{
    int journal = f->is_part ? f->flow->number : -1;

    return inbox_count_orders(f->inbox, f->flow->refused.first_ms, journal, still);
}

const struct reader *rule_failed_reader(const struct figures *f)
{
    if (f->events_reader.error)
        return &f->events_reader;
    return f->log_reader.error ? &f->log_reader : NULL;
}

const struct watch_report *rule_watch_report(const struct figures *f)
{
    if (f->services || f->tracker_count)
        return NULL;
    return figures_watch_report(f, 0);
}

/* ---- holes ---- */

static bool has_hole(const struct figures *f)
{
    return completeness_hole_may_hide(&f->completeness) && !f->is_part;
}

/* True if the records right after a commit may have their lines in the hole. One offset may be the
 * marker of a transaction. */
static bool may_wait_in_hole(const struct service_partition *p, int64_t until_ms)
{
    if (p->commit.offset < 0 || p->is_replaced || p->passed_ms > until_ms)
        return false;
    if (p->waiting > 0)
        return p->oldest[0].offset > p->commit.offset + 1;
    return p->commit.since_ms < until_ms || p->commit.end > p->commit.offset + 1;
}

bool rule_hole_hides_service(const struct figures *f, const struct service *v)
{
    if (!has_hole(f))
        return false;
    ARRAY_EACH (p, &v->partitions) {
        if (may_wait_in_hole(p, f->completeness.hole_until_ms))
            return true;
    }
    return false;
}

bool rule_hole_hides_services(const struct figures *f)
{
    if (!f->services)
        return false;
    ARRAY_EACH (v, &f->services->all) {
        if (rule_hole_hides_service(f, v))
            return true;
    }
    return false;
}

int64_t rule_refused_warn_ms(const struct figures *f)
{
    int64_t ms = f->settings->refused_warn_ms;

    if (!f->services || ms != REFUSED_WARN_AT_ONCE)
        return ms;
    for (size_t i = 0; i < f->inbox->cause_count; i++) /* a tracker's journal may be there, too */
        if (f->inbox->causes[i].open > 0 && !f->inbox->causes[i].refusals[0]->refused_by)
            return ms;
    return 0;
}

/* A tracker's recent refusals are counted without the store. */
bool rule_hole_hides_refusals(const struct figures *f)
{
    if (!has_hole(f))
        return false;
    if (rule_refused_warn_ms(f))
        return true;
    return f->services && f->completeness.hole_until_ms > f->now_ms - PROBLEM_RECENT_MS;
}

bool rule_hole_hides_overdue(const struct figures *f)
{
    return has_hole(f) && f->order_summary && *f->order_summary->rules.overdue_after;
}

/* ---- words ---- */

void rule_add_workers_remedy(const struct figures *f, struct strbuf *out)
{
    /* Twice as many as new orders need: those that wait have to be done, too. */
    double needed = ceil(2 * f->arriving * f->processor.handler_ms / 1000);

    if (!f->needs_workers)
        return;
    if (needed > (double)f->processor.workers)
        strbuf_addf(
            out, "it needs about %.0f workers and has %" PRId64 ": set processor.workers, restart",
            needed, f->processor.workers);
    else
        strbuf_adds(out, "all workers are busy: raise processor.workers");
}

/* Who else is in the group may explain where orders are. */
void rule_add_members(const struct figures *f, const char *before, struct strbuf *out)
{
    const struct tracker_log *log = &f->flow->log;
    bool has_all =
        log->metrics.assigned > 0 && log->metrics.assigned == log->metrics.topic_partitions;

    if (!*log->others)
        return;
    strbuf_adds(out, before);
    if (f->flow->is_watched)
        strbuf_addf(out, "in the group: %s", log->others);
    else if (has_all)
        strbuf_addf(out, "also in the group, without orders: %s", log->others);
    else
        strbuf_addf(out, "also in the group: %s", log->others);
}

bool rule_blame_letter(const struct figures *f, struct problem_words *w)
{
    const struct log_metrics *m = f->log_metrics;

    if (!m || !m->delayed_letter.is_there)
        return false;
    strbuf_adds(&w->cause, "Kafka has not acknowledged the dead letter of ");
    printable_adds(&w->cause, *m->delayed_letter.order ? m->delayed_letter.order : "the record");
    strbuf_addf(&w->cause, " at offset %" PRId64 " of partition %" PRId64, m->delayed_letter.offset,
                m->delayed_letter.partition);
    return true;
}

void rule_blame(const char *error, struct problem_words *w)
{
    strbuf_adds(&w->cause, error);
    w->fault = fault_of_error(error);
}

void rule_blame_handler(const char *known, const char *error, struct problem_words *w)
{
    quote_add(&w->cause, known, error, &w->quote);
    w->fault = quote_fault(error);
}

/* Returns NULL if only the error says what is wrong. */
static const char *known_of_hold(const struct figures *f, const char *error)
{
    const struct hold *hold = &f->liveness.hold;

    if (f->flow->log.is_registry_down)
        return "the schema registry is unavailable";
    if (hold->is_down && f->flow->log.is_unfit)
        return "the records do not fit the settings";
    if (hold->reason == HOLD_UNREACHABLE && strcmp(f->flow->log.kind, "command") == 0)
        return "the handler's command cannot start, or keeps ending";
    if (hold->reason == HOLD_UNREACHABLE)
        return "the handler cannot be reached";
    return hold_advice_lead(f, error) == LEAD_TIMEOUT ? QUOTE_TIMEOUT : NULL;
}

void rule_blame_hold(const struct figures *f, const char *error, struct problem_words *w)
{
    rule_blame_handler(known_of_hold(f, error), error, w);
}

void rule_blame_logged(const struct tracker_log *log, struct problem_words *w)
{
    const struct log_event *event = &log_events[log->error_event];
    size_t len = strnlen(log->error, log->error_words_len);
    LOCAL_STRBUF words = {0};

    strbuf_add(&words, log->error, len);
    if (event->has_own_words) {
        quote_add_verbatim(&w->cause, strbuf_text(&words), strbuf_text(&words), &w->quote);
        w->fault = fault_of_error(strbuf_text(&words));
    } else {
        const char *error = strchr(strbuf_text(&words), ':'); /* it follows the message */

        quote_add_summary(&w->cause, event->message, cause_response_of(error ? error + 1 : NULL),
                          strbuf_text(&words), &w->quote);
        w->fault = quote_fault(strbuf_text(&words));
    }
    strbuf_adds(&w->quote.words, log->error + len);
}

void rule_add_hint(const struct figures *f, struct hint hint, struct problem_words *w)
{
    command_add_hint(f->inbox->commands.invocation, hint, &w->remedy);
}
