#include <stddef.h>
#include <stdint.h>

#include "base/rng.h"
#include "record/commits/commit_text.h"
#include "record/message.h"
#include "support/test.h"
#include "tracker/consume/lane.h"
#include "tracker/consume/position/placement.h"

/* One partition and two trackers with a journal each, which take turns. Between any two steps they
 * are killed, and Kafka's log, or the group's offset, is changed. At the end each record that Kafka
 * still holds must have a line, and no journal two for one record. */

#define STEPS   120
#define RECORDS 400
#define CLOCKS  1000 /* see offset_query.c */

struct tracker {
    struct checkpoint_entry journal;
    int64_t saved_commit; /* journal.committed in the .state file */
    int64_t highest;      /* the highest offset with a line since the last journal.replay */
    /* While it runs: as in struct lane. */
    struct placement placement;
    struct record_mark proven, last;
    int64_t stored; /* for the next commit, -1: nothing */
    struct record_mark stored_last;
    struct record_mark compacted, after_compacted;
    int64_t position; /* -1: it looks for its start */
    int64_t rewind_end;
    uint64_t run;
    int version; /* of the log, when that was compared last */
    enum doubt doubt;
    int64_t check_at; /* -1: nothing is to be checked */
};

struct scene {
    struct rng rng;
    struct record_mark log[RECORDS]; /* by offset; without a hash: there is none */
    int64_t low, high;
    int version;
    int64_t committed;
    struct commit_text text;
    int author; /* of the commit: a tracker, or -1 */
    int32_t generation;
    int64_t now_ms, record_ms;
    uint64_t last_hash;
    bool must_have_line[RECORDS]; /* by hash */
    bool had_line[RECORDS];       /* before the offset was reset */
    struct tracker trackers[2];
    int owner; /* the tracker that has the partition, or -1 */
    bool has_doubled;
};

static bool happens(struct scene *s, int percent)
{
    return rng_range(&s->rng, 0, 99) < percent;
}

/* ---- what happens to Kafka ---- */

static void drop(struct scene *s, int64_t offset)
{
    s->must_have_line[s->log[offset].hash] = false;
    s->log[offset] = (struct record_mark){.offset = -1, .timestamp_ms = -1};
}

static void produce(struct scene *s)
{
    if (s->last_hash + 1 == RECORDS)
        return;
    s->record_ms += CLOCKS * rng_range(&s->rng, 0, 3);
    s->log[s->high] = (struct record_mark){s->high, s->record_ms, ++s->last_hash};
    s->must_have_line[s->last_hash] = true;
    s->high++;
}

static void delete_records(struct scene *s)
{
    int64_t low = rng_range(&s->rng, s->low, s->high);

    for (; s->low < low; s->low++)
        drop(s, s->low);
}

static void compact(struct scene *s)
{
    for (int64_t i = s->low; i < s->high - 1; i++)
        if (happens(s, 30))
            drop(s, i);
}

/* Only once in a scene: only the tracker that has seen the first one can tell a second one. */
static void truncate_log(struct scene *s)
{
    int64_t high = rng_range(&s->rng, s->low, s->high);

    if (s->version > 0)
        return;
    s->version = high < s->high;
    while (s->high > high)
        drop(s, --s->high);
    s->record_ms += 5 * CLOCKS;
}

static void forget_commit(struct scene *s)
{
    s->committed = -1;
    s->author = -1;
}

static void recreate(struct scene *s)
{
    while (s->high > 0)
        drop(s, --s->high);
    s->low = 0;
    s->version++;
    s->record_ms += 5 * CLOCKS;
    forget_commit(s);
}

/* After seven days without a member. No tracker has seen a reset before. */
static void expire_commit(struct scene *s)
{
    if (s->owner >= 0)
        return;
    for (size_t i = 0; s->committed >= 0 && s->author < 0 && i < RECORDS; i++)
        s->must_have_line[i] &= !s->had_line[i];
    forget_commit(s);
}

/* If a tracker was killed before it had committed its last records, it may not tell a reset from a
 * commit of its own. */
