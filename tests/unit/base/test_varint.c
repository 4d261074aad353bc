#include "base/varint.h"

#include "support/test.h"

/* Returns how many bytes the number has, or -1. */
static int64_t read_one(const char *bytes, size_t len, uint64_t *bits)
{
    const char *at = bytes;

    return varint_read(&at, bytes + len, bits) ? at - bytes : -1;
}

TEST(a_number_ends_at_its_first_small_byte)
{
    uint64_t bits;

    assert_int_equal(read_one("\x96\x01\x7f", 3, &bits), 2);
    assert_int_equal(bits, 150);
    assert_int_equal(read_one("\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", 10, &bits), 10);
    assert_int_equal(varint_signed(bits), INT64_MIN);
}

TEST(a_number_that_is_cut_off_or_too_long_is_refused)
{
    uint64_t bits;

    assert_int_equal(read_one("\x01", 0, &bits), -1);
    assert_int_equal(read_one("\x96\x01", 1, &bits), -1);
    assert_int_equal(read_one("\x80\x80\x80\x80\x80\x80\x80\x80\x80\x80\x01", 11, &bits), -1);
}
