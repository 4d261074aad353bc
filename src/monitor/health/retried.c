#include "monitor/health/retried.h"

#include <inttypes.h>
#include <string.h>

#include "base/utf8.h"
#include "monitor/health/deferred_orders.h"
#include "text/plural.h"

/* The record may have got its journal line since the metrics were written. */
static bool has_ended(const struct figures *tracker, const struct retried_order *o)
{
    for (int i = 0; i < tracker->partition_count; i++) {
        const struct figure_partition *p = &tracker->partitions[i];

        if (p->number == o->partition && p->partition->newest_ms >= tracker->flow->log.metrics_ms)
            return p->offset >= o->offset;
    }
    return false;
}

/* Returns the next order from `*i` on that is still retried, or NULL. */
static const struct retried_order *next_order(const struct figures *tracker, int *i)
{
    while (tracker->retries && tracker->state < FLOW_STOPPED && *i < tracker->retries->listed) {
        const struct retried_order *o = &tracker->retries->orders[(*i)++];

        if (!has_ended(tracker, o))
            return o;
    }
    return NULL;
}

const struct retried_order *retried_oldest(const struct figures *tracker)
{
    int i = 0;

    return next_order(tracker, &i);
}

int64_t retried_count_unjournaled(const struct figures *tracker)
{
    const struct retry_report *r = tracker->retries;
    int listed = 0;

    if (!retried_oldest(tracker))
        return 0;
    for (int i = 0; next_order(tracker, &i);)
        listed++;
    return listed == r->listed ? r->count : listed;
}

int64_t retried_count(const struct figures *f)
{
    return retried_count_or(f, f->is_part || f->inbox->is_at_watcher ? deferred_orders_of(f).orders
                                                                     : 0);
}

int64_t retried_count_or(const struct figures *f, int64_t deferred)
{
    int64_t stored = f->is_part ? 0 : f->inbox->retrying.sum.orders;
    int64_t count = stored > 0 ? stored : deferred;
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++)
        if (retried_oldest(t) && retry_report_holds_up(t->retries, t->flow->log.metrics_ms))
            count += t->retries->count;
    return count;
}

void retried_add_failure(const struct retried_order *o, struct strbuf *out, struct quote *q)
{
    if (*o->id)
        printable_adds(out, o->id);
    else
        strbuf_addf(out, "offset %" PRId64 " of partition %" PRId64, o->offset, o->partition);
    strbuf_addf(out, " has failed %" PRId64 " time%s: ", o->attempts, PLURAL_S(o->attempts));
    quote_add(out, NULL, o->error, q);
}

static bool is_searched(const struct search *found, const char *id)
{
    ARRAY_EACH (story, &found->orders) {
        if (story->id && order_is_same_id(id, story->id, false))
            return true;
    }
    return *id && order_is_same_id(id, found->id, false);
}

static void add_line(const struct figures *tracker, const struct retried_order *o,
                     struct strbuf *out)
{
    strbuf_adds(out, "order ");
    printable_adds(out, o->id);
    strbuf_addf(out, " is being retried%s, at offset %" PRId64 " of partition %" PRId64,
                o->is_parked ? " (parked)" : "", o->offset, o->partition);
    strbuf_addf(out, "; %" PRId64 " attempt%s failed in %s: ", o->attempts,
                ONE_OR_MANY(o->attempts, " has", "s have"),
                format_duration(figures_age(tracker->now_ms, o->since_ms)).text);
    printable_adds(out, o->error);
    strbuf_addc(out, '\n');
}

void retried_add_found(const struct figures *f, const struct search *found, struct strbuf *out)
{
    const struct figures *tracker;
    const struct retried_order *o;

    for (int t = 0; (tracker = figures_tracker(f, t)); t++)
        for (int i = 0; (o = next_order(tracker, &i));)
            if (is_searched(found, o->id))
                add_line(tracker, o, out);
}