static bool is_all_committed(const struct scene *s)
{
    return s->trackers[0].journal.next <= s->trackers[0].journal.committed &&
           s->trackers[1].journal.next <= s->trackers[1].journal.committed;
}

/* Kafka allows it only while the group has no member. */
static void reset_offset(struct scene *s)
{
    if (s->owner >= 0 || !is_all_committed(s))
        return;
    s->committed = rng_range(&s->rng, s->low, s->high);
    s->author = -1;
    for (int64_t i = s->low; i < s->high; i++) {
        bool *must = &s->must_have_line[s->log[i].hash];

        s->had_line[s->log[i].hash] = !*must;
        *must = i >= s->committed;
    }
}

/* ---- a tracker ---- */

static struct record_mark first_from(const struct scene *s, int64_t offset)
{
    for (int64_t i = offset > s->low ? offset : s->low; i < s->high; i++)
        if (s->log[i].hash)
            return s->log[i];
    return (struct record_mark){.offset = -1, .timestamp_ms = -1};
}

static struct assigned_partition ask(const struct scene *s, const struct tracker *t)
{
    struct assigned_partition a = {.generation = s->generation,
                                   .committed = s->committed,
                                   .low = s->low,
                                   .high = s->high,
                                   .readable_end = s->high,
                                   .doubt = t->doubt,
                                   .is_checked = t->check_at >= 0,
                                   .check_at = t->check_at,
                                   .first = first_from(s, 0),
                                   .at = first_from(s, t->check_at),
                                   .newer = -1,
                                   .added = -1,
                                   .initial = s->low};
    int64_t last_ms = placement_last(&t->placement, &t->journal).timestamp_ms;

    if (s->author >= 0) {
        a.author = &s->trackers[s->author] == t ? COMMIT_BY_US : COMMIT_BY_TRACKER;
        a.commit = s->text;
    }
    for (int64_t i = s->high - 1; i >= s->low && last_ms >= 0; i--) {
        if (s->log[i].hash && s->log[i].timestamp_ms >= last_ms - CLOCKS)
            a.newer = i;
        a.has_newer |= s->log[i].timestamp_ms > last_ms;
    }
    return a;
}

static void set_commit(struct scene *s, int64_t offset, uint64_t run, struct record_mark last)
{
    s->committed = offset;
    s->author = s->owner;
    s->text = (struct commit_text){.last = last, .offset = offset, .run = run};
}

static void commit(struct scene *s)
{
    struct tracker *t = s->owner >= 0 ? &s->trackers[s->owner] : NULL;

    if (!t || t->position < 0 || t->version != s->version)
        return;
    if (t->stored >= 0)
        set_commit(s, t->stored, t->run, t->stored_last);
    if (happens(s, 50) && t->stored > t->journal.committed)
        t->journal.committed = t->stored;
    t->stored = -1;
    if (happens(s, 50))
        t->saved_commit = t->journal.committed;
}

static void look_for_start(struct tracker *t, struct placement p)
{
    t->placement = p;
    t->position = t->check_at = -1;
}

static void write_start_line(struct tracker *t, const struct start *start, bool is_other_log)
{
    struct checkpoint_entry *j = &t->journal;
    bool is_gap =
        start->kind == START_GAP || start->kind == START_SKIPPED || start->kind == START_SET_BACK;

    if (start->kind == START_NORMAL)
        return;
    if (!is_gap)
        t->highest = -1;
    j->next = start->offset;
    j->timestamp_ms = -1;
    j->hash = 0;
    j->run = t->run;
    if (start->kind != START_GAP)
        t->saved_commit = j->committed = is_other_log ? -1 : start->offset;
}

