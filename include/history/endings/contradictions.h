#pragma once

#include <stdint.h>

#include "history/summary/order_summary.h"

/* Where the orders of a trace contradict its settings. These are guesses: they only point to the
 * table of routes, and change no answer. Pure. */

/* Writes `goes_on` and `never_left` of the summary, after the overdue orders have been counted.
 * Both end with "correct its ending". The caller adds how, and to the first then `goes_on_rest`. */
void contradictions_find(struct order_summary *r, const struct statuses *statuses, int64_t now_ms);
