/* The part about deferred records. test_state_file.c has the texts without it. */

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "record/commits/commit_text.h"
#include "support/test.h"

#define SINCE_MS INT64_C(1795367071000)
#define CLUSTER  "vze14k1Z5GnDfEvtII1UdQ"

static struct commit_text at(int64_t position)
{
    return (struct commit_text){.offset = position,
                                .last = {position - 1, SINCE_MS, UINT64_C(0xfedcba9876543210)},
                                .run = run_new(SINCE_MS, 0),
                                .cluster_id = CLUSTER,
                                .tracker = "tracker-0123456789abcdef",
                                .processor = "http"};
}

/* Every third offset from `first` on, with `per_second` of them in a second. */
static struct deferred_set every_third(int64_t first, int64_t count, int64_t per_second)
{
    struct deferred_set set = {0};

    for (int64_t i = 0; i < count; i++)
        deferred_set_change(
            &set, (struct deferred_offset){first + 3 * i, SINCE_MS + i / per_second * 1000, 0});
    return set;
}

/* Returns the offset that is committed with the text. */
static int64_t write_text(struct commit_text c, const struct deferred_set *set, size_t room,
                          struct strbuf *text)
{
    LOCAL_STRBUF word = {0};

    commit_text_defer(&c, set, room, &word);
    commit_text_write(&c, text);
    return c.offset;
}

static struct commit_text read_text(const char *text, int64_t offset)
{
    struct commit_text c;

    commit_text_read(&c, text, &(struct commit_text){.offset = offset, .cluster_id = CLUSTER});
    return c;
}

TEST(the_oldest_deferred_offset_is_committed_and_the_text_has_the_position)
{
    struct deferred_set set = every_third(10, 3, 1);
    struct deferred_set again = {0};
    struct commit_text c;
    LOCAL_STRBUF text = {0};

    assert_int_equal(write_text(at(50), &set, COMMIT_TEXT_ROOM, &text), 10);
    c = read_text(text.data, 10);
    assert_int_equal(commit_text_position(&c), 50);
    assert_int_equal(c.run, at(50).run);
    assert_int_equal(c.last.offset, 49);
    assert_int_equal(c.last.hash, at(50).last.hash);
    assert_string_equal(c.processor, "http");
    assert_int_equal(deferred_set_read(&again, c.deferred, c.deferred_len), 0);
    assert_int_equal(again.count, 3);
    assert_memory_equal(again.all.items, set.all.items, 3 * sizeof(*set.all.items));
    deferred_set_release(&again);
    deferred_set_release(&set);
}

/* 0.9.0 refuses a text whose last record lies behind the commit. It reads the rest by place. */
TEST(the_last_deferred_offsets_are_those_after_the_last_finished_one)
{
    static const int64_t offsets[] = {10, 12, 13, 14};
    struct deferred_set set = {0};

    for (size_t i = 0; i < sizeof(offsets) / sizeof(*offsets); i++)
        deferred_set_change(&set, (struct deferred_offset){offsets[i], SINCE_MS, 0});
    for (int64_t position = 15; position <= 16; position++) {
        LOCAL_STRBUF text = {0};
        int64_t offset = write_text(at(position), &set, COMMIT_TEXT_ROOM, &text);
        struct commit_text c = read_text(text.data, offset);

        assert_int_equal(commit_text_count_deferred(&c), 4);
        assert_int_equal(commit_text_count_last_deferred(&c), position == 15 ? 3 : 0);
    }
    deferred_set_release(&set);
}

TEST(the_first_ten_fields_are_what_the_last_release_needs)
{
    struct deferred_set set = every_third(10, 2, 1);
    LOCAL_STRBUF text = {0};

    write_text((struct commit_text){.offset = 50, .last = {49, 7, 0xab}, .run = 0x1f}, &set,
               COMMIT_TEXT_ROOM, &text);
    assert_string_equal(text.data,
                        "order-tracker -1 -1 0 10 1f - - 0 - 50 49 7 ab .-pwsgrDK.CC 800a8346");
    deferred_set_release(&set);
}

TEST(without_deferred_offsets_the_text_is_as_released)
{
    LOCAL_STRBUF text = {0};

    write_text((struct commit_text){.offset = 50, .last = {49, 7, 0xab}, .run = 0x1f},
               &(struct deferred_set){0}, COMMIT_TEXT_ROOM, &text);
    assert_string_equal(text.data, "order-tracker 49 7 ab 50 1f - -");
}

