#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "record/journal_line.h"

/* The orders that were refused, and what became of each later. Pure. */

/* One refused event of an order: its payment may be processed and its shipment refused. */
struct refusal {
    char *id; /* or, without one, the place of the record: "orders/0 @17" */
    bool has_id;
    char status[sizeof(((struct journal_order *)0)->status)];
    char *group; /* the watched group that refused it; "" if the line names none */
    bool is_watched;
    char why[200];
    char *order; /* order_full of the line; NULL: not kept, or none */
    int64_t refused_ms;
    int64_t processed_ms; /* 0: never */
};

struct refused;

struct refused *refused_new(int64_t since_ms);
void refused_free(struct refused *r);

/* Takes a journal line. Only a line of the same group ends a refusal. The lines of several journals
 * come in no order: give all of them twice. */
void refused_add(struct refused *r, const struct journal_line *line);

/* From now on, the list for programs has the orders as they came. */
void refused_keep_orders(struct refused *r);

/* How many orders were refused, and how many still are. An order may have several events. */
int64_t refused_orders(const struct refused *r, int64_t *still);

/* Returns all refusals, the latest first. They are valid until the next line is added. */
const struct refusal *const *refused_latest_first(const struct refused *r, size_t *count);

/* Was the event processed after its refusal? The times of the journal lines decide this, not those
 * of the events as in life.h. */
bool refusal_is_processed(const struct refusal *item);
