/* Finds out whether a topic holds real records, among which made-up orders do not belong. The
 * producer asks before it sends, and start.sh before it starts anything. */
#pragma once

#include "config/config.h"

#define MADE_UP_REFUSAL "it holds records that are not made up"

struct made_up_count {
    const char *source; /* dead letters of this topic count as made up; may be NULL */
    int records;        /* the newest ones */
    int made_up;
};

/* Counts the newest records of kafka.topic. Returns false if Kafka does not give them all. */
bool made_up_count(const struct config *cfg, struct made_up_count *count);

/* True if at least half of the records are not made up. Fewer may be a user's experiments. */
bool made_up_is_foreign(const struct made_up_count *count);
