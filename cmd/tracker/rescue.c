#include "rescue.h"

#include "base/clock.h"
#include "base/utf8.h"

void rescue_judge(struct rescue *r, bool is_stuck, const struct fresh_client *ended, int64_t now_ms)
{
    if (ended)
        r->next_try_ms = now_ms + RESCUE_TRY_MS;
    if (!is_stuck || (ended && !ended->has_reached)) {
        r->reached_since_ms = 0;
        r->would_help = false;
    } else if (ended) {
        if (!r->reached_since_ms)
            r->reached_since_ms = now_ms;
        r->would_help = now_ms - r->reached_since_ms >= ended->backoff_ms + RESCUE_MARGIN_MS;
    }
}

bool rescue_turn(struct rescue *r, const struct config *cfg, const char *cluster_id)
{
    static struct fresh_client fresh; /* its thread may outlive the session */
    bool is_stuck = kafka_client_is_any_stuck();
    bool has_ended = r->call && async_call_is_over(&r->call, 0);
    int64_t now_ms = clock_now_ms();

    rescue_judge(r, is_stuck, has_ended ? &fresh : NULL, now_ms);
    if (is_stuck && !r->call && now_ms >= r->next_try_ms) {
        fresh.cfg = cfg;
        utf8_copy(fresh.cluster_id, sizeof(fresh.cluster_id), cluster_id);
        r->call = async_call_begin(fresh_client_try, &fresh, -1);
    }
    return has_ended;
}

void rescue_release(struct rescue *r)
{
    if (r->call)
        async_call_end(r->call, 0);
    *r = (struct rescue){0};
}