TEST(about_3800_offsets_fit_even_if_they_failed_in_different_seconds)
{
    struct deferred_set set = every_third(1000000000, 3800, 3);
    struct deferred_set again = {0};
    struct commit_text c;
    LOCAL_STRBUF text = {0};

    write_text(at(1000020000), &set, COMMIT_TEXT_ROOM, &text);
    assert_true(text.len <= COMMIT_TEXT_ROOM);
    c = read_text(text.data, 1000000000);
    assert_int_equal(commit_text_position(&c), 1000020000);
    deferred_set_read(&again, c.deferred, c.deferred_len);
    assert_int_equal(again.count, set.count);
    for (size_t i = 0; i < set.count; i++) /* no order loses time */
        assert_in_range(again.all.items[i].since_ms - set.all.items[i].since_ms, 0, 59999);
    deferred_set_release(&again);
    deferred_set_release(&set);
}

static int percent_of(int64_t count, int64_t per_second, size_t room)
{
    struct deferred_set set = every_third(1000000000, count, per_second);
    struct commit_text c = at(1000020000);
    LOCAL_STRBUF word = {0};
    int percent = commit_text_defer(&c, &set, room, &word);

    deferred_set_release(&set);
    return percent;
}

TEST(the_share_of_the_room_is_that_of_the_shortest_word)
{
    assert_int_equal(percent_of(0, 1, COMMIT_TEXT_ROOM), 0);
    assert_int_equal(percent_of(2950, 2950, COMMIT_TEXT_ROOM), 75);
    /* With whole seconds, these take 92 %. */
    assert_in_range(percent_of(1200, 1, COMMIT_TEXT_ROOM), 30, 33);
    assert_int_equal(percent_of(4000, 4000, COMMIT_TEXT_ROOM), COMMIT_TEXT_OVERFLOW);
    assert_int_equal(percent_of(1, 1, 0), COMMIT_TEXT_OVERFLOW);
}

static bool fits(int64_t count, int64_t offsets_apart, int64_t seconds_apart, size_t room)
{
    struct deferred_set set = {0};
    struct commit_text c = at(200000000);
    LOCAL_STRBUF word = {0};
    int percent;

    for (int64_t i = 0; i < count; i++)
        deferred_set_change(&set, (struct deferred_offset){100000000 + i * offsets_apart,
                                                           SINCE_MS + i * seconds_apart * 1000, 0});
    percent = commit_text_defer(&c, &set, room, &word);
    deferred_set_release(&set);
    return percent != COMMIT_TEXT_OVERFLOW;
}

/* docs/reference/offsets.md quotes the first and the last row. */
TEST(as_many_offsets_fit_as_the_manual_says_and_not_a_tenth_more)
{
    static const struct {
        int64_t seconds_apart, offsets_apart, in_4096, in_1024;
    } rows[] = {
        {0, 1, 3900, 840},   {0, 100, 1950, 420},  {10, 100, 1550, 330},
        {60, 100, 780, 160}, {60, 5000, 650, 140},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        int64_t offsets = rows[i].offsets_apart;
        int64_t seconds = rows[i].seconds_apart;

        assert_true(fits(rows[i].in_4096, offsets, seconds, 4096));
        assert_false(fits(rows[i].in_4096 * 11 / 10, offsets, seconds, 4096));
        assert_true(fits(rows[i].in_1024, offsets, seconds, 1024));
        assert_false(fits(rows[i].in_1024 * 11 / 10, offsets, seconds, 1024));
    }
}

TEST(whatever_the_room_the_position_ends_at_the_first_offset_that_is_left_out)
{
    struct deferred_set set = every_third(10, 100, 10);
    int64_t before = 10;

    for (size_t room = 0; room <= 300; room++) {
        struct deferred_set again = {0};
        struct commit_text c;
        LOCAL_STRBUF text = {0};
        int64_t position;

        assert_int_equal(write_text(at(400), &set, room, &text), 10);
        c = read_text(text.data, 10);
        position = commit_text_position(&c);
        deferred_set_read(&again, c.deferred, c.deferred_len);
        assert_int_equal(c.run, at(400).run);
        assert_true(text.len <= room || !c.deferred);
        assert_int_equal(position, again.count == 100 ? 400 : 10 + 3 * (int64_t)again.count);
        assert_int_equal(c.last.hash != 0, position == 400);
        assert_true(position >= before);
        before = position;
        deferred_set_release(&again);
    }
    assert_int_equal(before, 400);
    deferred_set_release(&set);
}

