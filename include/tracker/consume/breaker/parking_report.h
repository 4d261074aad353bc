#pragma once

#include "tracker/consume/lane.h"

/* What the log says about parked orders. Nothing here changes the flow. */

/* What it has said last. Begins zeroed. */
struct parking_report {
    bool has_parked;
    char why[20];           /* how their error begins */
    int64_t said_ms;        /* the time of the last line about parked orders */
    uint64_t named_suspect; /* the tag of the order that it has named, or 0 */
};

/* Logs that orders are parked, when that begins and ends, and when the cause changes.
 * `unfit_remedy` is for records that are parked because they do not fit the settings. */
void parking_report_log(struct parking_report *logged, struct lane *const *lanes, size_t count,
                        const struct lane_env *env, const char *unfit_remedy);
