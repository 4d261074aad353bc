#include "tracker/watch/watched_group.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/mem.h"

#define NOBODY_MS          20000 /* a program that starts again joins its group within this time */
#define TRACKERS_SILENT_MS 60000 /* they commit every second, but an order may take long */
#define TRACKERS_STUCK_MS  300000

static const struct watched_partition unseen = {.commit = GROUP_COMMIT_NONE, .journaled = -1};

void watched_group_release(struct watched_group *g)
{
    free(g->partitions);
    *g = (struct watched_group){0};
}

/* ---- what is seen ---- */

/* Returns since when the first record from `offset` on has waited, or -1 if none is known. */
static int64_t waiting_since(const struct watched_partition *p, int64_t offset)
{
    for (int i = 0; i < p->waiting_count; i++)
        if (p->waiting[i].offset >= offset)
            return p->waiting[i].since_ms;
    return -1;
}

static void note_partition(struct watched_partition *p, const struct sighted_partition *now,
                           struct group_look *look)
{
    if (now->end >= 0 && now->end <= p->journaled) /* the topic was created again */
        *p = unseen;
    if (!p->first_seen_ms) {
        p->first_seen_ms = look->at_ms;
        p->first_commit = now->commit;
        p->first_end = p->end = -1;
    }
    if (p->first_end < 0 || (now->end >= 0 && now->end < p->first_end))
        p->first_end = now->end;
    if (now->end > p->first_end && !p->grown_ms)
        p->grown_ms = look->at_ms;
    if (now->end >= 0)
        p->end = now->end;
    if (now->first >= 0)
        p->first = now->first;
    p->has_deferred = now->deferred.count > 0;
    if (now->commit < 0)
        p->commit = unseen.commit;
    else
        group_commit_note(&p->commit, now->commit, now->end,
                          waiting_since(p, group_commit_waits_from(&p->commit)), look);
    while (p->waiting_count > 0 && p->waiting[0].offset < p->commit.offset) {
        p->waiting[0] = p->waiting[1];
        p->waiting_count--;
    }
}

void watched_group_note(struct watched_group *g, const struct sighting *s)
{
    struct group_look look = {.at_ms = s->at_ms,
                              .members =
                                  s->members == MEMBERS_UNKNOWN ? -1 : s->members == MEMBERS_SOME,
                              .wait_ms = -1};
    int64_t commits = 0;
    int64_t by_trackers = 0;

    if (s->partition_count > g->partition_count)
        g->partitions =
            mem_realloc_array(g->partitions, (size_t)s->partition_count, sizeof(*g->partitions));
    for (int i = 0; i < s->partition_count; i++) {
        if (i >= g->partition_count)
            g->partitions[i] = unseen;
        note_partition(&g->partitions[i], &s->partitions[i], &look);
        commits += s->partitions[i].commit >= 0;
        by_trackers += s->partitions[i].commit >= 0 && s->partitions[i].is_by_tracker;
    }
    g->partition_count = s->partition_count;
    g->is_of_trackers = commits > 0 && by_trackers == commits;
    if (s->members != g->members)
        g->members_ms = s->at_ms;
    g->members = s->members;
    if (look.has_moved || !g->moved_ms)
        g->moved_ms = s->at_ms;
    group_pace_note(&g->pace, &look);
}

void watched_group_note_record(struct watched_group *g, int32_t partition, int64_t offset,
                               int64_t record_ms, int64_t now_ms)
{
    struct watched_partition *p = partition < g->partition_count ? &g->partitions[partition] : NULL;
    bool is_old;

    if (!g->waits_ms)
        g->waits_ms = now_ms;
    if (!p || offset < p->commit.offset || p->waiting_count == 2 ||
        (p->waiting_count == 1 && offset <= p->waiting[0].offset))
        return;
    /* A producer may give a record any time, so it counts only for those that were there before. */
    is_old = offset < p->first_end && record_ms > 0 && record_ms < now_ms;
    p->waiting[p->waiting_count++] = (struct waiting_record){offset, is_old ? record_ms : now_ms};
}

void watched_group_forget(struct watched_group *g, int32_t partition)
{
    g->partitions[partition] = unseen;
}

/* ---- what follows from it ---- */

bool watched_group_has_commit(const struct watched_group *g)
{
    for (int i = 0; i < g->partition_count; i++)
        if (g->partitions[i].commit.offset >= 0 || group_commit_is_beyond(&g->partitions[i].commit))
            return true;
    return false;
}

int64_t watched_group_position(const struct watched_group *g, int32_t partition)
{
    const struct watched_partition *p =
        partition < g->partition_count ? &g->partitions[partition] : &unseen;

    if (!p->first_seen_ms || group_commit_is_beyond(&p->commit))
        return -1;
    if (p->commit.offset >= 0)
        return p->commit.offset;
    return watched_group_has_commit(g) ? p->first_end : -1;
}

static bool may_commit_one_less(const struct watched_group *g)
{
    bool is_at_an_end = false;

    for (int i = 0; i < g->partition_count; i++)
        is_at_an_end |=
            g->partitions[i].end > 0 && g->partitions[i].commit.offset == g->partitions[i].end;
    return !g->is_of_trackers && group_pace_may_commit_one_less(&g->pace, is_at_an_end);
}

