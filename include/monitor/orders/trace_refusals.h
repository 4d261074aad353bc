#pragma once

#include <stddef.h>

#include "base/arena.h"
#include "monitor/orders/order_table.h"
#include "monitor/orders/refusal.h"
#include "monitor/orders/services.h"

/* The refusals of a trace: its dead letters, and what became of each. Pure.
 *
 * To be sent again does not close a refusal. It is closed when its service has taken that record,
 * or a later one with the same order and status, and has made no copy of it. If the record that was
 * sent again fails, too, its dead letter takes the place of the first one. */

/* Returns the refusals by the last services_take, in no order. All lies in the arena. `orders` may
 * be NULL; it knows the totals, and the ids that dead letters lack. */
struct refusal *trace_refusals(const struct services *s, const struct order_table *orders,
                               struct arena *arena, size_t *count);
