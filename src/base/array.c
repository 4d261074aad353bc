#include "base/array.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

void *array_grow(void *items, size_t count, size_t *capacity, size_t size)
{
    if (count == *capacity) {
        *capacity = 2 * *capacity + 4;
        items = mem_realloc_array(items, *capacity, size);
    }
    memset((char *)items + count * size, 0, size);
    return items;
}

/* qsort must not get the NULL of an empty array. */
void array_sort_items(void *items, size_t count, size_t size,
                      int (*compare)(const void *, const void *))
{
    if (count > 1)
        qsort(items, count, size, compare);
}

int array_compare_numbers(const void *a, const void *b)
{
    return COMPARE(*(const int64_t *)a, *(const int64_t *)b);
}

int array_compare_texts(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

void array_sort_numbers(int64_t *numbers, size_t count)
{
    array_sort_items(numbers, count, sizeof(*numbers), array_compare_numbers);
}
