#include <stddef.h>
#include <stdint.h>

#include "record/commits/commit_text.h"
#include "support/test.h"
#include "tracker/consume/position/placement.h"

/* The rows leave out what is 0 or false. */
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

#define NOTHING (-1)
#define T       1000 /* timestamp of the last journaled record */
#define HASH    7    /* and its hash */

static void assert_start(const char *name, const struct start *got, const struct start *wanted)
{
    if (got->kind != wanted->kind || got->offset != wanted->offset || got->from != wanted->from ||
        got->to != wanted->to)
        fail_msg("%s: kind %d, offset %d, from %d to %d", name, got->kind, (int)got->offset,
                 (int)got->from, (int)got->to);
}

/* The numbers are those of the cases in placement.c. */

/* ---- 1 to 12: which log is it, and the start in a new one ---- */

/* One answer of the broker, `after_ms` after the first. */
struct answer {
    int64_t after_ms;
    int64_t low, high;
    struct record_mark first; /* the first readable record */
    struct record_mark at;    /* the first record at or after offset 499 */
    int64_t newer;            /* the first record newer than the last journaled one; 0: not known */
    bool has_newer;           /* one after `first` is newer than the last journaled one */
};

/* What journal and group say, and whether the broker refused our offset. */
struct known {
    int64_t journal_next, acked_commit, committed;
    bool was_beyond;
    bool is_drain;
    int64_t timestamp_ms;
    bool was_changed;
};

struct scene {
    const char *name;
    struct known known;
    struct answer answers[4];
    enum placement_step step; /* after the last answer; each one before gives PLACEMENT_ASK */
    struct start start;       /* kind, offset, from, to */
};

#define NONE   \
    {          \
        -1, -1 \
    }
#define OLD   \
    {         \
        0, 10 \
    }
#define NEW        \
    {              \
        0, T + 500 \
    }
#define KNOWN                          \
    {                                  \
        500, 500, 500, false, false, T \
    }
#define CHANGED                              \
    {                                        \
        500, 500, 500, false, false, T, true \
    }
#define BEYOND                        \
    {                                 \
        500, 500, 500, true, false, T \
    }
#define LATE  (PLACEMENT_CONFIRM_MS + 1)
#define LATER (2 * PLACEMENT_CONFIRM_MS + 2)
#define CONTINUES               \
    PLACEMENT_START,            \
    {                           \
        START_NORMAL, 500, 0, 0 \
    }