static void assert_finishes_nothing(const char *text, int64_t committed)
{
    struct commit_text c = read_text(text, committed);

    if (c.deferred || commit_text_position(&c) > committed)
        fail_msg("this was believed: %s", text);
}

TEST(a_text_that_is_cut_or_altered_or_beside_another_offset_finishes_nothing)
{
    struct deferred_set set = every_third(10, 20, 5);
    LOCAL_STRBUF text = {0};
    size_t position_at;

    write_text(at(400), &set, COMMIT_TEXT_ROOM, &text);
    position_at = (size_t)(strstr(text.data, " 400 ") - text.data);
    for (size_t i = 0; i < text.len; i++) {
        char *changed = mem_strdup(text.data);

        changed[i] ^= 1;
        if (i >= position_at)
            assert_finishes_nothing(changed, 10);
        changed[i] = '\0';
        assert_finishes_nothing(changed, 10);
        free(changed);
    }
    assert_finishes_nothing(text.data, 13);
    deferred_set_release(&set);
}

TEST(a_text_whose_parts_contradict_each_other_finishes_nothing)
{
    static const struct commit_text cases[] = {
        {.offset = 10, .next = 50, .deferred = "L"},  /* begins at 11 */
        {.offset = 10, .next = 11, .deferred = "KA"}, /* ends at the position */
        {.offset = 10, .next = 50, .deferred = "K!"},
        {.offset = 10, .next = 50, .deferred = "K", .last.offset = 50},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct commit_text c = cases[i];
        LOCAL_STRBUF text = {0};

        c.deferred_len = strlen(c.deferred);
        commit_text_write(&c, &text);
        assert_finishes_nothing(text.data, 10);
    }
}

TEST(a_later_release_may_add_fields)
{
    struct deferred_set set = every_third(10, 2, 1);
    LOCAL_STRBUF text = {0};

    write_text(at(50), &set, COMMIT_TEXT_ROOM, &text);
    strbuf_adds(&text, " more 1");
    assert_int_equal(read_text(text.data, 10).next, 50);
    deferred_set_release(&set);
}

/* ---- confirmed offsets ---- */

static const struct range_word ten_and_eleven = {"KC"};

static int64_t write_confirmed(struct commit_text c, const struct deferred_set *set, size_t room,
                               struct strbuf *text)
{
    LOCAL_STRBUF word = {0};

    c.confirmed = ten_and_eleven;
    commit_text_defer(&c, set, room, &word);
    commit_text_fit_lists(&c, room);
    commit_text_write(&c, text);
    return c.offset;
}

TEST(confirmed_offsets_are_field_17_also_without_deferred_records)
{
    LOCAL_STRBUF text = {0};
    struct commit_text c;

    write_confirmed((struct commit_text){.offset = 50, .last = {49, 7, 0xab}, .run = 0x1f},
                    &(struct deferred_set){0}, COMMIT_TEXT_ROOM, &text);
    assert_string_equal(text.data,
                        "order-tracker 49 7 ab 50 1f - - 0 - 50 49 7 ab .A 9d5dd524 KC . 2f0368f6");
    c = read_text(text.data, 50);
    assert_string_equal(c.confirmed.text, "KC");
    assert_null(c.deferred);
    assert_int_equal(commit_text_position(&c), 50);
    assert_int_equal(c.last.hash, 0xab);
}

TEST(confirmed_offsets_take_only_the_room_that_the_deferred_ones_leave)
{
    struct deferred_set set = every_third(20, 100, 100);
    int with = 0, without = 0;

    for (size_t room = 200; room < 300; room++) {
        LOCAL_STRBUF plain = {0};
        LOCAL_STRBUF text = {0};
        int64_t offset = write_text(at(500), &set, room, &plain);
        struct commit_text c;

        write_confirmed(at(500), &set, room, &text);
        assert_true(text.len <= room);
        assert_memory_equal(text.data, plain.data, plain.len);
        c = read_text(text.data, offset);
        assert_non_null(c.deferred);
        with += *c.confirmed.text != '\0';
        without += *c.confirmed.text == '\0';
    }
    assert_true(with > 0 && without > 0);
    deferred_set_release(&set);
}

