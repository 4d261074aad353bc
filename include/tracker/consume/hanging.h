#pragma once

#include "tracker/consume/lane.h"

/* Which attempts hang? Only the timeout will tell for sure, so this decides no outcome. An attempt
 * counts as hanging when it has been open for a second longer than the slowest recent success. */

/* True if what began at this monotonic time would count as hanging by now. */
bool hanging_is_overdue(int64_t since_ms, const struct lane_env *env);

/* Returns how many attempts of these lanes hang. It walks through their windows. */
size_t hanging_count(struct lane *const *lanes, size_t count, const struct lane_env *env);
