#pragma once

#include "record/log/hold_report.h"

/* Finds the one reason for which the flow holds orders, and tells the log. The top of holding.c has
 * the rule. Nothing here changes the flow. Times are monotonic, except those of the report. */

struct consume;

/* For how long one reason has held orders in the present interval of the metrics. */
struct holding_time {
    int64_t total_ms;
    int64_t first_ms;
};

/* Begins zeroed. */
struct holding {
    struct hold_report report;
    enum hold_reason gate; /* what has held orders since the last turn */
    int64_t looked_ms;     /* that turn */
    int64_t quota_ms;      /* when the gate last was a quota */
    struct holding_time times[HOLD_REASONS];

    /* What the windows show. Walking through them is too slow for each turn. */
    int64_t blocked_wall_ms; /* see unfinished_find_blocked */
    int64_t blocked_due_ms;
    int64_t hanging_to_ms; /* until then, hanging requests are why other orders wait */
    int64_t hanging_due_ms;
};

/* Call it at the end of each turn. It logs the changes that must not wait for the metrics. */
void holding_observe(struct consume *c);

/* Brings the report up to date for a line of metrics, and begins the next interval. */
void holding_end_interval(struct consume *c);

/* Writes the member `evidence`. That of a watcher is about its whole group. */
void holding_write_evidence(const struct consume *c, struct json_writer *w);
