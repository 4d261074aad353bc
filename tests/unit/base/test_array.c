#include "base/array.h"

#include <stdlib.h>

#include "support/test.h"

static int ascending(const void *a, const void *b)
{
    return COMPARE(*(const int *)a, *(const int *)b);
}

TEST(an_array_grows_by_zeroed_elements_and_can_be_sorted)
{
    ARRAY(int) numbers = {0};
    int next = 1;

    array_sort(&numbers, ascending);
    for (int i = 1000; i > 0; i--)
        *array_add(&numbers) += i;
    array_sort(&numbers, ascending);
    ARRAY_EACH (n, &numbers)
        assert_int_equal(*n, next++);
    assert_int_equal(next, 1001);
    free(numbers.items);
}
