#pragma once

#include "tracker/consume/lane.h"

/* Turns the record of a slot into an order. */

/* Decodes the record of a slot. Returns false if it is not for the processor. Then its fate is
 * decided, but it waits while the settings may be wrong for the whole topic. */
bool decode_order(struct lane *lane, struct slot *slot, struct lane_env *env);
