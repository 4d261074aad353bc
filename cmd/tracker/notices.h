#pragma once

#include <stdint.h>

#include "base/log.h"
#include "config/config.h"
#include "console.h"
#include "record/lines/journal_line_write.h"

/* What the tracker says on standard error about a run that would otherwise look like a success. */

/* A watching tracker refuses no record, so nothing else shows that the settings do not fit the
 * topic. Begins zeroed. */
struct id_notice {
    int64_t without_id; /* records since the last one that had an id */
    bool had_id;
    bool was_given;
};

void id_notice_count(struct id_notice *n, const struct record_line *r);

/* Warns once, if no record so far has had an id, or none of the last 100. */
void id_notice_give(struct id_notice *n, const struct log *log);

/* For the end of --drain, whose exit status is 0 all the same: says how many orders were not
 * processed, if any. */
void notice_refused(struct console *console, const struct config *cfg,
                    const int64_t outcomes[RECORD_OUTCOME_COUNT]);

/* Says on standard error that the run has left records without an outcome, if it has. */
void notice_deferred(struct console *console, const struct config *cfg, int64_t records,
                     int64_t retrying);
