#include "record/commits/group_commit.h"

#include <sys/param.h>

/* A group that commits one less had handled the record at its commit long ago. */
int64_t group_commit_waits_from(const struct group_commit *c)
{
    return c->offset + (c->offset == c->end - 1);
}

bool group_commit_is_beyond(const struct group_commit *c)
{
    return c->beyond >= 0 && c->beyond_ms >= c->seen_ms;
}

static void note_beyond(struct group_commit *c, int64_t commit, int64_t at_ms)
{
    if (commit == c->beyond)
        c->beyond_since_ms = MIN(c->beyond_since_ms, at_ms);
    else if (at_ms >= c->beyond_ms)
        c->beyond_since_ms = at_ms;
    if (at_ms >= c->beyond_ms) {
        c->beyond = commit;
        c->beyond_ms = at_ms;
    }
    if (c->offset == commit) {
        c->offset = -1;
        c->seen_ms = 0;
    }
}

void group_commit_note(struct group_commit *c, int64_t commit, int64_t end, int64_t oldest_ms,
                       struct group_look *look)
{
    /* Such a commit stays wrong when the partition has grown beyond it. */
    if ((group_commit_is_beyond(c) && commit == c->beyond) || (end >= 0 && commit > end)) {
        note_beyond(c, commit, look->at_ms);
        return;
    }
    if (commit == c->offset)
        c->since_ms = MIN(c->since_ms, look->at_ms);
    if (look->at_ms < c->seen_ms || (look->at_ms == c->seen_ms && commit < c->offset))
        return;
    if (c->offset >= 0 && commit > c->offset) {
        look->has_moved = true;
        look->to_end |= commit == end;
        look->before_end |= commit == end - 1;
        if (oldest_ms >= 0)
            look->wait_ms = MAX(look->wait_ms, look->at_ms - MAX(oldest_ms, c->since_ms));
    }
    if (commit != c->offset) {
        c->since_ms = look->at_ms;
        c->end = end;
    }
    c->offset = commit;
    c->seen_ms = look->at_ms;
}
