#pragma once

#include "tracker/consume/lane.h"

/* A stop or a handover without retry.keep_trying. An order that waits for its backoff would hold up
 * the lines of all later ones. So it gets one attempt at once, and its further ones as far as the
 * time allows. None of them makes a dead letter. */

/* Runs the lane during a stop. */
void last_chance_stop(struct lane *lane, struct lane_env *env);

/* Runs a lane that is catching up. That is like the end of a stop, but it waits for no backoff of
 * more than a second. */
void last_chance_catch_up(struct lane *lane, struct lane_env *env);
