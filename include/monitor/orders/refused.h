#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "record/journal_line.h"

/* The orders that were refused, and what became of each later. Pure. */

struct refused;

struct refused *refused_new(int64_t since_ms);
void refused_free(struct refused *r);

/* Takes a journal line. The lines of several journals come in no order: give all of them twice. */
void refused_add(struct refused *r, const struct journal_line *line);

/* From now on, the list for programs has the orders as they came. */
void refused_keep_orders(struct refused *r);

/* How many orders were refused, and how many still are. An order may have several events. */
int64_t refused_orders(const struct refused *r, int64_t *still);

/* Appends the orders, the latest refusal first: as a JSON object for each, or for people, whose
 * clock is `offset_at` seconds ahead of UTC. An order without an id is named by its place. */
void refused_list(const struct refused *r, int (*offset_at)(int64_t ms), bool as_json,
                  struct strbuf *out);
