#pragma once

#include <stddef.h>
#include <stdint.h>

/* How long a worker will need for the requests in its queue. The tracker cannot take a request
 * back, so a worker gets no more than it can finish during a stop. Pure. */

/* Begins zeroed. */
struct queue_time {
    int answers;      /* that were measured, up to a few */
    double gap_ms;    /* the mean time from one answer to the next */
    double spread_ms; /* by how much those times differ from their mean */
    bool is_parallel; /* it has answered out of sequence, so its requests are in no queue */
};

void queue_time_note(struct queue_time *t, int64_t gap_ms, bool is_in_sequence);

/* True if a worker that has `count` requests may get another one. It should need less than
 * `limit_ms` for them. `timeout_ms` is the time that a single order may take. */
bool queue_time_has_room(const struct queue_time *t, size_t count, int64_t limit_ms,
                         int64_t timeout_ms);

/* True if the worker finishes `count` requests in `limit_ms` even if it has bad luck. */
bool queue_time_surely_fits(const struct queue_time *t, size_t count, int64_t limit_ms);
