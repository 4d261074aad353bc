#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/rng.h"
#include "monitor/counts/partition.h"
#include "support/test.h"

#define MINUTE 60000

TEST(a_range_that_another_journal_has_is_no_gap)
{
    struct offset_gaps c = {0};
    uint64_t largest;

    for (int64_t i = 0; i < 100; i++)
        offset_gaps_add(&c, i, 0, 0);
    for (int64_t i = 5100; i < 5200; i++)
        offset_gaps_add(&c, i, 0, MINUTE);
    assert_int_equal(offset_gaps_missing(&c), 5000);
    assert_int_equal(offset_gaps_missing_since(&c, 1, &largest), 5000);
    assert_int_equal(largest, 5000);
    assert_true(offset_gaps_is_missing(&c, 100));
    for (int64_t i = 100; i < 5100; i++) {
        if (i != 777)
            offset_gaps_add(&c, i, 0, 2 * MINUTE);
    }
    assert_int_equal(offset_gaps_missing(&c), 1);
    assert_int_equal(offset_gaps_missing_since(&c, 1, &largest), 1);
    assert_true(offset_gaps_is_missing(&c, 777));
    assert_false(offset_gaps_is_missing(&c, 778));
    assert_int_equal(offset_gaps_missing_since(&c, MINUTE + 1, NULL), 0);
    offset_gaps_add(&c, 777, 0, 3 * MINUTE);
    offset_gaps_add(&c, 777, 0, 3 * MINUTE);
    assert_int_equal(offset_gaps_missing(&c), 0);
}

TEST(the_order_of_reading_makes_no_difference)
{
    enum { COUNT = 3000 };
    static int64_t offsets[COUNT];
    struct rng rng;

    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct offset_gaps c = {0};
        uint64_t missing = 0;
        int n = 0;

        rng_seed(&rng, seed);
        for (int64_t i = 0; i < COUNT; i++) {
            if (i == 0 || i == COUNT - 1 || i % 40)
                offsets[n++] = i;
            else
                missing++;
        }
        for (int i = n - 1; i > 0; i--) {
            int j = (int)rng_range(&rng, i > 30 ? i - 30 : 0, i);
            int64_t swap = offsets[i];

            offsets[i] = offsets[j];
            offsets[j] = swap;
        }
        for (int i = 0; i < n; i++)
            offset_gaps_add(&c, offsets[seed % 2 ? i : n - 1 - i], 0, 0);
        assert_int_equal(offset_gaps_missing(&c), missing);
    }
}

/* Compares the counts with a map of single offsets, for random ranges. */
TEST(offsets_that_hold_no_record_are_not_missing)
{
    enum { COUNT = 400 };
    struct rng rng;

    for (uint64_t seed = 1; seed <= 200; seed++) {
        bool is_known[COUNT] = {false};
        struct offset_gaps c = {0};
        int64_t first = COUNT;
        int64_t highest = -1;

        rng_seed(&rng, seed);
        for (int n = 0; n < 60; n++) {
            int64_t offset = rng_range(&rng, 0, COUNT - 1);
            int64_t skipped = rng_range(&rng, 0, offset < 9 ? offset : 9);
            uint64_t missing = 0;

            offset_gaps_add(&c, offset, skipped, 0);
            for (int64_t i = offset - skipped; i <= offset; i++)
                is_known[i] = true;
            first = offset - skipped < first ? offset - skipped : first;
            highest = offset > highest ? offset : highest;
            for (int64_t i = first; i <= highest; i++) {
                missing += !is_known[i];
                assert_int_equal(offset_gaps_is_missing(&c, i), !is_known[i]);
            }
            assert_int_equal(offset_gaps_missing(&c), missing);
        }
    }
}

TEST(what_a_journal_says_is_gone_is_missing_unless_it_was_recorded)
{
    struct offset_gaps c = {0};

    offset_gaps_skip(&c, 10, 20, 0);
    assert_int_equal(offset_gaps_missing(&c), 10);
    offset_gaps_add(&c, 20, 0, 0);
    offset_gaps_skip(&c, 15, 20, 0);
    assert_int_equal(offset_gaps_missing(&c), 10);
    offset_gaps_add(&c, 12, 0, 0);
    assert_int_equal(offset_gaps_missing(&c), 9);
    offset_gaps_skip(&c, 15, 31, 0);
    assert_int_equal(offset_gaps_missing(&c), 19);
    assert_int_equal(c.highest, 30);
}

TEST(more_holes_than_places_are_still_counted)
{
    struct offset_gaps c = {0};

    for (int64_t i = 0; i <= 2000; i += 2)
        offset_gaps_add(&c, i, 0, 0);
    assert_int_equal(c.count, OFFSET_GAPS_MAX);
    assert_int_equal(offset_gaps_missing(&c), 1000);
    offset_gaps_add(&c, 1999, 0, 0);
    assert_int_equal(offset_gaps_missing(&c), 999);
    offset_gaps_add(&c, INT64_MAX, 0, 0);
    assert_int_equal(c.highest, INT64_MAX);
}
