#pragma once

#include "tracker/consume/lane.h"

/* The start of one attempt, of a record in the window or of a deferred one. */

/* Passes a slot in SLOT_READY to the processor. The caller has asked the pace. */
enum attempt_start attempt_begin(struct lane *lane, struct slot *slot, struct lane_env *env);
