#pragma once

#include "tracker/consume/lane.h"

/* The deferred records of a watcher. It defers what the watched group has deferred, and has no
 * schedule: such a record sleeps until the processor says that the group has finished it. */

/* The group has deferred the record, and has tried it since `since_ms`. */
void watching_defer(struct lane *lane, struct slot *slot, const struct attempt_result *r);

/* The group has given the record up, and has made its dead letter if it has one. */
void watching_refuse(struct lane *lane, struct slot *slot, const struct lane_env *env,
                     const struct attempt_result *r);

/* Makes the deferred records due that the group has finished. Call it after each turn's answers. */
void watching_wake(struct lane *lane, const struct lane_env *env);

/* Gives a deferred record the error that its tracker has sent, if there is one. Returns until when
 * that tracker tries it, or -1. */
int64_t watching_take_error(struct lane *lane, struct slot *slot, const struct lane_env *env);
