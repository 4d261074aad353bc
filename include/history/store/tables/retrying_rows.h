#pragma once

#include "history/store/store_internal.h"
#include "story/story_retrying.h"

/* The orders that have deferred records, as rows of the store. */

/* Saves nothing for an order without a deferred or lost record. */
void retrying_rows_save(struct store *s, int64_t order, const struct story *story);
void retrying_rows_remove(struct store *s, int64_t order);

/* An event whose retries should have ended is unsure: another journal may have its outcome. */
struct failing_events retrying_rows_sum_failing(struct store *s, int64_t now_ms);

/* Reads these columns of the table `retrying_rows`. The texts last until the next row. */
#define RETRYING_COLUMNS                                                                        \
    "id, place, status, cause, wording, total, currency, records, since_ms, until_ms, answer, " \
    "customer, next_attempt_ms, may_be_booked"
struct retrying_order retrying_rows_read(struct db_rows *rows);

/* Returns a copy in the arena, or NULL if the order is not retrying. It has no next attempt that is
 * over at `now_ms`. */
const struct retrying_order *retrying_rows_find(struct store *s, int64_t order, int64_t now_ms,
                                                struct arena *arena);
