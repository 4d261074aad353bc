#pragma once

/* What becomes of a record whose attempt has failed. The top of deferred/schedule.c has the
 * rule. */

#include "tracker/consume/lane.h"

/* Notes the error, which is also for the log. */
void failure_note(struct slot *slot, const struct lane_env *env, enum record_reason reason,
                  const char *text);

/* Notes the error of an answer, with its whole text and its explanation. */
void failure_note_answer(struct lane *lane, struct slot *slot, struct lane_env *env,
                         const struct attempt_result *r);

/* The attempt has failed. Counts the answer (answer.h), and lets the order wait or gives it up. */
void failure_decide(struct lane *lane, struct slot *slot, struct lane_env *env,
                    const struct attempt_result *r);

/* True if no order has succeeded since the record began to fail. */
bool failure_is_since_success(const struct slot *slot, const struct lane_env *env);

/* Keeps the failure for the log, which says why the handler counts as down. */
void failure_note_last(const struct slot *slot, const struct attempt_result *r, const char *error,
                       struct schedule_last_failure *note);
