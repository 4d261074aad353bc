#pragma once

#include "tracker/consume/lane.h"

/* How a lane ends its work: during a stop, and when its partition is revoked. */

/* Runs the lane during a stop. The records that cannot be settled in time are abandoned, and the
 * next start reads them again. */
void wind_down_stop(struct lane *lane, struct lane_env *env);

/* Marks the lane as revoked. It will be removed at `end_ms` at the latest. */
void wind_down_revoke(struct lane *lane, struct lane_env *env, bool is_lost, int64_t end_ms);

/* Call it in each turn for a lane that is leaving. It abandons the records that cannot get their
 * lines any more. */
void wind_down_leave(struct lane *lane, struct lane_env *env, int64_t end_ms);

/* The flow ends now. Writes the lines that can still be written, and abandons the other records. */
void wind_down_end(struct lane *lane, struct lane_env *env);

/* Abandons all records of the window, and the attempts of deferred records. */
void wind_down_abandon(struct lane *lane, struct lane_env *env);

/* ---- for the failure policies ---- */

/* Abandons the records from the i-th slot on, and reads no more. */
void wind_down_stop_at(struct lane *lane, struct lane_env *env, size_t i);

/* Does that after the last record that the handler has got. With retry.keep_trying, the records up
 * to the last dead letter stay, too, and are deferred instead of attempted. */
void wind_down_keep_only_begun(struct lane *lane, struct lane_env *env);

/* Does it for the failing orders at the end of the window. Those are worth waiting for only if
 * later ones would otherwise come again. */
void wind_down_abandon_failing_end(struct lane *lane, struct lane_env *env);

/* Does it from the first record on that may wait for long: it is parked, or its dead letter cannot
 * be written and it cannot be deferred. */
void wind_down_abandon_from_stuck(struct lane *lane, struct lane_env *env);

/* False for a simulation and a watcher, and for the records of a lost log, which cannot return. */
bool wind_down_would_repeat_work(const struct lane *lane, const struct lane_env *env);

/* True if the rest of the stop is only just enough for the records that are begun. */
bool wind_down_is_time_short(const struct lane *lane, const struct lane_env *env);

bool wind_down_is_handler_paused(const struct lane_env *env);
