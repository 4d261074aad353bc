#include "tracker/consume/deferred_report.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/mem.h"
#include "record/log_event.h"

#define LOOK_MS 1000 /* no line about a handler that is down for a shorter time */

/* ---- the metrics ---- */

struct totals {
    int64_t orders;
    int64_t since_ms; /* of the record that is given up first */
};

static int64_t count_different(int64_t *numbers, size_t count)
{
    int64_t different = 0;

    array_sort_numbers(numbers, count);
    for (size_t i = 0; i < count; i++)
        different += i == 0 || numbers[i] != numbers[i - 1];
    return different;
}

static struct totals totals_of(const struct consume *c)
{
    int64_t *orders = mem_alloc_array(c->env.deferred.count, sizeof(*orders));
    struct totals t = {.since_ms = INT64_MAX};
    size_t count = 0;

    for (size_t i = 0; i < c->lane_count; i++) {
        for (const struct deferral *d = c->lanes[i]->deferrals->all.first; d; d = d->link.next) {
            orders[count++] = d->order_hash;
            t.since_ms = MIN(t.since_ms, d->schedule.since_ms);
        }
    }
    t.orders = count_different(orders, count);
    free(orders);
    return t;
}

void deferred_report_write(const struct consume *c, struct json_writer *w)
{
    const struct deferral_sums *sums = &c->env.deferred;
    struct totals t;

    if (c->policy.lane.keep_trying_ms == 0 && sums->count == 0)
        return;
    t = totals_of(c);
    json_begin_object(w, "deferred");
    json_int(w, "orders", t.orders);
    json_int(w, "records", (int64_t)sums->count);
    json_bool(w, "full", c->is_full_logged);
    if (sums->count > 0) {
        json_time(w, "since", t.since_ms);
        json_time(w, "until", t.since_ms + c->policy.lane.keep_trying_ms);
    }
    if (deferred_causes_top(&sums->causes))
        json_text(w, "error", deferred_causes_top(&sums->causes));
    json_end_object(w);
}

/* ---- conditions ---- */

static bool is_down(const struct lane_env *env)
{
    return env->schedule.down_ms > 0 && env->now_ms - env->schedule.down_ms >= LOOK_MS;
}

static void log_down(struct consume *c)
{
    const struct lane_env *env = &c->env;

    c->down_partition = env->last_failure.partition;
    log_with(c->ports.log, EVENT_CIRCUIT_BREAKER_OPENED, env->last_failure.error,
             LOG_INT("partition", env->last_failure.partition),
             LOG_INT("offset", env->last_failure.offset),
             LOG_TEXT("reason", record_reason_name(env->last_failure.reason)),
             LOG_INT("pause_ms", SCHEDULE_REQUEST_MS),
             LOG_INT("waiting", (int64_t)env->deferred.count),
             LOG_JSON("may_be_deployment", "false"),
             LOG_TEXT("remedy", "repair the handler; the orders are tried again until "
                                "retry.keep_trying is over, and all follow when one succeeds"));
}

static void warn_of_down(struct consume *c)
{
    if (is_down(&c->env) == c->is_down_logged)
        return;
    c->is_down_logged = !c->is_down_logged;
    if (c->is_down_logged)
        log_down(c);
    else
        log_with(c->ports.log, EVENT_CIRCUIT_BREAKER_CLOSED, NULL,
                 LOG_INT("partition", c->down_partition));
}

/* Each record that ends makes room for one more, so the condition ends only well below the limit. */
static void warn_of_full(struct consume *c)
{
    const struct deferral_sums *sums = &c->env.deferred;

    if (!c->is_full_logged && sums->count > 0 && sums->bytes >= sums->max_bytes) {
        c->is_full_logged = true;
        log_with(c->ports.log, EVENT_DEFERRED_FULL, deferred_causes_top(&sums->causes),
                 LOG_INT("records", (int64_t)sums->count), LOG_INT("bytes", (int64_t)sums->bytes),
                 LOG_TEXT("remedy",
                          "repair the cause, or raise tracker.max_buffered_bytes; a lower "
                          "retry.keep_trying makes dead letters of the orders instead"));
    } else if (c->is_full_logged && sums->bytes <= sums->max_bytes / 10 * 9) {
        c->is_full_logged = false;
        log_plain(c->ports.log, EVENT_DEFERRED_NOT_FULL, NULL);
    }
}

void deferred_report_log(struct consume *c)
{
    warn_of_down(c);
    warn_of_full(c);
}
