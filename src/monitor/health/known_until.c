#include "monitor/health/known_until.h"

#include <sys/param.h>

#include "base/time_units.h"

#define PRESENT_MS (5 * MINUTE_MS)

static int64_t newest_record_ms(const struct figures *t)
{
    int64_t newest_ms = 0;

    for (int i = 0; i < t->partition_count; i++) {
        const struct partition *p = t->partitions[i].partition;

        newest_ms =
            MAX(newest_ms, p->record_ms > 0 ? MIN(p->record_ms, p->newest_ms) : p->newest_ms);
    }
    return newest_ms;
}

/* In a steady flow, some records always wait. But old ones that were just read are a backlog. */
static struct known_until while_records_wait(const struct figures *t)
{
    struct known_until h = {.until_ms = newest_record_ms(t),
                            .is_behind = t->flow->log.metrics.is_catching_up};

    for (int i = 0; i < t->partition_count; i++) {
        const struct partition *p = t->partitions[i].partition;

        if (p->record_ms > 0 && p->newest_ms > p->record_ms + MINUTE_MS &&
            p->newest_ms > t->flow->newest_ms - MINUTE_MS) {
            h.until_ms = MIN(h.until_ms, p->record_ms);
            h.is_behind = true;
        }
    }
    return h;
}

/* Only the log can say that nothing waited in Kafka at a time without records. */
static struct known_until of_tracker(const struct figures *t)
{
    const struct tracker_log *log = &t->flow->log;
    const struct lag_reading *last = &log->readings[MAX(log->reading_count - 1, 0)];
    bool has_ended = t->state >= FLOW_STOPPED;
    struct known_until h = {.until_ms = last->at_ms};

    if (log->reading_count == 0 || (has_ended && t->flow->newest_ms > last->at_ms + MINUTE_MS))
        h = (struct known_until){.until_ms = newest_record_ms(t),
                                 .is_behind = !has_ended && t->log_age_ms >= 0};
    else if (last->lag > 0)
        h = while_records_wait(t);
    else if (has_ended)
        h.until_ms = MAX(h.until_ms, newest_record_ms(t));
    if (log->metrics.open_transaction.partitions > 0)
        h.until_ms = MIN(h.until_ms, log->metrics_ms - log->metrics.open_transaction.age_ms);
    if (log->kafka.first_ms)
        h.until_ms = MIN(h.until_ms, log->kafka.first_ms);
    h.until_ms = MIN(h.until_ms, t->now_ms);
    h.is_current = !h.is_behind && !has_ended && !t->is_catching_up &&
                   t->now_ms - h.until_ms < MAX(PRESENT_MS, 2 * t->log_interval_ms);
    return h;
}

/* The partitions of a tracker that has ended have moved to the others, and one that stands by has
 * none. */
static bool has_work(const struct figures *t)
{
    return t->state < FLOW_STOPPED && !t->flow->log.metrics.has_no_partition;
}

struct known_until known_until_of(const struct figures *f)
{
    struct known_until working = {.until_ms = INT64_MAX, .is_current = true};
    struct known_until latest = {0};
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++) {
        struct known_until own = of_tracker(t);

        if (own.until_ms >= latest.until_ms)
            latest = own;
        if (!has_work(t))
            continue;
        working.until_ms = MIN(working.until_ms, own.until_ms);
        working.is_behind |= own.is_behind;
        working.is_current &= own.is_current;
    }
    return working.until_ms == INT64_MAX ? latest : working;
}
