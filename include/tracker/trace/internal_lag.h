#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/array.h"
#include "record/lines/trace_line.h"
#include "tracker/trace/survey.h"

/* What waits on the internal topics of one service. Kafka Streams commits an order as soon as it
 * has passed it on to its repartition topic, so only this shows that its second half hangs. The
 * records are not read: they are counted by their offsets. A lag of one offset in a partition is
 * ignored, because that offset may be just a transaction marker. Pure. */

/* Begins zeroed. */
struct internal_lag {
    ARRAY(struct trace_internal_place) places; /* in which records wait; owns the names */
    int64_t waiting;
};

/* Takes a round of the survey. Returns true if internal_lag_oldest has changed. */
bool internal_lag_take(struct internal_lag *lag, const struct survey_group *found, int64_t wall_ms);

/* Returns the partition that has waited longest for a commit, or a zeroed one. */
struct trace_internal_place internal_lag_oldest(const struct internal_lag *lag);

/* Continues where a line of an earlier run has left off. */
void internal_lag_restore(struct internal_lag *lag, const struct trace_group *noted);

void internal_lag_release(struct internal_lag *lag);
