#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "record/lines/journal_line.h"

/* What a line of metrics says about the handler's present. The journal cannot tell that, because it
 * ends before the oldest unfinished record of each partition. Times are wall clock. Pure. */

#define RETRY_REPORT_ORDERS 20

/* Brief failures are normal, and mostly over when the monitor reads of them. */
#define RETRY_REPORT_BRIEF_MS 5000

struct cJSON;

struct retried_order {
    char id[ORDER_ID_SIZE]; /* "" if it has none */
    int64_t partition, offset;
    int64_t since_ms; /* its first failure */
    int64_t attempts;
    bool is_parked;
    char error[360];
};

struct retry_report {
    bool is_known;      /* not from a watcher or a trace, nor if STORED BY 0.8.0 */
    int64_t success_ms; /* the last success of this run; 0: none */
    int64_t failing_ms; /* when the first order that still waits failed after it; 0: none has */
    int64_t count;      /* of the orders that are retried or parked */
    int64_t finished;   /* records that wait only for their journal lines meanwhile */
    int64_t processed, refused; /* those of them that are orders; -1 if STORED BY 0.16.0 */
    int listed;
    struct retried_order orders[RETRY_REPORT_ORDERS]; /* the oldest failure first */
};

/* Counts an order that has first failed at this time. Returns its entry for the caller to fill, or
 * NULL if the order is not among the oldest. */
struct retried_order *retry_report_add(struct retry_report *r, int64_t since_ms);

/* Writes, or reads, members of the metadata. */
void retry_report_write(const struct retry_report *r, struct json_writer *w);
void retry_report_read(struct retry_report *r, const struct cJSON *metadata);

/* True if, at the time of the report, orders had only failed for more than a brief time. */
bool retry_report_is_failing(const struct retry_report *r, int64_t report_ms);

/* True if an order had then been retried for more than a brief time. */
bool retry_report_holds_up(const struct retry_report *r, int64_t report_ms);

/* True if that had lasted for a minute. */
bool retry_report_is_lasting(const struct retry_report *r, int64_t report_ms);