/* As start_lane in rebalance.c. */
static void begin_at(struct scene *s, struct tracker *t, const struct assigned_partition *a)
{
    const struct start start = t->placement.start;
    struct checkpoint_entry *j = &t->journal;
    bool is_other_log = start.kind == START_RECREATED || start.kind == START_CUT;
    bool continues = start.kind == START_NORMAL && start.offset == j->next;

    if (a->committed > j->committed && start.kind != START_SKIPPED && start.kind != START_SET_BACK)
        j->committed = a->committed;
    j->generation = a->generation;
    t->saved_commit = j->committed;
    t->run = t->placement.run;
    t->last = continues ? placement_last(&(struct placement){0}, j)
                        : (struct record_mark){.offset = -1, .timestamp_ms = -1};
    t->proven = start.kind == START_NORMAL && t->placement.has_last
                    ? t->placement.last
                    : (struct record_mark){.offset = -1, .timestamp_ms = -1};
    write_start_line(t, &start, is_other_log);
    t->rewind_end = start.kind == START_REWIND ? start.to : is_other_log ? -1 : j->rewind_end;
    t->position = start.offset;
    t->version = s->version - 1;
    t->doubt = DOUBT_NONE;
    t->stored = -1;
    t->stored_last = t->last;
    if ((start.kind == START_NORMAL && start.offset > a->committed) ||
        a->author == COMMIT_BY_OTHERS)
        t->stored = start.offset;
}

static void place(struct scene *s, struct tracker *t)
{
    const struct assigned_partition a = ask(s, t);
    const struct placement_facts facts = {
        .kafka = &a, .journal = t->journal, .new_run = rng_next(&s->rng), .now_ms = s->now_ms};

    switch (placement_next(&t->placement, &facts)) {
    case PLACEMENT_START:
        begin_at(s, t, &a);
        break;
    case PLACEMENT_REPLACE_COMMIT:
        set_commit(s, t->placement.start.offset, t->placement.run,
                   (struct record_mark){.offset = -1, .timestamp_ms = -1});
        [[fallthrough]];
    case PLACEMENT_ASK:
        t->check_at = placement_last(&t->placement, &t->journal).offset;
        t->check_at = t->check_at < 0 ? 0 : t->check_at;
        break;
    case PLACEMENT_WAIT:
        break;
    }
}

static bool is_compacted(struct tracker *t, struct record_mark taken, struct record_mark after)
{
    bool is_known = record_mark_is_same(&t->compacted, &taken) &&
                    record_mark_is_same(&t->after_compacted, &after);

    t->compacted = taken;
    t->after_compacted = after;
    return is_known;
}

/* As same_log.c. Returns false if the partition has to start again. */
static bool is_same_log(struct scene *s, struct tracker *t)
{
    struct record_mark *const marks[] = {&t->proven, &t->last};

    for (size_t i = 0; i < 2; i++) {
        struct record_mark found = first_from(s, marks[i]->offset);

        if (!record_mark_is_known(marks[i]) || marks[i]->offset < s->low ||
            marks[i]->offset >= s->high || record_mark_is_same(marks[i], &found) ||
            (found.offset != marks[i]->offset && is_compacted(t, *marks[i], found)))
            continue;
        t->doubt = DOUBT_REPLACED;
        look_for_start(t, (struct placement){.has_last = true, .last = *marks[i]});
        return false;
    }
    if (!record_mark_is_known(&t->last) && t->position > s->low && s->log[t->position - 1].hash)
        t->last = s->log[t->position - 1];
    t->proven = t->last;
    t->version = s->version;
    return true;
}

static void read_record(struct scene *s, struct tracker *t)
{
    struct record_mark found;

    if (t->position < s->low || t->position > s->high) {
        t->doubt = DOUBT_REFUSED;
        look_for_start(t, (struct placement){0});
        return;
    }
    found = first_from(s, t->position);
    if (found.offset < 0)
        return;
    s->has_doubled |= found.offset <= t->highest;
    s->must_have_line[found.hash] = false;
    t->highest = found.offset;
    t->last = found;
    t->stored_last = found;
    t->stored = t->position = found.offset + 1;
    t->journal.next = t->position;
    t->journal.timestamp_ms = found.timestamp_ms;
    t->journal.hash = found.hash;
    t->journal.run = t->run;
    t->journal.rewind_end = t->position < t->rewind_end ? t->rewind_end : -1;
}

