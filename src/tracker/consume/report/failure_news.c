#include "tracker/consume/report/failure_news.h"

#include <sys/param.h>

#include "base/time_units.h"
#include "record/letters/fault.h"

#define KNOWN_MS (10 * MINUTE_MS) /* longer than the wait between two attempts */
#define BURST_MS 2000             /* the first sum waits for the orders that fail together */

static void begin_minute(struct failure_news *n, int64_t now_ms)
{
    n->minute_end_ms = now_ms + MINUTE_MS;
    n->count = 0;
    for (int i = 0; i < FAILURE_NEWS_CAUSES; i++)
        n->causes[i].count = 0;
}

/* Returns the cause with this hash, or else the one that has not occurred for the longest time. */
static struct shown_cause *find_cause(struct failure_news *n, uint64_t hash)
{
    struct shown_cause *oldest = n->causes;

    for (struct shown_cause *c = n->causes; c < n->causes + FAILURE_NEWS_CAUSES; c++) {
        if (c->hash == hash)
            return c;
        if (c->known_until_ms < oldest->known_until_ms)
            oldest = c;
    }
    return oldest;
}

bool failure_news_add(struct failure_news *n, const char *error, bool is_first, int64_t now_ms)
{
    uint64_t hash = fault_of_error(error);
    struct shown_cause *cause = find_cause(n, hash);
    bool is_known = cause->hash == hash && now_ms < cause->known_until_ms;
    int count;

    if (now_ms >= n->minute_end_ms)
        begin_minute(n, now_ms);
    if (is_known)
        cause->known_until_ms = now_ms + KNOWN_MS;
    if (is_known && !is_first)
        return false;
    count = is_known ? cause->count : 0;
    if (count < FAILURE_NEWS_PER_CAUSE && n->count < FAILURE_NEWS_MAX) {
        *cause = (struct shown_cause){hash, now_ms + KNOWN_MS, count + 1};
        n->count++;
        return true;
    }
    if (n->left_out == 0)
        n->sum_due_ms = MAX(n->sum_due_ms, now_ms + BURST_MS);
    n->left_out += is_first;
    return false;
}

int64_t failure_news_take_left_out(struct failure_news *n, int64_t now_ms)
{
    int64_t count = n->left_out;

    if (count == 0 || now_ms < n->sum_due_ms)
        return 0;
    n->left_out = 0;
    n->sum_due_ms = now_ms + MINUTE_MS;
    return count;
}