/* clang-format off */
static const struct scene scenes[] = {
    /* 1: nothing is doubtful. 2 has a test of its own */
    {"a transaction is open: only the readable end is lower", KNOWN,
     {{0, 0, 500, OLD, NONE}}, CONTINUES},
    {"the topic was missing for a moment; another tracker has journaled the partition",
     {NOTHING, NOTHING, 500, true, false, NOTHING}, {{0, 0, 900, NONE, NONE}}, CONTINUES},

    /* 3: the log is too short, and shows that it is a new one */
    {"a truncated log that grows again", KNOWN,
     {{0, 0, 300, OLD, NONE}, {100, 0, 310, OLD, NONE}, {LATE + 100, 0, 320, OLD, NONE}},
     PLACEMENT_REPLACE_COMMIT, {START_CUT, 300, 300, 500}},
    {"a truncated log that got new records before anybody looked, and none since", KNOWN,
     {{0, 0, 300, OLD, NONE, 250, true}, {LATE, 0, 300, OLD, NONE, 250, true}},
     PLACEMENT_REPLACE_COMMIT, {START_CUT, 250, 250, 500}},
    {"whoever drains a truncated log has an end", {500, 500, 500, false, true, T},
     {{0, 0, 300, OLD, NONE}, {LATE, 0, 300, OLD, NONE}},
     PLACEMENT_REPLACE_COMMIT, {START_CUT, 300, 300, 500}},
    {"one that stays idle, but the group's old commit is replaced already",
     {500, 500, 300, false, false, T}, {{0, 0, 301, OLD, NONE}, {LATE, 0, 301, OLD, NONE}},
     PLACEMENT_START, {START_CUT, 300, 300, 500}},
    {"a recreated topic, confirmed", KNOWN,
     {{0, 0, 40, NEW, NONE}, {LATE - 100, 0, 40, NEW, NONE}, {LATE, 0, 45, NEW, NONE}},
     PLACEMENT_REPLACE_COMMIT, {START_RECREATED, 0, 0, 500}},
    {"nobody knows when the last record was made: what remains of the old log is read again",
     {500, 500, 500, false, false, NOTHING}, {{0, 0, 300, OLD, NONE}, {LATE, 0, 300, OLD, NONE}},
     PLACEMENT_REPLACE_COMMIT, {START_RECREATED, 0, 0, 500}},
    {"likewise without a commit", {500, 500, NOTHING, false, false, NOTHING},
     {{0, 30, 40, NEW, NONE}, {LATE, 30, 40, NEW, NONE}},
     PLACEMENT_START, {START_RECREATED, 30, 30, 500}},

    /* 4: the log is too short, and nothing more is known */
    {"a stale leader for longer than its session: nothing new can be read there", KNOWN,
     {{0, 0, 300, OLD, NONE}, {LATE, 0, 300, OLD, NONE}, {LATER, 0, 300, OLD, NONE}},
     PLACEMENT_ASK, {0}},
    {"a recreated topic that is still empty has nothing to be read", KNOWN,
     {{0, 0, 0, NONE, NONE}, {LATE, 0, 0, NONE, NONE}}, PLACEMENT_ASK, {0}},

    /* 5: the last journaled record is there */
    {"a stale leader is asked for a while, then the true one", KNOWN,
     {{0, 0, 300, OLD, NONE}, {5000, 0, 300, OLD, NONE}, {9000, 0, 900, OLD, {499, T}}}, CONTINUES},
    {"one that catches up is no truncated log that grows", KNOWN,
     {{0, 0, 300, OLD, NONE}, {LATE, 0, 400, OLD, NONE}, {LATE + 9000, 0, 500, OLD, {499, T}}},
     CONTINUES},
    {"out of range at a stale leader, then the true one", BEYOND,
     {{0, 0, 900, OLD, {499, T}}}, CONTINUES},
    {"the log may have changed, and has not", CHANGED,
     {{0, 0, 900, OLD, {499, T, HASH}}}, CONTINUES},
    {"the group has lost its commits", {500, 500, NOTHING, false, false, T},
     {{0, 0, 900, OLD, {499, T}}}, CONTINUES},

    /* 6: other records are there, with the starts 10 to 12 */
    {"a truncated log that has grown beyond the journal", KNOWN,
     {{0, 0, 300, OLD, NONE}, {100, 0, 700, OLD, {499, T + 90}}},
     PLACEMENT_REPLACE_COMMIT, {START_CUT, 300, 300, 500}},
    {"a disk was restored, and the log has grown beyond the journal before anybody looked", CHANGED,
     {{0, 0, 3500, OLD, {499, T + 90, 8}, 300}},
     PLACEMENT_REPLACE_COMMIT, {START_CUT, 300, 300, 500}},
    {"a recreated topic whose records all have the timestamp of the old ones", CHANGED,
     {{0, 0, 900, {0, T}, {499, T, 8}}}, PLACEMENT_REPLACE_COMMIT, {START_RECREATED, 0, 0, 500}},
    {"likewise with older timestamps: Kafka deletes the commits of a topic with it",
     {500, 500, NOTHING, false, false, T, true}, {{0, 0, 900, OLD, {499, T - 5, 8}, 700}},
     PLACEMENT_START, {START_RECREATED, 0, 0, 500}},
    {"a recreated topic that has outgrown the journal", BEYOND,
     {{0, 0, 900, NEW, {499, T + 700}}}, PLACEMENT_REPLACE_COMMIT, {START_RECREATED, 0, 0, 500}},
    {"somebody has reset the group's offset in it", {500, 500, 40, true, false, T},
     {{0, 0, 900, NEW, {499, T + 700}}}, PLACEMENT_START, {START_RECREATED, 40, 40, 500}},
    {"its low watermark is higher than that", {500, 500, 40, true, false, T},
     {{0, 60, 900, {60, T + 1}, {499, T + 700}}}, PLACEMENT_START, {START_RECREATED, 60, 60, 500}},
    {"a commit that was never acknowledged is for the old topic", {500, 300, 310, true, false, T},
     {{0, 0, 900, NEW, {499, T + 700}}}, PLACEMENT_REPLACE_COMMIT, {START_RECREATED, 0, 0, 500}},
    {"a new topic whose first records come while it is searched", KNOWN,
     {{0, 0, 0, NONE, NONE}, {LATE, 0, 0, NONE, NONE}, {LATER, 0, 558, NONE, {0, T + 500}},
      {LATER + 500, 0, 558, NEW, {499, T + 500}}},
     PLACEMENT_REPLACE_COMMIT, {START_RECREATED, 0, 0, 500}},
    {"the cluster was set up again under its id", {500, 500, NOTHING, false, false, T},
     {{0, 0, 900, NEW, {499, T + 700}}}, PLACEMENT_START, {START_RECREATED, 0, 0, 500}},

    /* 7 and 8: it is not certain yet, and then the timestamp is not known */
    {"out of range, and nobody knows when the last record was made",
     {500, 500, NOTHING, true, false, NOTHING},
     {{0, 0, 900, OLD, {499, T}}, {LATE, 0, 900, OLD, {499, T}}},
     PLACEMENT_START, {START_RECREATED, 0, 0, 500}},

    /* 9: compaction or retention has removed the last journaled record */
    {"out of range, and the last record was compacted", BEYOND,
     {{0, 0, 900, OLD, {505, T + 50}}, {LATE, 0, 900, OLD, {505, T + 50}}}, CONTINUES},
    {"the log may have changed, and the last record was compacted", CHANGED,
     {{0, 0, 900, OLD, {505, T + 50}}}, CONTINUES},
    {"likewise, with timestamps out of order", CHANGED,
     {{0, 0, 900, NEW, {505, T + 50}}}, CONTINUES},
    {"a recreated topic, after retention had deleted all records; the commit is gone",
     {500, 500, NOTHING, false, false, NOTHING}, {{0, 0, 900, NEW, {499, T + 700}}},
     PLACEMENT_START, {START_RECREATED, 0, 0, 500}},
    {"compaction has removed all records up to it", CHANGED,
     {{0, 0, 900, {505, T + 50}, {505, T + 50}}}, CONTINUES},
    {"retention has deleted it, another tracker went on, and a stale leader answers",
     {500, 500, 1000, false, false, T},
     {{0, 600, 950, NEW, NONE}, {500, 600, 1100, NEW, NONE}, {LATE, 600, 1100, NEW, NONE}},
     PLACEMENT_START, {START_NORMAL, 1000, 0, 0}},
};
/* clang-format on */

