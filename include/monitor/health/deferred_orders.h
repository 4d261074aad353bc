#pragma once

#include "actions/command.h"
#include "base/strbuf.h"
#include "monitor/health/figures.h"
#include "monitor/health/quote.h"
#include "record/commits/commit_room.h"
#include "record/log/deferred_metrics.h"

/* The orders that trackers try again under retry.keep_trying, by their latest lines of metrics.
 * Pure. */

/* Returns where people find them: "monitor refused --by-cause lists them". */
struct hint deferred_orders_hint(const struct figures *f);

/* False if the tracker has ended or is silent. Its orders may have moved to another one. */
bool deferred_orders_are_known(const struct figures *tracker);

/* Returns the sum of the trackers that run. Its error is that of the tracker with the most
 * orders. */
struct deferred_metrics deferred_orders_of(const struct figures *f);

/* Returns how many partitions of the same trackers have commits that are short of room. */
struct commit_rooms deferred_orders_rooms(const struct figures *f);

/* Appends "12 orders are being retried". */
void deferred_orders_add_count(const struct deferred_metrics *m, struct strbuf *out);

/* Appends "ERROR; the first becomes a dead letter in 5 h 58 min", as far as that is known. */
void deferred_orders_add_cause(const struct deferred_metrics *m, const struct figures *f,
                               struct strbuf *out, struct quote *q);
