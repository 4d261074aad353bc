#pragma once

#include "record/actions/order_rule.h"
#include "record/actions/too_late.h"
#include "record/message.h"

/* The latest requests that have booked an order, or may have. The rule for an order needs about a
 * second to reach a tracker, and a watcher's journal lacks that second for longer than the command
 * waits. So only the tracker can say that the rule has come too late. Pure. */

/* A zeroed struct has none. */
struct bookings {
    struct booking *ring;
    size_t count; /* so far */
};

/* `wall_ms` is the end of the request. */
void bookings_add(struct bookings *b, const char *id, const struct message *m, int64_t wall_ms);
void bookings_release(struct bookings *b);

/* Adds the orders that were given up between the writing of a record and the end of its request. */
void bookings_find_too_late(const struct bookings *b, const struct order_rules *rules,
                            struct too_late *out);
