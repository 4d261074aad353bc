#pragma once

#include "tracker/consume/lane.h"

/* Moves the records through the window of a lane: they come in, get their attempts, and leave with
 * their lines in the order of the offsets. */

/* Takes a fetched record and starts with it. The lane must have room. It releases the record to the
 * source when the record has its line or is abandoned. */
void window_take(struct lane *lane, struct lane_env *env, const struct message *m);

/* Returns the next deadline of the window, or INT64_MAX. */
int64_t window_due_ms(const struct lane *lane);

/* Writes the lines of the oldest records, up to the first one that is neither settled nor to
 * be deferred, and releases them. Call it after each turn's answers, reports and window_run: a
 * settled record without a line is processed again if the lane is abandoned. */
void window_write_lines(struct lane *lane, struct lane_env *env);

/* Does everything that is due, and starts attempts as far as there is room. */
void window_run(struct lane *lane, struct lane_env *env);
