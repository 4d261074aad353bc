#pragma once

#include <stdint.h>

#include "order/status/route_table.h"
#include "story/story.h"

/* The route of an order that exists, after story_decide. Pure. */

bool story_route_has(const struct story *s, const struct fact *f);

/* Writes the steps in the sequence in which the order has first reached them, and returns how many
 * there are. */
size_t story_route_steps(const struct story *s, const struct status *steps[ROUTE_STEPS_MAX]);

/* Returns a hash that is equal for orders with the same sequence, last step and status. One of
 * these orders can stand for the others. */
uint64_t story_route_key(const struct story *s);

/* Takes an event of a part. If another part is still at a step that this one has passed, returns
 * the latest event of that part, and otherwise NULL. */
const struct fact *story_route_straggler(const struct story *s, const struct fact *ahead);

/* Counts so many orders like this one, and offers it as an example. Returns their sequence. */
struct route *story_route_add(const struct story *s, int64_t orders, struct route_table *table);
