#include "producer/redrive/redrive_progress.h"

#include <stdio.h>
#include <string.h>

#include "base/rng.h"
#include "producer/redrive/redrive_partition.h"
#include "support/test.h"

static const struct redrive_traits process = {
    .reason = RECORD_PROCESS, .topic = "orders", .replays = 0};
static const struct redrive_traits validate = {
    .reason = RECORD_VALIDATE, .topic = "orders", .replays = 0};
static const struct redrive_traits other_topic = {
    .reason = RECORD_PROCESS, .topic = "orders-old", .replays = 0};
static const struct redrive_traits worn = {
    .reason = RECORD_PROCESS, .topic = "orders", .replays = 3};

static void assert_text(const struct redrive_progress *p, const char *expected)
{
    struct strbuf text = {0};
    struct redrive_progress again = {0};
    int64_t first = redrive_progress_first(p);

    redrive_progress_write(p, &text);
    assert_string_equal(strbuf_text(&text), expected);
    assert_int_equal(redrive_progress_read(&again, first, text.data, text.len), 0);
    strbuf_release(&text);
    redrive_progress_write(&again, &text);
    assert_string_equal(strbuf_text(&text), expected);
    assert_int_equal(redrive_progress_first(&again), first);
    strbuf_release(&text);
    redrive_progress_release(&again);
}

static bool is_open(const struct redrive_progress *p, int64_t offset,
                    const struct redrive_traits *t)
{
    return redrive_progress_is_open(p, offset, t, NULL) == REDRIVE_TRUE;
}

TEST(all_before_next_is_done_and_nothing_else)
{
    const struct redrive_progress p = {.next = 10};

    assert_false(is_open(&p, 9, &process));
    assert_true(is_open(&p, 10, &process));
    assert_int_equal(redrive_progress_first(&p), 10);
    assert_text(&p, "v1 next=0");
}

TEST(a_rule_opens_what_is_like_it_from_its_offset_on)
{
    struct redrive_progress p = {.next = 100};

    redrive_progress_keep_all_open(&p, REDRIVE_BY_REASON, &validate, 20);
    redrive_progress_keep_all_open(&p, REDRIVE_BY_TOPIC, &other_topic, 30);
    redrive_progress_keep_all_open(&p, REDRIVE_BY_REPLAYS, &worn, 40);
    redrive_progress_keep_all_open(&p, REDRIVE_BY_REASON, &validate, 25);
    assert_false(is_open(&p, 19, &validate));
    assert_true(is_open(&p, 20, &validate));
    assert_false(is_open(&p, 99, &process));
    assert_false(is_open(&p, 29, &other_topic));
    assert_true(is_open(&p, 30, &other_topic));
    assert_true(is_open(&p, 40, &worn));
    assert_false(is_open(
        &p, 50, &(struct redrive_traits){.reason = RECORD_PROCESS, .topic = NULL, .replays = 1}));
    assert_int_equal(redrive_progress_first(&p), 20);
    assert_text(&p, "v1 next=80 reason:VALIDATE=0 topic:orders-old=10 replays:3=20");
    redrive_progress_release(&p);
}

TEST(what_names_no_reason_has_a_rule_too)
{
    struct redrive_progress p = {.next = 9};

    redrive_progress_keep_all_open(&p, REDRIVE_BY_REASON, &(struct redrive_traits){0}, 4);
    assert_true(is_open(&p, 4, &(struct redrive_traits){0}));
    assert_false(is_open(&p, 4, &process));
    assert_text(&p, "v1 next=5 reason:OTHER=0");
    redrive_progress_release(&p);
}

TEST(all_other_groups_share_one_rule)
{
    static const struct redrive_traits others = {.is_other_group = true};
    struct redrive_progress p = {.next = 9};

    redrive_progress_keep_all_open(&p, REDRIVE_BY_GROUP, &others, 4);
    assert_true(is_open(&p, 4, &others));
    assert_false(is_open(&p, 3, &others));
    assert_false(is_open(&p, 4, &process));
    assert_text(&p, "v1 next=5 other-groups=0");
    redrive_progress_release(&p);
}

TEST(any_number_of_replays_can_be_read_again)
{
    struct redrive_progress p = {.next = 9};

    redrive_progress_keep_all_open(&p, REDRIVE_BY_REPLAYS,
                                   &(struct redrive_traits){.replays = INT64_MAX}, 4);
    assert_text(&p, "v1 next=5 replays:9223372036854775807=0");
    redrive_progress_release(&p);
}

TEST(single_offsets_become_ranges_in_whatever_order_they_come)
{
    static const int64_t offsets[] = {20, 12, 10, 14, 11, 13, 30, 22, 21, 12};
    struct redrive_progress p = {.next = 31};

    for (size_t i = 0; i < sizeof(offsets) / sizeof(offsets[0]); i++)
        redrive_progress_keep_open(&p, offsets[i]);
    assert_int_equal(p.left_count, 3);
    assert_false(is_open(&p, 9, &process));
    assert_true(is_open(&p, 13, &process));
    assert_false(is_open(&p, 15, &process));
    assert_true(is_open(&p, 30, &process));
    assert_text(&p, "v1 next=21 left=0+4,6+2,8");
    redrive_progress_release(&p);
}