static struct placement_facts facts_of(const struct known *k, const struct answer *a,
                                       struct assigned_partition *kafka)
{
    *kafka = (struct assigned_partition){.committed = k->committed,
                                         .doubt = k->was_beyond    ? DOUBT_REFUSED
                                                  : k->was_changed ? DOUBT_REPLACED
                                                                   : DOUBT_NONE,
                                         .newer = a->newer ? a->newer : NOTHING,
                                         .has_newer = a->has_newer || a->first.timestamp_ms > T,
                                         .is_checked = true,
                                         .first = a->first,
                                         .at = a->at,
                                         .low = a->low,
                                         .readable_end = a->high,
                                         .high = a->high};
    return (struct placement_facts){.kafka = kafka,
                                    .journal = {.next = k->journal_next,
                                                .committed = k->acked_commit,
                                                .rewind_end = NOTHING,
                                                .timestamp_ms = k->timestamp_ms,
                                                .hash = k->timestamp_ms < 0 ? 0 : HASH},
                                    .now_ms = 7000 + a->after_ms,
                                    .is_drain = k->is_drain};
}

TEST(a_doubt_ends_by_evidence_and_not_by_one_answer)
{
    for (size_t i = 0; i < sizeof(scenes) / sizeof(scenes[0]); i++) {
        const struct scene *s = &scenes[i];
        enum placement_step step = PLACEMENT_ASK;
        struct placement p = {0};

        for (size_t k = 0; k < 4 && (k == 0 || s->answers[k].after_ms); k++) {
            struct assigned_partition kafka;
            const struct placement_facts facts = facts_of(&s->known, &s->answers[k], &kafka);

            if (step != PLACEMENT_ASK)
                fail_msg("%s: decided too early", s->name);
            step = placement_next(&p, &facts);
        }
        if (step != s->step)
            fail_msg("%s: step %d", s->name, step);
        assert_start(s->name, &p.start, &s->start);
    }
}

