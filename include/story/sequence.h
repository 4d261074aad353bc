#pragma once

#include <stdint.h>

#include "story/fact.h"

/* The sequence in which the events of an order were written, and in which a redrive sends them. In
 * one partition the offsets decide, and between partitions the times. That is no comparison for a
 * sort, so it takes three steps: sort by place, call sequence_follow for each pair of neighbours,
 * and sort by time. Pure. */

/* When and where an event was first written. */
struct sequence {
    uint64_t order;     /* a hash of its order's id; 0: not known */
    uint64_t partition; /* see sequence_partition_hash; 0: not known */
    int32_t epoch;      /* -1: not known */
    int rank;           /* of the topic in the settings */
    int64_t offset, ms;
};

uint64_t sequence_partition_hash(const char *topic, int64_t partition);

/* `id` is that of the fact's order, or NULL. */
struct sequence sequence_of(const struct fact *f, const char *id);

/* Both keep the events of an order together. */
int sequence_compare_places(const struct sequence *a, const struct sequence *b);
int sequence_compare_times(const struct sequence *a, const struct sequence *b);

/* Makes the time agree with the offsets. */
void sequence_follow(struct sequence *s, const struct sequence *before);
