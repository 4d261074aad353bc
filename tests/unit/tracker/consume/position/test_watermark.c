#include <stddef.h>
#include <stdint.h>

#include "support/test.h"
#include "tracker/consume/position/watermark.h"

static int set_up(void **state)
{
    static struct watermark t;

    watermark_init(&t);
    *state = &t;
    return 0;
}

static int tear_down(void **state)
{
    watermark_release(*state);
    return 0;
}

EACH_TEST(set_up, tear_down)

TEST(only_what_is_durable_may_be_stored)
{
    struct watermark *t = *state;

    assert_int_equal(watermark_take_durable(t, 100), -1);
    for (uint64_t batch = 1; batch <= 20; batch++)
        watermark_add(t, 2 * batch, (int64_t)batch * 10);
    assert_int_equal(watermark_take_durable(t, 1), -1);
    assert_int_equal(watermark_take_durable(t, 2), 10);
    assert_int_equal(watermark_take_durable(t, 2), -1);
    assert_int_equal(watermark_take_durable(t, 11), 50);
    assert_int_equal(watermark_take_durable(t, 11), -1);
    watermark_add(t, 42, 500);
    assert_int_equal(watermark_take_durable(t, UINT64_MAX), 500);
    assert_true(watermark_is_durable(t));
}

TEST(what_is_not_durable_remains)
{
    struct watermark *t = *state;

    t->durable = 10;
    assert_int_equal(watermark_remaining(t), 0);
    assert_true(watermark_is_durable(t));
    t->mark.next = 12;
    assert_int_equal(watermark_remaining(t), 2);
    watermark_hand_over(t, 1);
    t->mark.next = 13;
    assert_int_equal(watermark_remaining(t), 3);
    assert_int_equal(watermark_take_durable(t, 1), 12);
    assert_int_equal(watermark_remaining(t), 1);
    watermark_hand_over(t, 2);
    assert_int_equal(watermark_remaining(t), 1);
    assert_false(watermark_is_durable(t));
    assert_int_equal(watermark_take_durable(t, 2), 13);
    assert_int_equal(watermark_remaining(t), 0);
    assert_true(watermark_is_durable(t));
}

TEST(only_the_first_batch_of_a_rewind_begins_again)
{
    struct watermark *t = *state;

    t->durable = 3;
    t->mark.next = 3; /* after a line about offsets without a record */
    t->mark.begins_again = true;
    watermark_hand_over(t, 1);
    assert_false(t->mark.begins_again);
    assert_int_equal(watermark_remaining(t), 0);
    assert_false(watermark_is_durable(t));
    assert_int_equal(watermark_take_durable(t, 0), -1);
    assert_int_equal(watermark_take_durable(t, 1), 3);
}
