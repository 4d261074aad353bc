#pragma once

#include "record/log/hold_report.h"

/* What the log and the terminal say about the records that still need the handler. All functions
 * but the first walk through them, which is too slow for each turn. None changes the flow. */

struct consume;

/* Counts the records that are read, and have no outcome. */
int64_t unfinished_count(const struct consume *c);

struct failed_records {
    int64_t retrying; /* with the deferred records that wait behind them */
    int64_t refused;  /* they have no journal line yet */
};

/* Counts the records that have failed, and have not succeeded since. */
struct failed_records unfinished_count_failed(const struct consume *c);

/* Fills all of the evidence except `worked_ms`. */
void unfinished_describe(const struct consume *c, struct hold_evidence *e);

/* Returns since when orders have been blocked, by the wall clock, or 0. It takes 20 orders that
 * have waited for a minute behind other, failing ones, while no order has succeeded. */
int64_t unfinished_find_blocked(const struct consume *c);
