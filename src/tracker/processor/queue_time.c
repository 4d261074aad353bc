#include "tracker/processor/queue_time.h"

#define UNMEASURED_MAX 8 /* requests, for a worker whose speed is not known yet */
#define MEAN_OF        8 /* answers */

void queue_time_note(struct queue_time *t, int64_t gap_ms)
{
    if (t->answers < MEAN_OF)
        t->answers++;
    t->gap_ms += ((double)gap_ms - t->gap_ms) / t->answers;
}

bool queue_time_has_room(const struct queue_time *t, size_t count, int64_t limit_ms)
{
    if (t->answers == 0)
        return count < UNMEASURED_MAX;
    return (double)count * t->gap_ms < (double)limit_ms;
}
