#pragma once

#include "history/liveness/liveness.h"

/* A coarse reason for a log that reports none: one without its INFO lines, one of a watcher without
 * tracker.actions_topic, or one STORED BY 0.11.0. Pure. */

/* Sets `hold` and `is_wait_explained`. */
void guessed_hold_take(struct liveness *l, const struct tracker_signs *s);
