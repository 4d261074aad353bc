#pragma once

#include "record/log/hold_report.h"
#include "tracker/consume/deferred/error_tally.h"

/* What the log and the terminal say about the records that still need the handler. All functions
 * but the first walk through them, which is too slow for each turn. None changes the flow. */

struct consume;

/* Counts the records that are read, and have no outcome. */
int64_t unfinished_count(const struct consume *c);

/* The records that are read, and have no line with an outcome yet. */
struct unfinished_tally {
    int64_t retrying; /* they have failed, and are tried again */
    int64_t waiting;  /* they have not failed, and wait for another record or for the handler */
    int64_t processed, unconfirmed, refused; /* only their lines are missing */
    struct error_tally errors; /* the last error of each retrying record, and that of an outage */
};

void unfinished_tally(const struct consume *c, struct unfinished_tally *t);

/* Fills all of the evidence except `worked_ms`. */
void unfinished_describe(const struct consume *c, struct hold_evidence *e);

/* Returns since when orders have been blocked, by the wall clock, or 0. It takes 20 orders that
 * have waited for a minute behind other, failing ones, while no order has succeeded. */
int64_t unfinished_find_blocked(const struct consume *c);
