#pragma once

#include "tracker/consume/lane.h"

/* Records that are refused without a further attempt:
 *
 * - A person has given the record or its order up.
 * - Kafka has lost the record, which exists only in memory now. It would get a last attempt, but
 *   the flow is paused, or an earlier record of its key is still deferred. */

bool cut_short_is_given_up(const struct lane_env *env, struct directive_record record);

/* True if one of these holds for a deferred record. */
bool cut_short_is_due(const struct lane *lane, const struct deferral *d,
                      const struct lane_env *env);

/* If one holds for the record of this slot, which has no attempt in progress, gives the record up
 * and returns true. */
bool cut_short(struct lane *lane, struct slot *slot, struct lane_env *env);

/* Does that for each record of the window that Kafka has lost. */
void cut_short_window(struct lane *lane, struct lane_env *env);

/* True if a whole order is given up. It is inline, because each attempt asks. */
static inline bool cut_short_has_rules(const struct lane_env *env)
{
    return env->directives && env->directives->orders.by_hash.count > 0;
}

/* What the rules for whole orders say about a slot, whose order must have been decoded. */
struct rule_match cut_short_match(const struct slot *slot, const struct lane_env *env);

/* The same for a deferred record, as order_rules_guess has it. */
struct rule_match cut_short_guess(const struct lane *lane, const struct deferral *d,
                                  const struct lane_env *env);

/* Gives the record up if such a rule covers it. */
enum rule_verdict cut_short_by_rule(struct lane *lane, struct slot *slot, struct lane_env *env);

/* Returns the time of the closing that has given up the record of a slot, or 0. */
int64_t cut_short_closed_ms(const struct slot *slot, const struct lane_env *env);
