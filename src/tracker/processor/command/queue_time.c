#include "tracker/processor/command/queue_time.h"

#include <math.h>

#define FEW        8 /* requests */
#define MEAN_OF    8 /* answers */
#define SURE_AFTER 3 /* answers */

void queue_time_note(struct queue_time *t, int64_t gap_ms, bool is_in_sequence)
{
    if (t->answers < MEAN_OF)
        t->answers++;
    if (t->answers > 1)
        t->spread_ms += (fabs((double)gap_ms - t->gap_ms) - t->spread_ms) / (t->answers - 1);
    t->gap_ms += ((double)gap_ms - t->gap_ms) / t->answers;
    t->is_parallel |= !is_in_sequence;
}

bool queue_time_has_room(const struct queue_time *t, size_t count, int64_t limit_ms,
                         int64_t timeout_ms)
{
    double needed_ms = (double)count * t->gap_ms;

    if (t->is_parallel)
        return true;
    /* It takes a few requests to see how fast a worker is, and whether it does several at once. */
    if (count < FEW && needed_ms < (double)timeout_ms)
        return true;
    return t->answers > 0 && needed_ms < (double)limit_ms;
}

/* Slow and quick answers even out, so the allowance for bad luck grows only with the root. */
bool queue_time_surely_fits(const struct queue_time *t, size_t count, int64_t limit_ms)
{
    double longest_ms = (double)count * t->gap_ms + 3 * sqrt((double)count) * t->spread_ms;

    return t->answers >= SURE_AFTER && longest_ms <= (double)limit_ms;
}
