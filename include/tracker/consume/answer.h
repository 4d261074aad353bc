#pragma once

#include "tracker/consume/lane.h"

/* What an answer of the handler leaves behind, whatever becomes of its order. */

/* Returns the error as the log may have it. */
const char *answer_logged_text(const struct attempt_result *r);

/* Returns where to look for the reason of a failure. Only an endpoint's failures have a lead. */
enum lead answer_lead(const struct attempt_result *r, bool is_endpoint);

/* Notes what the user's code has answered, for the metrics and the journal line. */
void answer_keep(struct slot *slot, struct lane_env *env, const struct attempt_result *r);

/* Each answer goes to the pace in one of these two ways. The second is for a handler that was
 * unavailable. */
void answer_count(const struct slot *slot, struct lane_env *env, const struct attempt_result *r);
void answer_count_outage(const struct slot *slot, struct lane_env *env,
                         const struct attempt_result *r);
