#pragma once

#include "tracker/consume/lane.h"

/* Who decides about an order that fails. The top of failure_policy.c compares the two policies. */

struct failure_policy {
    /* An attempt has begun, or has its answer. The order may be one of the other policy.
     * `is_success`: the answer shows that the handler works. */
    void (*note_attempt)(struct slot *slot, struct lane_env *env);
    void (*note_answer)(struct slot *slot, struct lane_env *env, const struct attempt_result *r,
                        bool is_success);

    /* The attempt has failed. Counts the answer (answer.h), and lets the order wait or gives it
     * up. */
    void (*fail)(struct lane *lane, struct slot *slot, struct lane_env *env,
                 const struct attempt_result *r);

    /* The policy's part of the functions in wind_down.h that have these names. */
    void (*stop)(struct lane *lane, struct lane_env *env);
    void (*revoke)(struct lane *lane, struct lane_env *env, int64_t end_ms);
    void (*end)(struct lane *lane, struct lane_env *env);

    bool may_trust_any_conflict; /* processor.assume_success: any_409 holds in full */
};

extern const struct failure_policy by_schedule;
extern const struct failure_policy by_breaker;

/* Return the policy for new records, and that for one record. */
const struct failure_policy *failure_policy_of_lanes(const struct lane_env *env);
const struct failure_policy *failure_policy_of(const struct slot *slot, const struct lane_env *env);

/* These call each policy that the tracker runs, since all orders have the same handler. */
void failure_policy_note_attempt(struct slot *slot, struct lane_env *env);
void failure_policy_note_answer(struct slot *slot, struct lane_env *env,
                                const struct attempt_result *r, bool is_success);
