#pragma once

#include "history/liveness/own_errors.h"
#include "record/log/deferred_metrics.h"
#include "record/log/hold_report.h"
#include "record/log/log_line.h"
#include "record/log/watch_report.h"

/* The trouble that a log has reported, and that goes on although the reports lack it now. The top
 * of carryover.c has the rules. Times are wall clock. Pure. */

#define CARRYOVER_STOP_MAX_MS 300000 /* the run after a longer stop inherits only an outage */

struct tracker_log;

/* Begins zeroed. */
struct carryover {
    struct hold outage;                    /* of the handler, until evidence ends it */
    struct hold delay;                     /* the last other reason for holding orders */
    struct watch_report group;             /* the last alarm about a watched group */
    int64_t outage_ms, delay_ms, group_ms; /* when each of these was last reported */
    struct deferred_metrics deferred;      /* of the last complete metrics */
    struct own_errors own_errors;
    bool is_outage_asleep; /* it is not known whether its orders are still there */
    bool is_overruled;     /* evidence has ended an outage that the tracker still reports */
    int64_t worked_ms;     /* when the handler last worked; 0: not known */
    int64_t report_ms;     /* of the last line with a report */
    int64_t start_ms;      /* of this run */
    bool is_starting;      /* this run has written no complete metrics yet */
    bool has_evidence;     /* this run has reported some */
    bool had_failing;      /* orders were failing by the last such metrics */
};

/* Call it for each line, after `log` has taken that line. */
void carryover_take(struct carryover *c, const struct tracker_log *log,
                    const struct log_line *line);

/* True while a run that has just begun cannot say yet which orders it holds. */
bool carryover_is_starting(const struct carryover *c, int64_t now_ms);

/* True while the outage goes on. `succeeded_ms` is the time of the journal's newest success. */
bool carryover_has_outage(const struct carryover *c, int64_t succeeded_ms);

/* Adds the trouble that goes on to the reported `hold`. Returns true if the reason is then another
 * one than the reported one. */
bool carryover_apply(const struct carryover *c, int64_t succeeded_ms, struct hold *hold);
