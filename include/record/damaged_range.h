#pragma once

#include <stdint.h>

#include "base/log.h"

/* Offsets that nobody can read, because their batch does not fit its checksum. Kafka has one
 * checksum for a whole batch. Damaged batches that follow each other are one range. Pure. */
struct damaged_range {
    int32_t partition;
    int64_t from;
    int64_t to; /* where reading can go on; -1: that is not known */
};

#define DAMAGE_GAP_CAUSE "damaged" /* of a journal.gap line */
#define DAMAGE_REMEDY    "make a replica with an intact copy the partition's leader"

struct damage_words {
    char text[400];
};

/* Returns "topic orders, partition 0 has a damaged batch at offsets 5 to 9". `topic` may be
 * NULL. */
struct damage_words damaged_range_words(const struct damaged_range *d, const char *topic);

/* Logs that a reader continues without these records. */
void damaged_range_log_skip(const struct damaged_range *d, const char *topic,
                            const struct log *log);
