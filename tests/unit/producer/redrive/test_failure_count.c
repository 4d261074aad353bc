#include "producer/redrive/failure_count.h"

#include <string.h>

#include "support/test.h"

#define ORDER "{\"id\":7,\"count\":2}"

static bool is_lost(const char *value, struct header header)
{
    const struct message letter = {.value = value,
                                   .value_len = strlen(value),
                                   .headers = &header,
                                   .header_count = header.name != NULL};
    const struct message original = {.value = ORDER, .value_len = strlen(ORDER)};
    struct arena arena = {0};
    bool result = failure_counts_are_lost(failure_counts_find(&letter, &arena), &original);

    arena_release(&arena);
    return result;
}

TEST(a_small_number_that_the_original_lacks_may_count_failures)
{
    assert_true(is_lost(ORDER, (struct header){"x-retries", "2", 1}));
    assert_true(is_lost(ORDER, (struct header){"attempts", "\0\0\0\3", 4}));
    assert_true(is_lost("{\"id\":7,\"count\":2,\"meta\":{\"tries\":1}}", (struct header){0}));
    assert_true(is_lost("{\"id\":7,\"count\":3}", (struct header){0}));
    assert_true(is_lost(ORDER, (struct header){"mount", "12", 2})); /* 'm' ^ 12 is 'c' ^ 2 */
}

TEST(the_numbers_of_the_order_and_large_ones_count_nothing)
{
    assert_false(is_lost(ORDER, (struct header){"status", "503", 3}));
    assert_false(
        is_lost("{\"partition\":0,\"schemaVersion\":2}", (struct header){"x-offset", "7", 1}));
    assert_false(is_lost("{\"error\":\"no\",\"payload\":" ORDER "}", (struct header){0}));
}