static void turn(struct scene *s)
{
    struct tracker *t = s->owner >= 0 ? &s->trackers[s->owner] : NULL;

    s->now_ms += 5000;
    if (t && t->position < 0)
        place(s, t);
    else if (t && (t->version == s->version || is_same_log(s, t)))
        read_record(s, t);
}

static void join(struct scene *s)
{
    if (s->owner >= 0)
        return;
    s->owner = (int)rng_range(&s->rng, 0, 1);
    s->generation++;
    s->trackers[s->owner].doubt = DOUBT_NONE;
    look_for_start(&s->trackers[s->owner], (struct placement){0});
}

/* The .state file is up to a second old then. */
static void kill_tracker(struct scene *s)
{
    if (s->owner < 0)
        return;
    s->trackers[s->owner].journal.hash = 0;
    s->trackers[s->owner].journal.committed = s->trackers[s->owner].saved_commit;
    s->owner = -1;
}

static void stop(struct scene *s)
{
    if (s->owner >= 0 && s->trackers[s->owner].version == s->version)
        commit(s);
    if (s->owner >= 0)
        s->trackers[s->owner].saved_commit = s->trackers[s->owner].journal.committed;
    s->owner = -1;
}

/* ---- the scenes ---- */

typedef void step(struct scene *s);

#define ACCIDENTS 6

static step *const accidents[ACCIDENTS] = {delete_records, compact,       truncate_log,
                                           recreate,       expire_commit, reset_offset};

static void begin_scene(struct scene *s, uint64_t seed)
{
    *s = (struct scene){.committed = -1, .author = -1, .owner = -1, .record_ms = 1000000};
    rng_seed(&s->rng, seed);
    for (int i = 0; i < 2; i++)
        s->trackers[i] = (struct tracker){.highest = -1,
                                          .saved_commit = -1,
                                          .journal = {.next = -1,
                                                      .committed = -1,
                                                      .rewind_end = -1,
                                                      .timestamp_ms = -1,
                                                      .has_marks = true}};
}

static int count_lost(const struct scene *s)
{
    int lost = 0;

    for (size_t i = 1; i < RECORDS; i++)
        lost += s->must_have_line[i];
    return lost;
}

/* `mask` has a bit for each accident that may happen. Returns how many records are lost. */
static int run_scene(uint64_t seed, unsigned mask)
{
    static step *const usual[] = {produce, produce, produce, produce, turn,   turn,
                                  turn,    turn,    turn,    turn,    turn,   turn,
                                  join,    join,    stop,    commit,  commit, kill_tracker};
    struct scene s;

    begin_scene(&s, seed);
    for (int i = 0; i < STEPS; i++) {
        int64_t k = rng_range(&s.rng, 0, ACCIDENTS - 1);

        if (mask >> k & 1 && happens(&s, 8))
            accidents[k](&s);
        else
            usual[rng_range(&s.rng, 0, 17)](&s);
    }
    for (int i = 0; i < 3 * RECORDS && count_lost(&s) > 0; i++) {
        join(&s);
        turn(&s);
    }
    assert_false(s.has_doubled);
    return count_lost(&s);
}

TEST(whatever_happens_to_the_partition_no_record_is_lost_or_journaled_twice)
{
    for (int k = -1; k < ACCIDENTS; k++)
        for (uint64_t seed = 1; seed <= 2000; seed++)
            if (run_scene(seed, k < 0 ? 0 : 1U << k) > 0)
                fail_msg("accident %d, seed %d: a record is lost", k, (int)seed);
}

/* Then one accident may hide another: the log is replaced again before the tracker whose journal
 * could tell has read it, or right after a reset. */
TEST(several_accidents_within_moments_lose_records_in_one_scene_of_a_hundred_at_most)
{
    int scenes = 0;
    int lost = 0;

    for (unsigned mask = 0; mask < 1U << ACCIDENTS; mask++)
        for (uint64_t seed = 1; seed <= 100; seed++, scenes++)
            lost += run_scene(seed, mask) > 0;
    assert_in_range(lost, 0, scenes / 100);
}
