#pragma once

#include "base/strbuf.h"
#include "history/search/search.h"
#include "monitor/health/figures.h"
#include "monitor/health/quote.h"

/* The orders that a running tracker retries or has parked. They have no journal line yet, so only
 * its latest line of metrics knows them. Pure. */

/* Returns the one that has failed first, of one tracker; or NULL. */
const struct retried_order *retried_oldest(const struct figures *tracker);

/* Returns how many records of one tracker are failing, and keep its journal waiting. Once a listed
 * one has its line, so may the unlisted ones, and they no longer count. */
int64_t retried_count_unjournaled(const struct figures *tracker);

/* Appends "SO-17 has failed 4 times: ERROR". */
void retried_add_failure(const struct retried_order *o, struct strbuf *out, struct quote *q);

/* Appends a line for each such record of the order that somebody has searched for. */
void retried_add_found(const struct figures *f, const struct search *found, struct strbuf *out);

/* Returns how many orders are retrying: the deferred ones that the inbox has, and those that keep
 * the journal of a tracker waiting. No total has them yet. */
int64_t retried_count(const struct figures *f);

/* The same for an alarm or a note. `deferred` is from the metrics, which are some seconds old. So
 * it counts only if the inbox has none. */
int64_t retried_count_or(const struct figures *f, int64_t deferred);
