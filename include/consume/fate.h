#pragma once

#include "consume/lane.h"

/* Decides what happens to a record. It is processed, attempted again later, or given up. A record
 * that is given up becomes a dead letter, which is sent until Kafka acknowledges it. Without dead
 * letters it is dropped, or the tracker stops, as the user chose. A part of lane, which writes the
 * journal lines of settled records.
 *
 * Whose fault is it that an order failed, the order's or the processor's? docs/dead-letters.md has
 * the rule. An order that is refused for good is to blame. For the others, those that are processed
 * are the measure:
 *
 * - An order has used up its attempts. If another one was processed meanwhile, and none needed a
 *   retry, the processor works, and the order is to blame. If not, a few of them become dead
 *   letters, and the next ones wait in SLOT_PARKED, while the lane reads on. They begin again when
 *   an order is processed.
 * - The processor is unavailable (consume/pace.h). Only an order that is refused again, although
 *   another one was processed, uses up its attempts.
 * - No record of the topic ever fitted the settings. Then they are wrong, and all records wait. */

/* Takes an answer with a tag of this lane. One to a record that was abandoned is ignored. */
void fate_answered(struct lane *lane, struct lane_env *env, const struct attempt_result *r);

/* Likewise, a report of the sink on a dead letter. */
void fate_reported(struct lane *lane, struct lane_env *env, const struct sink_report *r);

/* Decides by the answer to an attempt. Call it for one that is answered at once. */
void fate_decide(struct lane *lane, struct slot *slot, struct lane_env *env,
                 const struct attempt_result *r);

/* The record failed for good. */
void fate_give_up(struct lane *lane, struct slot *slot, struct lane_env *env,
                  enum record_reason reason, const char *why);

/* The record does not fit the settings, but no record of the topic ever did: it waits. */
void fate_park_unfit(struct lane *lane, struct slot *slot, struct lane_env *env,
                     enum record_reason reason, const char *why);

/* True if a record in SLOT_PARKED begins again: an order was processed, or its pause is over. */
bool fate_begins_again(const struct lane *lane, struct slot *slot, const struct lane_env *env);

/* Sends the dead letter of the record, for the first time or again. */
void fate_send(struct lane *lane, struct slot *slot, struct lane_env *env);
