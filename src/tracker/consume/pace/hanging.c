/* Hanging requests take the places of healthy orders, so the tracker has to tell them apart:
 *
 * 1. A request counts as hanging when it has been open for more than twice as long as the slowest
 *    recent success. It is then no sign of load (overload.c), lets the limit rise (speed.c), and
 *    holds up no journal lines (deferred/eviction.c).
 * 2. After a timeout, orders without an attempt go first. If nothing was answered during that
 *    request, the newest go first, because hanging orders often come together.
 * 3. An order is likely to hang if its last attempt has timed out, or if only the last tracker
 *    knows. One such order may always be tried. More may be while hanging requests take less than
 *    half of the places, unless even successes take half of the timeout: the first requests may
 *    then still be in a queue. Each such order that succeeds allows one more, until the next
 *    timeout. So a repair soon reaches all of them, and one lucky order lets no crowd take the
 *    places.
 * 4. A retry that gets no answer may have blocked or killed the handler. New orders then have the
 *    handler to themselves until it answers again, for at most 5 min. They keep it for as long
 *    again, but at most 30 s. A fixed rest would not do: a handler may be slow to restart. */

#include "tracker/consume/pace/hanging.h"

#include <sys/param.h>

#define SLOWEST_KEPT_MS 60000
#define MARGIN_MS       250
#define BLOCKED_MAX_MS  300000
#define REST_MAX_MS     30000

int64_t hanging_after_ms(const struct hanging *h)
{
    return 2 * h->slowest_ms + MARGIN_MS;
}

bool hanging_allows_risk(const struct hanging *h, size_t likely, size_t taken, size_t limit)
{
    bool may_have_queue = h->timeout_ms > 0 && h->slowest_ms > h->timeout_ms / 2;

    return limit == 0 || likely == 0 || taken < (may_have_queue ? 0 : limit / 2) + h->healed;
}

static void note_success(struct hanging *h, const struct hanging_request *r, int64_t now_ms)
{
    int64_t took_ms = now_ms - r->started_ms;

    h->healed += r->was_likely;
    if (took_ms >= h->slowest_ms || now_ms - h->slowest_at_ms > SLOWEST_KEPT_MS) {
        h->slowest_ms = took_ms;
        h->slowest_at_ms = now_ms;
    }
}

static void note_timeout(struct hanging *h, const struct hanging_request *r, int64_t now_ms)
{
    h->healed = 0;
    h->recent_to_ms = now_ms + h->timeout_ms;
    if (h->answered_ms <= r->started_ms)
        h->newest_to_ms = h->recent_to_ms;
}

/* If new orders get no answer either, the retry was not to blame for that time. */
static void note_silence(struct hanging *h, const struct hanging_request *r, int64_t now_ms)
{
    if (r->is_deferred || h->blocked_ms > 0)
        h->blocked_ms = r->started_ms;
    if (r->is_deferred)
        h->rest_ms = now_ms + BLOCKED_MAX_MS;
}

static void note_answer(struct hanging *h, int64_t now_ms)
{
    h->answered_ms = now_ms;
    if (h->blocked_ms == 0)
        return;
    h->rest_ms = now_ms + MIN(now_ms - h->blocked_ms, REST_MAX_MS);
    h->blocked_ms = 0;
}

void hanging_note(struct hanging *h, const struct hanging_request *r, int64_t now_ms)
{
    h->is_silent = r->is_timeout;
    if (r->is_timeout)
        note_timeout(h, r, now_ms);
    if (r->has_no_answer)
        note_silence(h, r, now_ms);
    else
        note_answer(h, now_ms);
    if (r->is_success)
        note_success(h, r, now_ms);
}
