#pragma once

#include <stdint.h>

#include "record/commits/group_pace.h"

/* The commit of somebody else's consumer group in one partition, over time: since when it has not
 * moved, and whether it can be believed. A commit beyond the end of the partition, as after a move
 * to another cluster, says nothing about the records. The trace and a tracker that watches both
 * follow commits with this. Pure. */

struct group_commit {
    int64_t offset;                     /* the newest commit that is not beyond the end; -1: none */
    int64_t seen_ms;                    /* of the latest look that showed it */
    int64_t since_ms;                   /* of the first one */
    int64_t end;                        /* of the partition, at that first look */
    int64_t beyond;                     /* the newest commit that was beyond the end; -1: none */
    int64_t beyond_ms, beyond_since_ms; /* of the latest and the first look that showed it */
};

#define GROUP_COMMIT_NONE                     \
    {                                         \
        .offset = -1, .end = -1, .beyond = -1 \
    }

/* Returns the offset from which on records wait for the next commit to move. */
int64_t group_commit_waits_from(const struct group_commit *c);

/* Takes the commit, which is 0 or more, that `look` has shown. Looks may come in any order. `end`
 * was asked for after the commit, and is -1 if it is unknown. `oldest_ms` is the time of the first
 * record from group_commit_waits_from on, or -1. If the commit has advanced, `look` gets that. */
void group_commit_note(struct group_commit *c, int64_t commit, int64_t end, int64_t oldest_ms,
                       struct group_look *look);

/* True if the group's present commit lies beyond the end of the partition, or once did. */
bool group_commit_is_beyond(const struct group_commit *c);