TEST(nothing_is_decided_before_the_first_check)
{
    const struct known known = KNOWN;
    const struct answer answer = {LATER, 0, 40, NEW, NONE};
    struct assigned_partition kafka;
    const struct placement_facts facts = facts_of(&known, &answer, &kafka);
    struct placement p = {0};

    kafka.is_checked = false;
    assert_int_equal(placement_next(&p, &facts), PLACEMENT_ASK);
    assert_false(p.is_doubtful);
}

/* A broker comes back with an earlier disk, and the producers fill it during the check. */
TEST(a_log_that_grows_during_its_check_is_searched_again_for_where_it_was_cut)
{
    const struct known known = CHANGED;
    const struct answer answer = {0, 0, 900, OLD, {499, T + 500, HASH + 1}};
    struct assigned_partition kafka;
    const struct placement_facts facts = facts_of(&known, &answer, &kafka);
    struct placement p = {0};

    kafka.readable_end = 300;
    assert_int_equal(placement_next(&p, &facts), PLACEMENT_ASK);
    kafka.readable_end = 900;
    kafka.newer = 300;
    assert_int_equal(placement_next(&p, &facts), PLACEMENT_REPLACE_COMMIT);
    assert_start("cut", &p.start, &(struct start){START_CUT, 300, 300, 500});
}

/* After a kill -9 a tracker knows no hash of the record before its commit. */
TEST(the_record_before_another_trackers_commit_is_compared_also_without_its_hash)
{
    const struct known known = {500, 500, 600, false, false, T, true};
    const struct answer answer = {0, 0, 900, NEW, {599, T + 700}};
    struct assigned_partition kafka;
    const struct placement_facts facts = facts_of(&known, &answer, &kafka);
    struct placement p = {0};

    kafka.author = COMMIT_BY_TRACKER;
    kafka.commit.last = (struct record_mark){599, T + 100, 0};
    placement_next(&p, &facts);
    assert_int_equal(p.start.kind, START_RECREATED);
}

TEST(what_is_ordinary_is_not_checked)
{
    static const struct {
        struct known known;
        int64_t low;
    } ordinary[] = {
        {{NOTHING, NOTHING, NOTHING, false, false, T}, 0},
        {{50, 30, 40, false, false, T}, 0},
        {{100, 100, 100, false, false, T}, 0},
        {{50, 50, 50, true, false, T}, 60}, /* retention was faster */
        {{50, NOTHING, NOTHING, false, false, T}, 0},
        {{NOTHING, NOTHING, 70, false, false, T}, 0},
        {{60, 60, 60, true, false, T}, 60}, /* no journaled offset can be there */
    };

    for (size_t i = 0; i < sizeof(ordinary) / sizeof(ordinary[0]); i++) {
        const struct answer answer = {0, ordinary[i].low, 100, NONE, NONE};
        struct assigned_partition kafka;
        const struct placement_facts facts = facts_of(&ordinary[i].known, &answer, &kafka);
        struct placement p = {0};

        kafka.is_checked = false;
        assert_int_equal(placement_next(&p, &facts), PLACEMENT_START);
        assert_false(p.is_doubtful);
    }
}

