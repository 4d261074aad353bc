#include "monitor/health/deferred_orders.h"

#include <string.h>
#include <sys/param.h>

#include "monitor/health/hold_advice.h"
#include "text/plural.h"

bool deferred_orders_are_known(const struct figures *tracker)
{
    if (tracker->liveness.is_starting && tracker->flow->log.carryover.deferred.is_known)
        return true;
    return tracker->state < FLOW_STOPPED && !tracker->lag.is_outdated;
}

/* A run that is still taking its orders over would count only some of them. */
static const struct deferred_metrics *metrics_of(const struct figures *tracker)
{
    const struct tracker_log *log = &tracker->flow->log;
    const struct deferred_metrics *before = &log->carryover.deferred;

    return tracker->liveness.is_starting && before->is_known ? before : &log->deferred;
}

/* A watcher has the same orders as the trackers of its group. */
static bool counts(const struct figures *tracker, const struct figures *all)
{
    return deferred_orders_are_known(tracker) && (tracker == all || !tracker->flow->is_watched);
}

static void add(struct deferred_metrics *sum, const struct deferred_metrics *m)
{
    sum->is_known |= m->is_known;
    sum->is_full |= m->is_full;
    sum->drops |= m->drops;
    sum->records += m->records;
    sum->orders += m->orders;
    sum->lasting += m->lasting;
    sum->behind_one_id = MAX(sum->behind_one_id, m->behind_one_id);
    sum->since_ms = liveness_earlier(sum->since_ms, m->since_ms);
    sum->until_ms = liveness_earlier(sum->until_ms, m->until_ms);
}

/* The metrics are some seconds old. The store knows of the orders that have ended since. */
static void leave_out_ended(struct deferred_metrics *m, const struct figures *f)
{
    const struct retrying_sum *left = &f->inbox->retrying.sum;

    if (!f->flow->answers || !completeness_is_whole(&f->completeness) ||
        f->completeness.is_recent_only)
        return;
    m->records = MIN(m->records, left->records);
    m->orders = MIN(m->orders, left->orders);
    m->lasting = MIN(m->lasting, left->orders);
    m->until_ms = MAX(m->until_ms, left->expired > 0 ? 0 : left->until_ms);
}

struct deferred_metrics deferred_orders_of(const struct figures *f)
{
    struct deferred_metrics sum = {0};
    const struct figures *tracker;
    int64_t most = 0;
    bool have_some_ended = false;
    bool are_some_unlisted = f->inbox->is_at_watcher;

    for (int i = 0; (tracker = figures_tracker(f, i)); i++) {
        const struct deferred_metrics *m = metrics_of(tracker);

        if (!counts(tracker, f))
            continue;
        add(&sum, m);
        are_some_unlisted |= tracker->events_reader.lacks_retrying;
        have_some_ended |= tracker->flow->deferred_ended_ms >= tracker->flow->log.metrics_ms;
        if (*m->error && m->orders > most) {
            most = m->orders;
            memcpy(sum.error, m->error, sizeof(sum.error));
            sum.lead = m->lead;
        }
    }
    if (have_some_ended && !are_some_unlisted)
        leave_out_ended(&sum, f);
    return sum;
}

struct commit_rooms deferred_orders_rooms(const struct figures *f)
{
    struct commit_rooms sum = {0};
    const struct figures *tracker;

    for (int i = 0; (tracker = figures_tracker(f, i)); i++) {
        if (!counts(tracker, f))
            continue;
        sum.nearly_full += tracker->flow->log.commit_rooms.nearly_full;
        sum.full += tracker->flow->log.commit_rooms.full;
    }
    return sum;
}

void deferred_orders_add_count(const struct deferred_metrics *m, struct strbuf *out)
{
    if (m->orders == 0) /* a hold can be newer than the metrics that count its orders */
        strbuf_adds(out, "Orders are being retried");
    else
        strbuf_addf(out, "%s order%s being retried", format_count(m->orders).text,
                    ONE_OR_MANY(m->orders, " is", "s are"));
}

static void add_end(const struct deferred_metrics *m, int64_t now_ms, struct strbuf *out)
{
    strbuf_adds(out, m->orders == 1 ? "it" : "the first");
    strbuf_adds(out, m->drops ? " is given up" : " becomes a dead letter");
    if (m->until_ms > now_ms)
        strbuf_addf(out, " in %s", format_wait(m->until_ms - now_ms).text);
    else
        strbuf_adds(out, " if it keeps failing");
}

/* The metrics have only the most frequent error. */
static bool may_have_other_errors(const struct deferred_metrics *m, const struct inbox *box)
{
    int count = 0;

    ARRAY_EACH (c, &box->retrying.causes)
        count += retrying_has_error(c);
    return count > 1 || (box->is_at_watcher && m->orders > 1);
}

void deferred_orders_add_cause(const struct deferred_metrics *m, const struct figures *f,
                               struct strbuf *out, struct quote *q)
{
    quote_add(out, m->lead == LEAD_TIMEOUT ? QUOTE_TIMEOUT : NULL, m->error, q);
    if (*m->error && may_have_other_errors(m, f->inbox))
        strbuf_adds(out, " (and perhaps other errors)");
    hold_advice_add(f, m->lead, out);
    if (m->until_ms == 0)
        return;
    if (out->len > 0)
        strbuf_adds(out, "; ");
    add_end(m, f->now_ms, out);
}

struct hint deferred_orders_hint(const struct figures *f)
{
    if (f->inbox->is_at_watcher)
        return HINT("the group's watcher lists them");
    return HINT("", "retrying --by-cause", " lists them");
}
