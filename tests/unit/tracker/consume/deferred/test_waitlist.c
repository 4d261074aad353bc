#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "support/test.h"
#include "tracker/consume/deferred/waitlist.h"
#include "tracker/consume/slots.h"

#define NOW   1000
#define NONE  (-1)
#define KEY_A 0x10001
#define KEY_B 0x20001

static struct waitlist_sums sums;
static struct waitlist *set;

static int set_up(void **)
{
    sums = (struct waitlist_sums){0};
    set = waitlist_new(&sums);
    return 0;
}

static int tear_down(void **)
{
    waitlist_free(set);
    assert_int_equal(sums.count, 0);
    assert_int_equal(sums.bytes, 0);
    assert_null(error_tally_top(&sums.causes));
    return 0;
}

static struct deferral *make(int64_t offset, int64_t due_ms)
{
    struct deferral *d = mem_alloc(sizeof(*d));

    *d = (struct deferral){
        .offset = offset, .first_offset = offset, .due_ms = due_ms, .size = sizeof(*d)};
    return d;
}

static struct deferral *add(int64_t offset, uint64_t key, int64_t due_ms)
{
    struct deferral *d = make(offset, due_ms);

    waitlist_add(set, d, (struct chain_names){{key}}, false);
    return d;
}

static struct deferral *add_redriven(int64_t offset, int64_t first_offset)
{
    struct deferral *d = make(offset, 0);

    d->first_offset = first_offset;
    waitlist_add(set, d, (struct chain_names){{KEY_A}}, false);
    return d;
}

static int64_t take(int64_t now_ms)
{
    const struct deferral *d = waitlist_take(set, now_ms, true);

    return d ? d->offset : NONE;
}

EACH_TEST(set_up, tear_down)

TEST(records_are_taken_in_the_order_in_which_they_are_due)
{
    for (int64_t offset = 0; offset < 100; offset++)
        add(offset, 0, NOW + offset * 37 % 100);
    assert_int_equal(take(NOW - 1), NONE);
    for (int64_t ms = 0; ms < 100; ms++) {
        assert_int_equal(waitlist_due_ms(set), NOW + ms);
        assert_int_equal(take(NOW + 100) * 37 % 100, ms);
    }
    assert_int_equal(waitlist_due_ms(set), INT64_MAX);
}

TEST(a_record_waits_until_the_earlier_ones_of_its_key_are_removed)
{
    struct deferral *first = add(1, KEY_A, NOW);
    struct deferral *second = add(2, KEY_A, 0);

    add(3, KEY_B, 0);
    assert_int_equal(take(0), 3);
    assert_int_equal(take(0), NONE);
    assert_int_equal(take(NOW), 1);
    assert_int_equal(take(NOW), NONE);
    waitlist_give_back(set, first, 2 * NOW);
    assert_int_equal(take(NOW), NONE);
    assert_int_equal(take(2 * NOW), 1);
    assert_int_equal(waitlist_remove(set, first).of[CHAIN_KEY], 0);
    assert_int_equal(take(0), 2);
    assert_int_equal(waitlist_remove(set, second).of[CHAIN_KEY], KEY_A);
    assert_false(waitlist_has_chain(set, KEY_A));
    assert_true(waitlist_has_chain(set, KEY_B));
}

TEST(all_keys_are_found_after_their_table_has_grown)
{
    for (uint64_t i = 1; i <= 500; i++)
        add((int64_t)i, i * 0x9e3779b97f4a7c15, 0);
    for (uint64_t i = 1; i <= 600; i++)
        assert_int_equal(waitlist_has_chain(set, i * 0x9e3779b97f4a7c15), i <= 500);
}

TEST(the_records_of_a_key_go_in_the_order_of_their_first_offsets)
{
    static const int64_t sequence[] = {25, 26, 22, 10, 23, 12, 21, 24, 14};

    add(10, KEY_A, 0);
    add(12, KEY_A, 0);
    add(14, KEY_A, 0);
    add_redriven(21, 12);
    add_redriven(22, 5);
    add_redriven(23, 11);
    add_redriven(24, 13);
    add_redriven(25, -1);
    add_redriven(26, -1);
    for (size_t i = 0; i < sizeof(sequence) / sizeof(*sequence); i++) {
        struct deferral *d = waitlist_take(set, 0, true);

        assert_int_equal(d->offset, sequence[i]);
        assert_int_equal(take(0), NONE);
        waitlist_remove(set, d);
    }
}

TEST(a_record_that_is_overtaken_loses_its_turn)
{
    struct deferral *redriven;

    add(1, KEY_A, 0);
    redriven = add_redriven(2, 0);
    assert_int_equal(take(0), 2);
    waitlist_give_back(set, redriven, NOW);
    assert_int_equal(take(NOW - 1), NONE);
}

TEST(a_redriven_record_waits_for_a_request_in_flight_and_others_for_its_own)
{
    struct deferral *failing = make(1, 0);

    waitlist_add(set, failing, (struct chain_names){{KEY_A}}, true);
    add_redriven(2, 0);
    assert_int_equal(take(NOW), NONE);
    waitlist_give_back(set, failing, NOW);
    assert_int_equal(take(0), 2);
    assert_int_equal(take(NOW), NONE);
}