/* The group's old commit is replaced first. Meanwhile the log may be truncated again. */
TEST(a_decision_waits_for_the_commit_and_falls_with_the_log)
{
    const struct answer answers[] = {{0, 0, 900, NEW, {499, T + 700}},
                                     {1000, 0, 900, NEW, {499, T + 700}}};
    struct known known = BEYOND;
    struct assigned_partition kafka;
    struct placement_facts facts = facts_of(&known, &answers[0], &kafka);
    struct placement p = {0};

    assert_int_equal(placement_next(&p, &facts), PLACEMENT_REPLACE_COMMIT);
    assert_int_equal(placement_next(&p, &facts), PLACEMENT_REPLACE_COMMIT);
    known.committed = 0;
    facts = facts_of(&known, &answers[1], &kafka);
    assert_int_equal(placement_next(&p, &facts), PLACEMENT_START);
    p.start.offset = 901;
    assert_int_equal(placement_next(&p, &facts), PLACEMENT_START);
    assert_int_equal(p.start.offset, 0);
}

TEST(a_partition_without_a_leader_waits)
{
    struct assigned_partition kafka = {.low = NOTHING, .high = NOTHING, .committed = NOTHING};
    const struct placement_facts facts = {.kafka = &kafka, .journal = {.next = 5}};
    struct placement p = {0};

    assert_int_equal(placement_next(&p, &facts), PLACEMENT_WAIT);
}

/* ---- 13 to 18: the start in the log that was journaled ---- */

/* What journal, group and broker say about a partition. */
struct offsets {
    int64_t journal_next, acked_commit, committed, low, high;
};

/* Kafka holds the last journaled record, so nothing is doubtful. */
static struct placement_facts same_log(const struct offsets *o, struct assigned_partition *kafka)
{
    *kafka = (struct assigned_partition){.committed = o->committed,
                                         .low = o->low,
                                         .high = o->high,
                                         .newer = NOTHING,
                                         .initial = NOTHING,
                                         .is_checked = true,
                                         .first = {o->low, T - 10},
                                         .at = {o->journal_next - 1, T}};
    return (struct placement_facts){.kafka = kafka,
                                    .journal = {.next = o->journal_next,
                                                .committed = o->acked_commit,
                                                .rewind_end = NOTHING,
                                                .timestamp_ms = T}};
}

