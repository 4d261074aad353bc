#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "record/commits/group_pace.h"

/* What a tracker that watches has found out about the watched group. It is the member `watched` of
 * the log events group.checked and tracker.metrics, where the monitor reads it. Pure. */

struct cJSON;

#define WATCH_TEXT_SIZE 600

struct watch_report {
    enum group_state state;
    int64_t since_ms;          /* wall clock; 0 while the group keeps up, */
    char why[WATCH_TEXT_SIZE]; /* and then this is "" */
    bool is_blind;             /* the watcher cannot see it; if that lasts, it counts as stuck */
    int64_t deserted_ms;       /* since when a group of trackers has had no members; or 0 */
    /* Why some refusals cannot be known, and why some orders have no line yet although that is no
     * alarm. Both are "" if there is nothing to say. */
    char refusals_unknown[WATCH_TEXT_SIZE];
    char lines_missing[WATCH_TEXT_SIZE];
    /* Dead letters that came after their records were journaled. They are counted as long as less
     * than WATCH_LATE_MS lie between two of them. */
    int64_t late_count;
    int64_t late_first_ms, late_last_ms;
};

#define WATCH_LATE_MS (INT64_C(15) * 60 * 1000)

/* Writes the member `watched`. */
void watch_report_write(const struct watch_report *r, struct json_writer *w);

/* Reads that member of a log line's metadata. Returns false, and leaves `r`, if there is none. */
bool watch_report_read(struct watch_report *r, const struct cJSON *metadata);
