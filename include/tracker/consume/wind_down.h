#pragma once

#include "tracker/consume/lane.h"

/* How a lane ends its work: during a stop, and when its partition is revoked. */

/* Notes how long the handler has needed for an answer. A stop keeps such a time in reserve. */
void wind_down_note_answer(struct lane_env *env, int64_t took_ms);

/* Runs the lane during a stop. An order that waits for its backoff has one attempt at once, and its
 * further ones as far as the time allows. None of them makes a dead letter.
 * The records that cannot be settled in time are abandoned, and the next start reads them again. */
void wind_down_stop(struct lane *lane, struct lane_env *env);

/* Marks the lane as revoked. It will be removed at `end_ms` at the latest. */
void wind_down_revoke(struct lane *lane, struct lane_env *env, bool is_lost, int64_t end_ms);

/* Runs a lane that is catching up. That is like the end of a stop, but it waits for no backoff of
 * more than a second. */
void wind_down_catch_up(struct lane *lane, struct lane_env *env);

/* Call it in each turn for a lane that is leaving. It abandons the records that cannot get their
 * lines any more. */
void wind_down_leave(struct lane *lane, struct lane_env *env);

/* The flow ends now. Writes the lines that can still be written, and abandons the other records. */
void wind_down_end(struct lane *lane, struct lane_env *env);