TEST(a_start_follows_from_journal_group_and_broker)
{
    /* clang-format off */
    static const struct {
        const char *name;
        struct offsets offsets;
        struct start start; /* kind, offset, from, to */
        int64_t rewind_end, other_next; /* where the lines of another group or cluster end */
    } cases[] = {
        /* 13 */
        {"someone rewound the group", {50, 50, 20, 0, 100}, {START_REWIND, 20, 20, 50}},
        {"to offsets that are partly deleted", {50, 50, 0, 10, 100}, {START_REWIND, 10, 10, 50}},
        {"after a crash, a rewind that began after deleted offsets does not begin again",
         {150, 100, 0, 100, 200}, {START_NORMAL, 150, 0, 0}},
        {"a lower commit that was never acknowledged to us is no rewind",
         {50, 20, 20, 0, 100}, {START_NORMAL, 50, 0, 0}},
        {"likewise without any", {50, NOTHING, 20, 0, 100}, {START_NORMAL, 50, 0, 0}},
        {"rewound to offsets that this journal has no lines for",
         {40, 60, 50, 0, 100}, {START_NORMAL, 50, 0, 0}},

        /* 15 */
        {"retention deleted unread records", {50, 50, 50, 60, 100}, {START_GAP, 60, 50, 60}},
        {"likewise with a new journal", {NOTHING, NOTHING, 10, 60, 100}, {START_GAP, 60, 10, 60}},
        {"rewound to deleted offsets: there is nothing to reprocess",
         {50, 50, 20, 60, 100}, {START_GAP, 60, 50, 60}},
        {"likewise, and everything is journaled", {60, 50, 20, 60, 100}, {START_NORMAL, 60, 0, 0}},

        /* 16 */
        {"another group, and ours has no commit",
         {NOTHING, NOTHING, NOTHING, 5, 100}, {START_OTHER_GROUP, 5, 5, 27}, 27},
        {"another group has come further",
         {NOTHING, NOTHING, 20, 5, 100}, {START_OTHER_GROUP, 20, 20, 27}, 27},
        {"ours has come further", {NOTHING, NOTHING, 30, 5, 100}, {START_NORMAL, 30, 0, 0}, 27},

        /* 17 */
        {"another cluster, and the group has no commit in this one",
         {NOTHING, NOTHING, NOTHING, 5, 100}, {START_OTHER_CLUSTER, 5, 5, 27}, NOTHING, 27},
        {"the group has one",
         {NOTHING, NOTHING, 30, 5, 100}, {START_OTHER_CLUSTER, 30, 30, 27}, NOTHING, 27},

        /* 18 */
        {"nothing is known", {NOTHING, NOTHING, NOTHING, 5, 100}, {START_NORMAL, 5, 0, 0}},
        {"the journal is ahead: a crash before the commit",
         {50, 30, 40, 0, 100}, {START_NORMAL, 50, 0, 0}},
        {"the group is ahead: other members read that part",
         {50, 50, 80, 0, 100}, {START_NORMAL, 80, 0, 0}},
        {"the committed offset expired", {50, 50, NOTHING, 0, 100}, {START_NORMAL, 50, 0, 0}},
        {"a new journal for an old group",
         {NOTHING, NOTHING, 70, 0, 100}, {START_NORMAL, 70, 0, 0}},
        {"everything is journaled", {100, 100, 100, 0, 100}, {START_NORMAL, 100, 0, 0}},
        {"an empty partition with a history", {100, 100, 100, 100, 100}, {START_NORMAL, 100, 0, 0}},
    };
    /* clang-format on */

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct assigned_partition kafka;
        struct placement_facts facts = same_log(&cases[i].offsets, &kafka);
        struct placement p = {0};

        kafka.initial = kafka.low;
        facts.journal.rewind_end = cases[i].rewind_end ? cases[i].rewind_end : NOTHING;
        facts.journal.other_next = cases[i].other_next;
        if (placement_next(&p, &facts) != PLACEMENT_START)
            fail_msg("%s: no start", cases[i].name);
        assert_start(cases[i].name, &p.start, &cases[i].start);
    }
}

TEST(without_a_known_offset_and_a_default_there_is_no_start)
{
    const struct offsets offsets = {NOTHING, NOTHING, NOTHING, 0, 100};
    struct assigned_partition kafka;
    const struct placement_facts facts = same_log(&offsets, &kafka);
    struct placement p = {0};

    assert_int_equal(placement_next(&p, &facts), PLACEMENT_START);
    assert_int_equal(p.start.offset, NOTHING);
}

/* The .state file was lost, or the last second before a kill -9 was not committed. */
TEST(a_reset_is_known_by_who_committed_it)
{
    static const struct {
        struct offsets offsets;
        bool was_reset, has_marks;
        struct start start;
        int32_t later; /* generations since the tracker had the partition */
        bool is_lost;  /* the .state file */
    } cases[] = {
        {{50, NOTHING, 20, 0, 100}, true, true, {START_REWIND, 20, 20, 50}},
        {{50, 10, 20, 0, 100}, true, true, {START_REWIND, 20, 20, 50}},
        {{50, 10, 20, 0, 100}, true, true, {START_REWIND, 20, 20, 50}, 2},
        /* another member was there, perhaps an old tracker that writes no text */
        {{50, 10, 20, 0, 100}, true, true, {START_NORMAL, 50, 0, 0}, 3},
        {{50, 10, 5, 0, 100}, true, true, {START_REWIND, 5, 5, 50}, 3},
        {{50, NOTHING, 20, 0, 100}, true, true, {START_REWIND, 20, 20, 50}, 3, true},
        {{50, 10, 20, 0, 100}, false, true, {START_NORMAL, 50, 0, 0}},
        /* it was obeyed already */
        {{50, 20, 20, 0, 100}, true, true, {START_NORMAL, 50, 0, 0}},
        {{50, 30, 20, 30, 100}, true, true, {START_NORMAL, 50, 0, 0}},
        /* an earlier version may have committed it */
        {{50, 10, 20, 0, 100}, true, false, {START_NORMAL, 50, 0, 0}},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct assigned_partition kafka;
        struct placement_facts facts = same_log(&cases[i].offsets, &kafka);
        struct placement p = {0};

        kafka.author = cases[i].was_reset ? COMMIT_BY_OTHERS : COMMIT_BY_TRACKER;
        facts.journal.has_marks = cases[i].has_marks;
        facts.journal.generation = cases[i].is_lost ? 0 : 7;
        kafka.generation = 7 + cases[i].later;
        assert_int_equal(placement_next(&p, &facts), PLACEMENT_START);
        assert_start("a reset", &p.start, &cases[i].start);
    }
}

