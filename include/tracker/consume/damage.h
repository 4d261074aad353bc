#pragma once

#include <stdint.h>

#include "port/census.h"
#include "record/log/served_report.h"

/* What a lane does at a damaged batch. It waits, unless no order is lost by going on: it belongs to
 * a watcher, or the batch has only finished records. Only a person may give orders up, by moving
 * the group. Pure. */

struct consume;

struct lane_damage {
    int64_t since_ms; /* monotonic; 0: the lane waits at no damaged batch */
    struct damaged_range range;
    int64_t moved_to; /* another program had committed this offset at the start; -1: none had */
};

/* Asks the source about once a second. It may write lines, so call it before they are submitted. */
void damage_serve(struct consume *c);

/* If lanes wait at damaged batches, replaces `u` by their report, and returns true. */
bool damage_report(const struct consume *c, struct unserved *u);
