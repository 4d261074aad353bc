#pragma once

#include "tracker/consume/lane.h"

/* Turns the processor's answers into the next state of a record: it is processed, attempted again
 * later, parked, or given up. The rule for orders that fail is in schedule.c with
 * retry.keep_trying, and otherwise in breaker.c. give_up.h says what follows when a record is given
 * up. */

/* Takes an answer with a tag of this lane. One to a record that was abandoned is ignored. */
void fate_answered(struct lane *lane, struct lane_env *env, const struct attempt_result *r);

/* Decides by the answer to an attempt. Call it for one that is answered at once. */
void fate_decide(struct lane *lane, struct slot *slot, struct lane_env *env,
                 const struct attempt_result *r);

/* The record can never be processed: it is no valid order, or the processor has refused it. */
void fate_refuse(struct lane *lane, struct slot *slot, struct lane_env *env,
                 enum record_reason reason, const char *why);

/* The record does not fit the settings, but no record of the topic ever did (first_contact.c). It
 * is parked until its deadline, and then compared with the settings again. */
void fate_park_unfit(struct lane *lane, struct slot *slot, struct lane_env *env,
                     enum record_reason reason, const char *why);

/* The record may be a valid order, but its schema cannot be used. The tracker stops before it. */
void fate_halt(struct lane *lane, struct slot *slot, struct lane_env *env,
               enum record_reason reason, const char *why);
