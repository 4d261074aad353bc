#include "base/packing.h"

#include "support/test.h"

TEST(numbers_and_texts_come_back_as_they_were)
{
    static const int64_t numbers[] = {0, -1, 63, 64, -65, INT64_MAX, INT64_MIN};
    const size_t count = sizeof(numbers) / sizeof(*numbers);
    LOCAL_STRBUF bytes = {0};
    struct unpacker u;

    pack_numbers(&bytes, numbers, count);
    pack_text(&bytes, NULL);
    pack_text(&bytes, "");
    pack_text(&bytes, "paid");
    u = unpack_begin(bytes.data, bytes.len);
    for (size_t i = 0; i < count; i++)
        assert_int_equal(unpack_number(&u), numbers[i]);
    assert_null(unpack_text(&u, NULL));
    assert_string_equal(unpack_text(&u, NULL), "");
    assert_string_equal(unpack_text(&u, NULL), "paid");
    assert_false(unpack_has_more(&u) || u.is_damaged);
}

TEST(bytes_that_are_cut_off_anywhere_are_damaged)
{
    LOCAL_STRBUF bytes = {0};

    PACK_NUMBERS(&bytes, INT64_MAX);
    pack_text(&bytes, "paid");
    for (size_t len = 0; len < bytes.len; len++) {
        struct unpacker u = unpack_begin(bytes.data, len);

        unpack_number(&u);
        assert_null(unpack_text(&u, NULL));
        assert_true(u.is_damaged);
    }
}
