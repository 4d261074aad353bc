/* Where a partition with deferred records starts, and which of them are open then. Each case runs
 * placement.c and inheritance.c together, as a start does. */

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "support/test.h"
#include "tracker/consume/position/inheritance.h"

/* The rows leave out what is 0 or false. */
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

#define RUN     1
#define OTHER   3
#define NEW     5
#define FOREIGN 0 /* as the run of a commit: another program has made it */
#define NONE    (-1)

struct side {
    int64_t next;
    uint64_t run;
    int64_t deferred[4]; /* up to the first 0 */
};

struct row {
    const char *name;
    struct side journal, commit;
    enum start_kind kind;
    struct side start;
    int64_t first_repeat;
    int64_t acknowledged; /* the last commit that the journal knows */
    int64_t known_from;
    bool lacks_deferred;
};

/* clang-format off */
static const struct row rows[] = {
    {"each finishes what the other defers", {50, RUN, {10, 30}}, {70, RUN, {20, 30, 60}},
     START_NORMAL, {70, RUN, {30, 60}}, NONE},
    {"the commit is behind after a kill", {70, RUN, {30, 60}}, {50, RUN, {10, 30}},
     START_NORMAL, {70, RUN, {30, 60}}, NONE, 50},
    {"the folder is empty", {NONE}, {70, RUN, {20, 60}},
     START_NORMAL, {70, RUN, {20, 60}}, NONE},
    {"the group's commit has expired", {70, RUN, {20, 60}}, {NONE},
     START_NORMAL, {70, RUN, {20, 60}}, NONE},
    {"a commit of our run that went back for want of room is no reset",
     {70, RUN, {20, 40, 60}}, {40, RUN, {20}},
     START_NORMAL, {70, RUN, {20, 40, 60}}, NONE, 65},
    {"nor is one of 0.9.0, which has finished the oldest record", {70, RUN, {20, 60}}, {30, RUN},
     START_NORMAL, {70, RUN, {60}}, NONE, 70},
    {"a reset keeps what is deferred below it", {70, RUN, {20, 60}}, {40, FOREIGN},
     START_REWIND, {40, NEW, {20}}, NONE, 70},
    {"a foreign commit that skips records finishes no deferred one",
     {70, RUN, {20, 60}}, {90, FOREIGN},
     START_SKIPPED, {90, NEW, {20, 60}}, NONE, 70},
    {"a foreign commit of the oldest deferred offset has not moved",
     {70, RUN, {20, 60}}, {20, FOREIGN},
     START_NORMAL, {70, NEW, {20, 60}}, NONE, 70},
    {"another tracker has read the partition again, and its run goes on",
     {50, RUN, {10}}, {70, OTHER, {10, 20, 60}},
     START_NORMAL, {70, OTHER, {10, 20, 60}}, 20, 50},
    {"it may have begun behind our deferred record, which a new run keeps",
     {50, RUN, {10}}, {70, OTHER, {20, 60}},
     START_NORMAL, {70, NEW, {10, 20, 60}}, 20, 50},
    {"so may we, behind the deferred record of a commit that has not come as far",
     {70, RUN, {60}}, {40, OTHER, {20}},
     START_NORMAL, {70, NEW, {20, 60}}, 20, 40},
    {"it has not come as far, so a new run begins, and neither finishes a record",
     {70, RUN, {10, 60}}, {40, OTHER, {20}},
     START_REWIND, {40, NEW, {10, 20}}, 20, 70},
    {"our run goes on, so the commit of the other finishes nothing",
     {70, RUN, {10, 60}}, {40, OTHER},
     START_NORMAL, {70, RUN, {10, 60}}, NONE, 40},
    {"a commit whose deferred records are not known finishes nothing", {70, RUN, {20}}, {70, RUN},
     START_NORMAL, {70, RUN, {20}}, NONE, 70, .lacks_deferred = true},
    {"a journal without its state file finishes nothing, and takes the run of the commit",
     {70, 0, {10, 60}}, {50, RUN, {20}},
     START_NORMAL, {70, RUN, {20, 60}}, 20},
    {"it may have a late outcome for a record before its first line", {70, 0}, {70, RUN, {20}},
     START_NORMAL, {70, RUN, {20}}, 20, .known_from = 40},
    {"nobody knows what was deferred between the commit and the journal's first line",
     {70, 0, {60}}, {30, RUN, {20}},
     START_REWIND, {30, NEW, {20}}, 20, .known_from = 40},
};
/* clang-format on */

struct scene {
    struct assigned_partition kafka;
    struct placement_facts facts;
    struct strbuf word;
};

static struct deferred_set set_of(const struct side *side, int64_t since_ms)
{
    struct deferred_set set = {0};

    for (const int64_t *offset = side->deferred; *offset; offset++)
        deferred_set_change(&set, (struct deferred_offset){*offset, since_ms, 0});
    return set;
}

