#pragma once

/* Does a request hang, and what follows from that? All other parts ask here. Only the timeout will
 * tell for sure, so nothing here decides an outcome. The top of hanging.c has the rules. Times are
 * monotonic. Pure. */

#include <stddef.h>
#include <stdint.h>

/* Set the first member, and zero the rest. */
struct hanging {
    int64_t timeout_ms; /* of an attempt; 0: the handler is no endpoint */

    size_t
        open; /* requests that hang now; the caller counts them while the pace suspects the load */
    int64_t slowest_ms;    /* the longest time for a success, of about the last minute */
    int64_t slowest_at_ms; /* when that success came */
    int64_t answered_ms;   /* when the last answer came */
    bool is_silent;        /* a timeout has come since */
    int64_t recent_to_ms;  /* until then, a timeout is recent */
    int64_t newest_to_ms;  /* until then, the newest orders go first */
    size_t
        healed; /* requests that were likely to hang, and have succeeded since the last timeout */
    int64_t blocked_ms; /* when a retry began that may still be blocking the handler; 0: none is */
    int64_t rest_ms;    /* until then, retries leave the handler to new orders */
};

/* A request that has ended. */
struct hanging_request {
    int64_t started_ms;
    bool is_success;
    bool has_no_answer; /* for whatever reason */
    bool is_timeout;
    bool is_deferred; /* its order is retrying, and has left its window */
    bool was_likely;  /* it was likely to hang */
};

void hanging_note(struct hanging *h, const struct hanging_request *r, int64_t now_ms);

/* Returns for how long a request has to be open until it counts as hanging. */
int64_t hanging_after_ms(const struct hanging *h);

/* True if what began at that time would count as hanging by now. */
static inline bool hanging_is_overdue(const struct hanging *h, int64_t since_ms, int64_t now_ms)
{
    return now_ms - since_ms > hanging_after_ms(h);
}

/* Which orders go first, while this is true: those without an attempt, or the newest of them. */
static inline bool hanging_prefers_untried(const struct hanging *h, int64_t now_ms)
{
    return now_ms < h->recent_to_ms;
}

static inline bool hanging_prefers_newest(const struct hanging *h, int64_t now_ms)
{
    return now_ms < h->newest_to_ms;
}

/* True if one more request may begin that is likely to hang. `likely` such requests are open, and
 * `taken` of `limit` places may be held for long. */
bool hanging_allows_risk(const struct hanging *h, size_t likely, size_t taken, size_t limit);

/* True if retries have to wait while the handler has new orders. */
static inline bool hanging_rests(const struct hanging *h, int64_t now_ms)
{
    return now_ms < h->rest_ms;
}
