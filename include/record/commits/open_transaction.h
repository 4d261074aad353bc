#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "base/time_units.h"

/* Kafka shows a reader of committed records nothing after the beginning of a transaction that is
 * still open, not even the records of other producers. The readable end of that partition then
 * does not move although records come. Trackers and traces report this as the member
 * `open_transaction` of tracker.metrics, where the monitor reads it. Pure. */

struct cJSON;

#define OPEN_TRANSACTION_MIN_MS  4000 /* transactions that end sooner are no news */
#define OPEN_TRANSACTION_NOTE_MS MINUTE_MS
#define OPEN_TRANSACTION_WARN_MS (15 * MINUTE_MS) /* Flink commits only every few minutes */

/* A zeroed struct means that no partition is held back. */
struct open_transaction {
    int64_t partitions; /* how many are held back, */
    int64_t records;    /* and how many offsets they hide together */
    char topic[250];    /* the partition that has been held back longest, */
    int32_t partition;
    int64_t age_ms; /* and for how long */
};

void open_transaction_add(struct open_transaction *all, const char *topic, int32_t partition,
                          int64_t age_ms, int64_t records);

/* Writes nothing if no partition is held back. */
void open_transaction_write(const struct open_transaction *t, struct json_writer *w);
void open_transaction_read(struct open_transaction *t, const struct cJSON *metadata);
