#pragma once

#include "tracker/consume/lane.h"

/* The steps with a failed record that both failure policies share. */

/* Notes the error, which is also for the log. */
void failure_note(struct slot *slot, const struct lane_env *env, enum record_reason reason,
                  const char *text);

/* Keeps the whole error and its explanation. Only an answer that may get into a journal line needs
 * memory for these. */
void failure_keep_texts(struct lane *lane, struct slot *slot, struct lane_env *env,
                        const struct attempt_result *r);

/* Logs the retry, and lets the record wait for it. */
void failure_retry_after(struct lane *lane, struct slot *slot, const struct lane_env *env,
                         int64_t delay_ms);

/* Lets the record wait for an attempt that takes the place of this one. */
void failure_repeat_after(struct lane *lane, struct slot *slot, const struct lane_env *env,
                          int64_t delay_ms);

/* True if no order has succeeded since the record's present round of attempts began to fail. */
bool failure_is_since_success(const struct slot *slot, const struct lane_env *env);
