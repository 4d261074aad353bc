#pragma once

#include <stdint.h>

#include "base/log.h"
#include "config/config.h"
#include "port/source.h"

/* A second client that reads single records: what does a partition hold at an offset? Only for one
 * thread: nothing waits, except that freeing takes up to a second. */
struct offset_probe;

struct probe_answer {
    enum probe_result result;
    struct record_mark found;
    int64_t high; /* the high watermark, -1 if unknown */
};

/* Connects when first needed. Borrows `cfg` and `log`. Answers write to the eventfd `wake_fd`. */
struct offset_probe *offset_probe_new(const struct config *cfg, int wake_fd, const struct log *log);

/* The same for damage_search.h, and for any topic, which it borrows. It logs nothing. */
struct offset_probe *offset_probe_new_for_search(const struct config *cfg, const char *topic,
                                                 int wake_fd);

/* Asks for the first record of a partition at or after `offset`, also one of an aborted
 * transaction. While the result is PROBE_OPEN, call it again in each turn. An answer counts if it
 * was asked for at `since_ms` on the monotonic clock, or later. */
struct probe_answer offset_probe_ask(struct offset_probe *p, int32_t partition, int64_t offset,
                                     int64_t since_ms);

/* Returns true while the client should not read more, as a quota of the broker slows it down: it
 * pauses for ten times the delay, so that the quota remains for the orders. Then the question about
 * the partition is dropped. */
bool offset_probe_pauses(struct offset_probe *p, int32_t partition);

/* Drops the question about a partition, if there is one. `p` may be NULL. */
void offset_probe_cancel(struct offset_probe *p, int32_t partition);

/* True while questions get no answer because this user may not read the topic. */
bool offset_probe_is_denied(const struct offset_probe *p);

/* Accepts NULL. */
void offset_probe_free(struct offset_probe *p);
