#pragma once

#include <stdint.h>

#include "record/commits/group_commit.h"
#include "record/commits/group_pace.h"
#include "tracker/watch/sighting.h"

/* Where a watched group is, and whether it keeps up. The rules are those of the trace, in
 * record/commits/group_commit.h and record/commits/group_pace.h, except for a group of our own
 * trackers, whose habits are known. All times are wall clock. A zeroed struct knows nothing.
 * Pure. */

struct waiting_record {
    int64_t offset;
    int64_t since_ms;
};

struct watched_partition {
    struct group_commit commit;
    int64_t first, end;
    int64_t first_seen_ms; /* of the first sighting, */
    int64_t first_commit;  /* and what it showed */
    int64_t first_end;
    int64_t grown_ms;  /* when the end was first beyond first_end; 0: never */
    int64_t journaled; /* the offset of the last record with a line; -1: none */
    /* The oldest records from the commit on. The second counts if the group commits one less. */
    struct waiting_record waiting[2];
    int waiting_count;
    bool has_deferred; /* records below the commit are retrying */
};

struct watched_group {
    struct watched_partition *partitions;
    int partition_count;
    struct group_pace pace;
    enum sighted_members members;
    bool is_of_trackers;
    int64_t members_ms; /* since when `members` has been as it is */
    int64_t moved_ms;   /* when a commit was last seen to change */
    int64_t waits_ms;   /* when the first record was noted */
};

void watched_group_release(struct watched_group *g);

/* Takes a sighting without an error. */
void watched_group_note(struct watched_group *g, const struct sighting *s);

/* Notes a record that has no line yet. It may be noted any number of times. */
void watched_group_note_record(struct watched_group *g, int32_t partition, int64_t offset,
                               int64_t record_ms, int64_t now_ms);

/* Forgets a partition whose offsets have begun to mean other records. */
void watched_group_forget(struct watched_group *g, int32_t partition);

bool watched_group_has_commit(const struct watched_group *g);

/* Returns since when a group of our trackers has had no members, or 0. */
int64_t watched_group_deserted_ms(const struct watched_group *g);

/* Returns the offset from which the group's lag in a partition counts. Returns -1 if the group has
 * committed nothing at all, or beyond the end: then it owes all records that have no line. */
int64_t watched_group_position(const struct watched_group *g, int32_t partition);

enum group_trouble {
    TROUBLE_NONE,
    TROUBLE_BEYOND_END,
    TROUBLE_NO_GROUP,
    TROUBLE_NO_MEMBERS,
    TROUBLE_NO_COMMIT, /* at all, of this topic */
    TROUBLE_STANDS_STILL,
};

struct group_judgement {
    enum group_state state;
    enum group_trouble trouble;
    int32_t partition; /* the worst one */
    int64_t since_ms;
};

struct group_judgement watched_group_judge(const struct watched_group *g, int64_t now_ms);
