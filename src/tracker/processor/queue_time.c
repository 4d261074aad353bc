#include "tracker/processor/queue_time.h"

#define FEW     8 /* requests */
#define MEAN_OF 8 /* answers */

void queue_time_note(struct queue_time *t, int64_t gap_ms, bool is_in_sequence)
{
    if (t->answers < MEAN_OF)
        t->answers++;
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