TEST(a_record_that_was_overtaken_is_called)
{
    struct deferral *redriven;

    add(1, KEY_A, 9 * NOW);
    redriven = add_redriven(2, 0);
    assert_int_equal(take(NOW), 2);
    waitlist_call_overtaken(set, redriven, NOW);
    waitlist_remove(set, redriven);
    assert_int_equal(take(NOW), 1);
}

TEST(a_record_that_is_called_still_waits_for_what_the_handler_has_asked)
{
    struct deferral *asked = add(1, 0, 5 * NOW);
    struct deferral *other = add(2, 0, 6 * NOW);

    asked->schedule.not_before_ms = 2 * NOW;
    assert_ptr_equal(waitlist_next_waiting(set, NOW), asked);
    waitlist_call(set, asked, NOW);
    assert_ptr_equal(waitlist_next_waiting(set, NOW), other);
    assert_int_equal(take(2 * NOW - 1), NONE);
    assert_int_equal(take(2 * NOW), 1);
}

TEST(a_record_for_the_next_run_is_neither_due_nor_called)
{
    add(1, KEY_A, INT64_MAX);
    assert_null(waitlist_next_waiting(set, NOW));
    assert_int_equal(take(INT64_MAX), NONE);
}

TEST(records_that_are_gone_are_due_at_once_in_the_sequence_of_their_key)
{
    struct deferral *first;

    add(1, KEY_A, NOW);
    first = add(2, KEY_B, NOW);
    add(3, KEY_B, NOW);
    waitlist_mark_gone(set, 2);
    waitlist_mark_gone(set, 2);
    assert_int_equal(set->gone, 2);
    assert_int_equal(take(0), 2);
    assert_int_equal(take(0), NONE);
    waitlist_remove(set, first);
    assert_int_equal(take(0), 3);
    assert_int_equal(set->gone, 1);
}

TEST(a_record_that_is_gone_is_not_held_back_for_its_timeout)
{
    struct deferral *d = make(1, 0);

    d->schedule.has_timed_out = true;
    waitlist_add(set, d, (struct chain_names){{KEY_A}}, false);
    assert_null(waitlist_take(set, NOW, false));
    waitlist_mark_gone(set, 0);
    assert_ptr_equal(waitlist_take(set, NOW, false), d);
}

TEST(a_record_that_is_gone_is_stranded_behind_one_that_stays)
{
    const struct deferral *staying = add(1, KEY_A, NOW);
    const struct deferral *gone = add(2, KEY_A, 0);

    waitlist_mark_gone(set, 2);
    assert_true(gone->is_stranded);
    assert_false(staying->schedule.is_gone);
    assert_int_equal(take(0), 2);
}

TEST(a_redriven_record_that_is_gone_is_stranded_only_behind_one_that_stays)
{
    const struct deferral *passing, *waiting;

    add(1, KEY_A, NOW);
    passing = add_redriven(5, 0);
    waiting = add_redriven(6, 2);
    waitlist_mark_gone(set, 5);
    assert_false(passing->is_stranded);
    assert_true(waiting->is_stranded);
}

TEST(when_a_record_is_not_kept_the_next_of_its_key_has_its_turn)
{
    struct deferred_set kept = {0};

    add(1, KEY_A, NOW);
    add(2, KEY_A, 0);
    add(3, KEY_B, 0);
    deferred_set_change(&kept, (struct deferred_offset){2, 0, 0});
    waitlist_keep_only(set, &kept);
    deferred_set_release(&kept);
    assert_int_equal(set->count, 1);
    assert_int_equal(take(0), 2);
}

TEST(the_most_frequent_error_ignores_numbers_except_the_status)
{
    struct deferral *changing = add(1, 0, 0);

    waitlist_note_error(set, changing, "answered 503 for order 1");
    waitlist_note_error(set, add(2, 0, 0), "answered 500 for order 2");
    waitlist_note_error(set, add(3, 0, 0), "answered 503 for order 33");
    assert_string_equal(error_tally_top(&sums.causes), "answered 503 for order 33");
    waitlist_note_error(set, changing, "answered 500 for order 1");
    assert_string_equal(error_tally_top(&sums.causes), "answered 500 for order 1");
}

TEST(the_copy_of_a_record_has_all_its_bytes)
{
    static const struct header headers[] = {{"a", "1\0x", 3}, {"n", NULL, 0}, {"e", "", 0}};
    struct slot slot = {.message = {.topic = "orders",
                                    .offset = 7,
                                    .value = "\0v",
                                    .value_len = 2,
                                    .headers = headers},
                        .line.attempts = 4};
    struct slot again = {0};
    struct deferral *d;

    slot.message.header_count = 3;
    d = deferral_new(&slot);
    deferral_restore(d, &again);
    assert_int_equal(again.message.offset, 7);
    assert_int_equal(again.line.attempts, 4);
    assert_null(again.message.key);
    assert_int_equal(again.message.value_len, 2);
    assert_memory_equal(again.message.value, "\0v", 2);
    assert_int_equal(again.message.header_count, 3);
    assert_int_equal(again.message.headers[0].value_len, 3);
    assert_memory_equal(again.message.headers[0].value, "1\0x", 3);
    assert_null(again.message.headers[1].value);
    assert_string_equal(again.message.headers[2].name, "e");
    assert_non_null(again.message.headers[2].value);
    arena_release(&again.arena);
    free(d);
}