/* True if the group is behind the place at which the tracker began, as with auto.offset.reset set
 * to latest. Nobody knows how old these records are. One offset may be the end of a transaction. */
static bool owes_unread(const struct watched_partition *p)
{
    return p->commit.offset >= 0 && MAX(p->commit.offset, p->first) + 1 < p->first_end &&
           p->journaled < 0 && (p->waiting_count == 0 || p->waiting[0].offset >= p->first_end);
}

/* Returns since when the group has owed a record of the partition, or -1 if it owes none. Without a
 * commit it may have begun at the end, so it owes only what has come since it was first seen. */
static int64_t owes_since(const struct watched_partition *p, bool excuses_one)
{
    int64_t from = p->commit.offset + excuses_one;

    if (p->commit.offset < 0)
        return p->grown_ms ? p->grown_ms : -1;
    if (from <= p->journaled || owes_unread(p)) /* it was set back, or began behind */
        return p->commit.since_ms;
    return waiting_since(p, from);
}

static bool has_nobody(const struct watched_group *g)
{
    return g->members == MEMBERS_NONE || g->members == MEMBERS_NO_GROUP;
}

static bool has_had_nobody(const struct watched_group *g, int64_t since_ms, int64_t now_ms)
{
    return has_nobody(g) && now_ms - MAX(since_ms, g->members_ms) >= NOBODY_MS;
}

int64_t watched_group_deserted_ms(const struct watched_group *g)
{
    return g->is_of_trackers && has_nobody(g) ? g->members_ms : 0;
}

static enum group_state judge_trackers(const struct watched_group *g, int64_t since_ms,
                                       int64_t now_ms)
{
    if (has_had_nobody(g, since_ms, now_ms) ||
        now_ms - MAX(since_ms, g->moved_ms) >= TRACKERS_STUCK_MS)
        return GROUP_STUCK;
    return now_ms - since_ms >= TRACKERS_SILENT_MS ? GROUP_SILENT : GROUP_KEEPS_UP;
}

static struct group_judgement judge_partition(const struct watched_group *g, int32_t partition,
                                              bool excuses_one, int64_t now_ms)
{
    const struct watched_partition *p = &g->partitions[partition];
    int64_t commit_ms = p->commit.offset >= 0 ? p->commit.since_ms : p->first_seen_ms;
    struct group_judgement j = {.partition = partition, .since_ms = owes_since(p, excuses_one)};

    if (group_commit_is_beyond(&p->commit))
        return (struct group_judgement){GROUP_STUCK, TROUBLE_BEYOND_END, partition,
                                        p->commit.beyond_since_ms};
    /* A retrying order needs no commit for hours, but it does need a tracker. */
    if (p->has_deferred && has_had_nobody(g, commit_ms, now_ms))
        return (struct group_judgement){GROUP_STUCK, TROUBLE_NO_MEMBERS, partition, g->members_ms};
    if (j.since_ms >= 0 && g->is_of_trackers)
        j.state = judge_trackers(g, MAX(j.since_ms, commit_ms), now_ms);
    else if (j.since_ms >= 0)
        j.state = group_pace_judge(&g->pace, j.since_ms, commit_ms, now_ms);
    if (j.state == GROUP_KEEPS_UP && owes_unread(p) && group_pace_is_deserted(&g->pace) &&
        has_had_nobody(g, commit_ms, now_ms))
        j.state = GROUP_SILENT;
    if (j.state == GROUP_KEEPS_UP)
        return (struct group_judgement){0};
    if (g->is_of_trackers ? g->pace.members == 0 : group_pace_is_deserted(&g->pace))
        j.trouble = TROUBLE_NO_MEMBERS;
    else
        j.trouble = watched_group_has_commit(g) ? TROUBLE_STANDS_STILL : TROUBLE_NO_COMMIT;
    return j;
}

/* A group without members and without a commit is probably misspelled, or reads another topic. */
static struct group_judgement judge_absence(const struct watched_group *g, int64_t now_ms)
{
    struct group_judgement j = {0};

    for (int i = 0; i < g->partition_count; i++) {
        int64_t since_ms = waiting_since(&g->partitions[i], 0);

        if (since_ms >= 0 && has_had_nobody(g, MAX(since_ms, g->waits_ms), now_ms) &&
            (!j.since_ms || since_ms < j.since_ms))
            j = (struct group_judgement){
                GROUP_STUCK, g->members == MEMBERS_NO_GROUP ? TROUBLE_NO_GROUP : TROUBLE_NO_COMMIT,
                i, since_ms};
    }
    return j;
}

struct group_judgement watched_group_judge(const struct watched_group *g, int64_t now_ms)
{
    struct group_judgement worst = {0};
    bool excuses_one = may_commit_one_less(g);

    if (!watched_group_has_commit(g))
        worst = judge_absence(g, now_ms);
    for (int i = 0; i < g->partition_count; i++) {
        struct group_judgement j = judge_partition(g, i, excuses_one, now_ms);

        if (j.trouble == TROUBLE_BEYOND_END)
            return j;
        if (j.state > worst.state || (j.state == worst.state && j.since_ms < worst.since_ms))
            worst = j;
    }
    return worst;
}