/* Another program has read the topic with our group, or the journal was set back. */
TEST(what_a_commit_skips_is_told_unless_another_tracker_did_it)
{
    static const struct {
        const char *name;
        struct offsets offsets;
        enum commit_author author;
        int64_t last; /* the record before the commit, by its text */
        struct start start;
        uint64_t run;
        bool is_old, has_siblings;
    } cases[] = {
        {"a guest", {50, 50, 80, 0, 100}, COMMIT_BY_OTHERS, 0, {START_SKIPPED, 80, 50, 80}},
        {"before the first line",
         {NOTHING, 0, 80, 0, 100},
         COMMIT_BY_OTHERS,
         0,
         {START_SKIPPED, 80, 0, 80}},
        {"in a partition that was added",
         {NOTHING, NOTHING, 80, 10, 100},
         COMMIT_BY_OTHERS,
         0,
         {START_SKIPPED, 80, 10, 80},
         0,
         false,
         true},
        {"a reset to the beginning, where another tracker was",
         {NOTHING, NOTHING, 10, 10, 100},
         COMMIT_BY_OTHERS,
         0,
         {START_NORMAL, 10, 0, 0},
         0,
         false,
         true},
        {"and retention deleted some",
         {50, 50, 80, 90, 100},
         COMMIT_BY_OTHERS,
         0,
         {START_SKIPPED, 90, 50, 90}},
        {"a new journal for an old group",
         {NOTHING, NOTHING, 80, 0, 100},
         COMMIT_BY_OTHERS,
         0,
         {START_NORMAL, 80, 0, 0}},
        {"after an upgrade",
         {50, 50, 80, 0, 100},
         COMMIT_BY_OTHERS,
         0,
         {START_NORMAL, 80, 0, 0},
         0,
         true},
        {"a while after it",
         {50, 50, 80, 0, 100},
         COMMIT_BY_OTHERS,
         0,
         {START_SKIPPED, 80, 50, 80},
         9,
         true},
        {"another tracker", {50, 50, 80, 0, 100}, COMMIT_BY_TRACKER, 79, {START_NORMAL, 80, 0, 0}},
        {"f785677a", {50, 50, 80, 0, 100}, COMMIT_BY_OLD_TRACKER, 79, {START_NORMAL, 80, 0, 0}},
        {"an earlier copy", {50, 50, 80, 0, 100}, COMMIT_BY_US, 79, {START_SET_BACK, 80, 50, 80}},
        {"our first commit, then a crash",
         {NOTHING, NOTHING, 80, 0, 100},
         COMMIT_BY_US,
         -1,
         {START_NORMAL, 80, 0, 0}},
        {"offsets without a record",
         {50, 50, 80, 0, 100},
         COMMIT_BY_US,
         49,
         {START_NORMAL, 80, 0, 0}},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct assigned_partition kafka;
        struct placement_facts facts = same_log(&cases[i].offsets, &kafka);
        struct placement p = {0};

        kafka.author = cases[i].author;
        if (kafka.author != COMMIT_BY_OTHERS)
            kafka.commit.last = (struct record_mark){cases[i].last, T, 0};
        facts.journal.has_marks = !cases[i].is_old;
        facts.journal.run = cases[i].run;
        facts.journal.has_siblings = cases[i].has_siblings;
        if (placement_next(&p, &facts) != PLACEMENT_START)
            fail_msg("%s: no start", cases[i].name);
        assert_start(cases[i].name, &p.start, &cases[i].start);
    }
}