static void assert_described(struct redrive_partition *p, int64_t upto, int64_t first,
                             const char *expected)
{
    struct strbuf text = {0};
    int64_t found;

    p->next = upto;
    assert_true(redrive_partition_describe(p, &text, &found));
    assert_string_equal(strbuf_text(&text), expected);
    assert_int_equal(found, first);
    strbuf_release(&text);
}

TEST(a_run_counts_up_to_where_it_came_and_the_previous_one_after_that)
{
    struct redrive_partition p = {.before.next = 100};

    redrive_progress_keep_open(&p.before, 10); /* the run has done these */
    redrive_progress_keep_open(&p.before, 60);
    redrive_progress_keep_all_open(&p.before, REDRIVE_BY_REASON, &validate,
                                   5); /* likewise, up to 50 */
    redrive_progress_keep_all_open(&p.before, REDRIVE_BY_TOPIC, &other_topic, 70);
    redrive_progress_keep_open(&p.now, 20);
    redrive_progress_keep_open(&p.now, 59);
    redrive_progress_keep_all_open(&p.now, REDRIVE_BY_REPLAYS, &worn, 30);
    redrive_progress_keep_all_open(&p.now, REDRIVE_BY_REASON, &process, 55);
    assert_described(&p, 50, 20,
                     "v1 next=80 replays:3=10 reason:VALIDATE=30 topic:orders-old=50 left=0,40");
    assert_described(&p, 120, 20, "v1 next=100 replays:3=10 reason:PROCESS=35 left=0,39");
    redrive_partition_release(&p);
}

TEST(ranges_that_touch_where_the_run_ended_are_one)
{
    struct redrive_partition p = {.before.next = 20};

    for (int64_t i = 5; i < 15; i++)
        redrive_progress_keep_open(&p.before, i);
    redrive_progress_keep_open(&p.now, 9);
    assert_described(&p, 10, 9, "v1 next=11 left=0+5");
    redrive_partition_release(&p);
}

TEST(a_rule_may_begin_where_everything_like_it_is_open)
{
    struct redrive_partition p = {.before.next = 100};

    redrive_progress_keep_all_open(&p.before, REDRIVE_BY_REASON, &validate, 7);
    redrive_partition_leave_all(&p, 6, REDRIVE_BY_REASON, &validate);
    redrive_partition_leave_all(&p, 99, REDRIVE_BY_REASON, &process);
    redrive_partition_leave_all(&p, 98, REDRIVE_BY_TOPIC, &validate);
    assert_int_equal(p.now.rule_count, 0);
    assert_int_equal(p.now.span_count, 3);
    redrive_partition_leave_all(&p, 7, REDRIVE_BY_REASON, &validate);
    redrive_partition_leave_all(&p, 100, REDRIVE_BY_REASON, &process);
    assert_int_equal(p.now.rule_count, 2);
    redrive_partition_release(&p);
}

TEST(an_offset_without_text_is_all_that_is_known)
{
    struct redrive_progress p = {0};

    assert_int_equal(redrive_progress_read(&p, 42, "", 0), 0);
    assert_int_equal(p.next, 42);
    assert_int_equal(redrive_progress_first(&p), 42);
}

TEST(a_text_that_is_not_ours_is_refused)
{
    static const char *const texts[] = {
        "x",
        "v1",
        "v1 next=",
        "v1 next=x",
        "v2 next=0",
        "v1 next=5", /* one of the ranges must start at the committed offset */
        "v1 next=0 ",
        "v1 next=0 left=",
        "v1 next=9 left=0,",
        "v1 next=9 left=0,1",
        "v1 next=9 left=0+",
        "v1 next=9 left=0 left=2",
        "v1 next=9 reason:NONE=0",
        "v1 next=9 reason:PROCESS",
        "v1 next=9 reason=0",
        "v1 next=9 topic:=0",
        "v1 next=9 topic:a b=0",
        "v1 next=9 replays:x=0",
        "v1 next=9 replays:3x=0",
        "v1 next=-1",
        "v1 next=1234567890123456 left=0",
        "v1 next=0\n",
    };

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        struct redrive_progress p = {0};

        if (redrive_progress_read(&p, 10, texts[i], strlen(texts[i])) == 0)
            fail_msg("\"%s\" was taken", texts[i]);
        assert_int_equal(p.next, 0);
        assert_null(p.rules);
        assert_null(p.left);
    }
    assert_int_equal(redrive_progress_read(&(struct redrive_progress){0}, 10, "v1 next=0\0x", 11),
                     -1);
}

/* Damaged texts are refused or read, but never crash the program. */
TEST(broken_texts_do_no_harm)
{
    static const char good[] =
        "v1 next=80 reason:VALIDATE=0 topic:orders-old=10 replays:3=20 left=3,6+2,9";
    struct rng rng;

    rng_seed(&rng, 1);
    for (int i = 0; i < 20000; i++) {
        char text[sizeof(good)];
        struct redrive_progress p = {0};
        size_t len = 1 + (size_t)rng_range(&rng, 0, sizeof(good) - 2);

        memcpy(text, good, sizeof(good));
        text[(size_t)rng_range(&rng, 0, sizeof(good) - 2)] = (char)rng_range(&rng, 0, 255);
        redrive_progress_read(&p, 1000, text, len);
        redrive_progress_release(&p);
    }
}