static void set_scene(struct scene *s, const struct row *row)
{
    struct deferred_set committed = set_of(&row->commit, 2000);

    *s = (struct scene){
        .kafka = {.committed = row->commit.next,
                  .author = row->commit.run ? COMMIT_BY_TRACKER : COMMIT_BY_OTHERS,
                  .commit = {.offset = row->commit.next,
                             .run = row->commit.run,
                             .lacks_deferred = row->lacks_deferred},
                  .high = 100},
        .facts = {.kafka = &s->kafka,
                  .journal = {.next = row->journal.next,
                              .committed = row->acknowledged ? row->acknowledged : -1,
                              .rewind_end = -1,
                              .run = row->journal.run,
                              .has_marks = true,
                              .known_from = row->known_from,
                              .deferred = set_of(&row->journal, 3000)},
                  .new_run = NEW,
                  .defers = true},
    };
    commit_text_defer(&s->kafka.commit, &committed, COMMIT_TEXT_ROOM, &s->word);
    deferred_set_release(&committed);
}

static void release_scene(struct scene *s)
{
    deferred_set_release(&s->facts.journal.deferred);
    strbuf_release(&s->word);
}

/* Releases `set`. */
static void assert_offsets(const char *name, struct deferred_set set, const int64_t *wanted)
{
    DEFERRED_EACH (d, &set)
        if (d->offset != *wanted++)
            fail_msg("%s: has offset %d", name, (int)d->offset);
    if (*wanted)
        fail_msg("%s: lacks offset %d", name, (int)*wanted);
    deferred_set_release(&set);
}

TEST(a_start_keeps_the_records_that_neither_journal_nor_commit_has_finished)
{
    for (const struct row *row = rows; row < rows + sizeof(rows) / sizeof(*rows); row++) {
        struct placement p = {0};
        struct deferred_set kept;
        struct scene s;

        set_scene(&s, row);
        assert_int_equal(placement_next(&p, &s.facts), PLACEMENT_START);
        if (p.start.kind != row->kind || p.start.offset != row->start.next)
            fail_msg("%s: kind %d at %d", row->name, p.start.kind, (int)p.start.offset);
        if (p.run != row->start.run)
            fail_msg("%s: run %d", row->name, (int)p.run);
        kept = inheritance_kept(&s.facts, &p);
        if (inheritance_first_repeat(&s.facts, &kept) != row->first_repeat)
            fail_msg("%s: another first repeat", row->name);
        assert_offsets(row->name, kept, row->start.deferred);
        assert_offsets(row->name, inheritance_lost(&s.facts, &p), (int64_t[]){0});
        release_scene(&s);
    }
}

TEST(without_deferred_records_a_lower_commit_of_the_same_run_is_still_a_reset)
{
    struct placement p = {0};
    struct scene s;

    set_scene(&s, &(struct row){.journal = {70, RUN}, .commit = {30, RUN}, .acknowledged = 70});
    s.facts.defers = false;
    placement_next(&p, &s.facts);
    assert_int_equal(p.start.kind, START_REWIND);
}

TEST(of_two_times_for_a_record_the_earlier_one_counts)
{
    const struct placement p = {.start.offset = 70, .run = RUN};
    struct deferred_set kept;
    struct scene s;

    set_scene(&s, &(struct row){.journal = {70, RUN, {20}}, .commit = {70, RUN, {20}}});
    kept = inheritance_kept(&s.facts, &p);
    assert_int_equal(deferred_set_next(&kept, NULL)->since_ms, 2000);
    deferred_set_release(&kept);
    release_scene(&s);
}

TEST(records_that_kafka_has_replaced_are_lost)
{
    /* clang-format off */
    static const struct {
        struct row row;
        int64_t lost[4];
    } cases[] = {
        {{"a truncation", {70, RUN, {20, 40}}, {80, RUN, {20, 40, 75}},
          START_CUT, {40, NEW, {20}}}, {40, 75}},
        {{"a recreated topic", {70, RUN, {20, 40}}, {50, RUN, {10, 20, 40}},
          START_RECREATED, {0, NEW}}, {20, 40}},
        {{"another tracker has begun with the new topic", {70, RUN, {20, 40}}, {30, OTHER, {5}},
          START_RECREATED, {30, NEW, {5}}}, {20, 40}},
    };
    /* clang-format on */

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct row *row = &cases[i].row;
        const struct placement p = {.start = {row->kind, row->start.next}, .run = NEW};
        struct scene s;

        set_scene(&s, row);
        assert_offsets(row->name, inheritance_kept(&s.facts, &p), row->start.deferred);
        assert_offsets(row->name, inheritance_lost(&s.facts, &p), cases[i].lost);
        release_scene(&s);
    }
}
