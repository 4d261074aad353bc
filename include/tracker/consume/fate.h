#pragma once

#include "tracker/consume/lane.h"

/* Turns the processor's answers into the next state of a record. The top of fate.c has the
 * table. */

/* Takes an answer with a tag of this lane. One to a record that was abandoned is ignored. */
void fate_answered(struct lane *lane, struct lane_env *env, const struct attempt_result *r);

/* Decides by the answer to an attempt. Call it for one that is answered at once. */
void fate_decide(struct lane *lane, struct slot *slot, struct lane_env *env,
                 const struct attempt_result *r);

/* True if the handler has rejected so many orders in a row that a rejection is a failure. */
bool fate_rejects_all(const struct lane_env *env);

/* True if such a rejection has made the order fail, and its next one would be final. */
bool fate_is_doubt_over(const struct lane *lane, const struct schedule_order *o,
                        const struct lane_env *env);

/* That request has succeeded, which ends the doubt about the rejections of earlier ones. */
void fate_note_accepted(struct lane_env *env, uint64_t request);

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
