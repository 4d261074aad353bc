#include "monitor/orders/record_list.h"

#include "base/rng.h"
#include "support/test.h"

#define OFFSETS 5000

static struct listed_record record_at(int64_t offset)
{
    uint64_t bits = rng_mix((uint64_t)offset);

    return (struct listed_record){.offset = offset,
                                  .time_ms = INT64_C(1795341600000) + offset,
                                  .value = bits >> (64 - RECORD_VALUE_BITS),
                                  .order = rng_mix(bits) >> (64 - RECORD_ORDER_BITS),
                                  .key = bits % (1 << RECORD_KEY_BITS)};
}

TEST(records_in_any_order_are_counted_once_and_found_as_they_were_added)
{
    struct record_list list = {0};
    bool is_there[OFFSETS] = {false};
    int64_t count = 0;
    struct rng rng;

    rng_seed(&rng, 1);
    for (int i = 0; i < OFFSETS; i++) {
        struct listed_record r = record_at(rng_range(&rng, 0, OFFSETS - 1));

        assert_int_equal(record_list_add(&list, &r), !is_there[r.offset]);
        is_there[r.offset] = true;
    }
    for (int64_t offset = OFFSETS - 1; offset >= 0; offset--) {
        struct listed_record wanted = record_at(offset);
        struct listed_record r;

        count += is_there[offset];
        assert_int_equal(record_list_count(&list, offset, INT64_MAX), count);
        if (!is_there[offset])
            continue;
        assert_true(record_list_first(&list, offset, &r));
        assert_true(r.offset == offset && r.time_ms == wanted.time_ms && r.value == wanted.value &&
                    r.order == wanted.order && r.key == wanted.key);
    }
    record_list_release(&list);
}

TEST(forgotten_records_keep_their_number_and_are_not_added_again)
{
    struct record_list list = {0};
    struct listed_record r;

    for (int64_t offset = 0; offset < OFFSETS; offset++) {
        r = record_at(offset);
        record_list_add(&list, &r);
    }
    assert_int_equal(record_list_forget(&list, record_at(1100).time_ms), 1024);
    assert_int_equal(record_list_count(&list, 100, 2000), 1900);
    assert_true(record_list_first(&list, 700, &r));
    assert_true(r.is_forgotten);
    assert_false(record_list_add(&list, &r));
    record_list_release(&list);
}

TEST(offsets_may_be_far_apart)
{
    static const int64_t offsets[] = {5, INT64_MAX - 1, (1 << 24) + 4, (1 << 24) + 5, 1 << 24, 0};
    struct record_list list = {0};
    struct listed_record r;

    for (size_t i = 0; i < 6; i++)
        assert_true(record_list_add(&list, &(struct listed_record){.offset = offsets[i]}));
    for (size_t i = 0; i < 6; i++) {
        assert_true(record_list_first(&list, offsets[i], &r));
        assert_int_equal(r.offset, offsets[i]);
    }
    assert_int_equal(record_list_count(&list, 0, INT64_MAX), 6);
    record_list_release(&list);
}

TEST(a_record_may_fall_between_the_halves_of_a_full_block)
{
    struct record_list list = {0};
    struct listed_record r;

    for (int64_t i = 0; i < 512; i++)
        record_list_add(&list, &(struct listed_record){.offset = i < 256 ? i : 1000 + i});
    assert_true(record_list_add(&list, &(struct listed_record){.offset = 256}));
    assert_true(record_list_first(&list, 256, &r));
    assert_int_equal(r.offset, 256);
    assert_int_equal(record_list_count(&list, 1256, 2000), 256);
    record_list_release(&list);
}