TEST(a_text_that_is_cut_altered_or_copied_confirms_nothing)
{
    LOCAL_STRBUF text = {0};

    write_confirmed(at(50), &(struct deferred_set){0}, COMMIT_TEXT_ROOM, &text);
    assert_int_equal(*read_text(text.data, 50).confirmed.text, 'K');
    assert_int_equal(*read_text(text.data, 60).confirmed.text, '\0');
    for (size_t i = text.len; i-- > 0;) {
        text.data[i] ^= 1;
        assert_int_equal(*read_text(text.data, 50).confirmed.text, '\0');
        text.data[i] ^= 1;
    }
    for (size_t i = text.len; i-- > 0;) {
        text.data[i] = '\0';
        assert_int_equal(*read_text(text.data, 50).confirmed.text, '\0');
    }
}

/* ---- pending offsets ---- */

TEST(a_trace_takes_the_first_pending_record_for_the_position)
{
    static const struct {
        struct offset_range pending;
        int64_t position, deferred;
    } cases[] = {
        {{0, 0}, 500, 4},     /* none is pending */
        {{20, 21}, 20, 0},    /* the first one is */
        {{24, 30}, 26, 2},    /* the last two are */
        {{21, 23}, 500, 4},   /* the list has only finished records */
        {{500, 501}, 500, 4}, /* or one whose line is not durable yet */
    };
    struct deferred_set set = {0};

    for (int64_t offset = 20; offset < 30; offset += 3)
        deferred_set_change(&set, (struct deferred_offset){offset, 5000, 0});
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF text = {0};
        LOCAL_STRBUF word = {0};
        struct commit_text c = at(500);

        ARRAY_EACH (d, &set.all)
            d->marks = d->offset >= cases[i].pending.from && d->offset < cases[i].pending.to
                           ? DEFERRED_PENDING
                           : 0;
        write_text(c, &set, COMMIT_TEXT_ROOM, &text);
        c = read_text(text.data, 20);
        assert_string_equal(c.confirmed.text, "");
        commit_text_end_at_pending(&c, &word);
        assert_int_equal(commit_text_position(&c), cases[i].position);
        assert_int_equal(commit_text_count_deferred(&c), cases[i].deferred);
    }
    deferred_set_release(&set);
}

TEST(the_marks_of_deferred_offsets_come_back_and_the_doubts_follow_all_that_the_last_release_reads)
{
    LOCAL_STRBUF text = {0}, without = {0};
    struct deferred_set set = {0};
    struct commit_text c;

    deferred_set_change(&set, (struct deferred_offset){20, 5000, DEFERRED_PENDING});
    deferred_set_change(&set, (struct deferred_offset){21, 5000, 0});
    write_text(at(500), &set, COMMIT_TEXT_ROOM, &without);
    set.all.items[1].marks = DEFERRED_IN_DOUBT;
    write_text(at(500), &set, COMMIT_TEXT_ROOM, &text);
    deferred_set_release(&set);
    assert_memory_equal(text.data, without.data, without.len);

    c = read_text(text.data, 20);
    set = commit_text_deferred(&c);
    assert_int_equal(deferred_set_marks(&set, 20), DEFERRED_PENDING);
    assert_int_equal(deferred_set_marks(&set, 21), DEFERRED_IN_DOUBT);
    deferred_set_release(&set);

    text.data[without.len + 1]++;
    assert_string_equal(read_text(text.data, 20).in_doubt.text, "");
}

/* The text is that of tests/released/0.18.0-8d6c99145/in_doubt. The end-to-end tests cannot read
 * its lists, since they change the cluster's id, which the checksums cover. */
TEST(a_doubt_that_0_18_0_has_committed_is_read)
{
    const char *text =
        "order-tracker -1 -1 0 3 1a2fb8d37bc6d809 M7oAYOQZSS2yFJlfeUqUXg tracker-e89c7e3e1ea38c15 "
        "0 http 5 4 1799516665623 f15660a1ba4bcdba .0_4porDD.CA aaf9f599 AB . 7f68938e DB 940a60e0";
    struct commit_text c;
    struct deferred_set set;

    commit_text_read(&c, text, &(struct commit_text){.offset = 3});
    set = commit_text_deferred(&c);
    assert_int_equal(set.count, 2);
    assert_int_equal(deferred_set_marks(&set, 3), DEFERRED_IN_DOUBT);
    assert_int_equal(deferred_set_marks(&set, 4), 0);
    deferred_set_release(&set);
}
