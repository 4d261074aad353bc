#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/orders/refusal.h"
#include "record/journal_line.h"

/* The refusals in the journals of trackers and watchers, and what became of each. Pure.
 *
 * A line belongs to a refusal if it is about the same record, also after a redrive, or about the
 * same order and status. Only the lines of one consumer group belong together: a success of billing
 * does not close a refusal of shipping. */

#define REFUSED_JOURNALS 64

struct refused;

struct refused *refused_new(void);
void refused_free(struct refused *r);

/* From now on, older lines are left out. */
void refused_begin_at(struct refused *r, int64_t since_ms);

/* From now on, only the newest `max` refusals are kept. The closed ones go first. */
void refused_limit(struct refused *r, size_t max);

/* From now on, a refusal has the order as it came. */
void refused_keep_orders(struct refused *r);

/* Names the consumer group of a journal; "" if it is not known. */
void refused_name_group(struct refused *r, int journal, const char *group);

/* Takes a line of the journal with this number. A line may come twice. A success counts only if its
 * refusal has come before, so give lines that are in no order twice. */
void refused_add(struct refused *r, const struct journal_line *line, int journal);

/* Returns the refusals in no order. The caller may set their `dismissal`. They keep their addresses
 * until refused_drops changes. */
struct refusal *const *refused_all(const struct refused *r, size_t *count);

/* How often refusals were dropped for lack of room. */
int refused_drops(const struct refused *r);

/* True if refusals were dropped that were not processed. */
bool refused_is_cut(const struct refused *r);

/* The time of the oldest refusal that is not processed, or 0. No older line can close one. */
int64_t refused_oldest_ms(const struct refused *r);
