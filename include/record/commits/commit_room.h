#pragma once

#include <stdint.h>

/* How much of the room in the commit metadata the deferred records of a partition take. Pure. */

enum commit_room {
    COMMIT_HAS_ROOM,
    COMMIT_NEARLY_FULL, /* they take three quarters */
    COMMIT_FULL,        /* some were left out */
};

/* Returns the state after a commit. `percent` is the result of commit_text_defer. A state ends only
 * well below its limit, so that a partition that hovers there does not change with each commit. */
enum commit_room commit_room_after(enum commit_room before, int percent);

/* How many partitions of a tracker are in each state, as in the line EVENT_DEFERRED_COMMITS. */
struct commit_rooms {
    int64_t nearly_full;
    int64_t full;
};

/* True if the log needs a line with the numbers `now`. Its last one, `age_ms` ago, had `logged`. */
bool commit_rooms_need_line(struct commit_rooms now, struct commit_rooms logged, int64_t age_ms);
