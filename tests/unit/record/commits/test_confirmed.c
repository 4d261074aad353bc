#include "record/commits/confirmed.h"

#include <string.h>

#include "support/test.h"

static struct range_word word_of(struct confirmed *c)
{
    struct range_word word = {0};

    confirmed_take_news(c, &word);
    confirmed_release(c);
    return word;
}

TEST(the_word_names_exactly_what_was_added_before_the_end_in_whatever_order)
{
    for (int64_t step = 1; step < 101; step++) {
        struct confirmed c = {.end = 90};
        bool is_added[101] = {0};
        struct range_word word;

        for (int64_t i = 0; i < 70; i++) {
            confirmed_add(&c, i * step % 101);
            is_added[i * step % 101] = true;
        }
        word = word_of(&c);
        for (int64_t offset = 0; offset < 101; offset++)
            assert_int_equal(range_word_has(&word, offset), is_added[offset] && offset < 90);
    }
}

TEST(neighbours_become_one_range_as_the_manual_says)
{
    struct confirmed c = {.end = 100};

    confirmed_add(&c, 12);
    confirmed_add(&c, 14);
    confirmed_add(&c, 10);
    confirmed_add(&c, 11);
    assert_string_equal(word_of(&c).text, "KDBB");
}

TEST(a_word_that_is_full_lacks_the_last_offsets_and_names_no_wrong_one)
{
    struct confirmed c = {.end = INT64_MAX};
    struct range_word word;

    for (int64_t offset = 1000; offset < 3000; offset += 2)
        confirmed_add(&c, offset);
    word = word_of(&c);
    for (int64_t offset = 0; offset < 3000; offset++)
        assert_int_equal(range_word_has(&word, offset),
                         offset >= 1000 && offset < 1510 && offset % 2 == 0);
}

TEST(the_next_owner_keeps_the_last_ranges_before_its_first_unfinished_record)
{
    struct confirmed c = {.end = 1000};
    struct range_word word;

    for (int64_t offset = 0; offset < 1000; offset++)
        if (offset % 10 < 5)
            confirmed_add(&c, offset);
    word = word_of(&c);
    confirmed_inherit(&c, &word, 502);
    word = word_of(&c);
    for (int64_t offset = 0; offset < 1000; offset++)
        assert_int_equal(range_word_has(&word, offset),
                         offset >= 350 && offset < 502 && offset % 10 < 5);
}

TEST(a_word_that_cannot_be_read_names_nothing)
{
    static const struct range_word words[] = {{""}, {"A"}, {"A!"}, {"Ag"}, {"B____________H"}};

    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
        assert_false(range_word_has(&words[i], 1));
}
