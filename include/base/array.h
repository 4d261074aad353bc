#pragma once

#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* A growing array of any type. A zeroed one is empty, and free(a.items) releases it.
 *
 *     ARRAY(struct row) rows = {0};
 *
 *     *array_add(&rows) = row;
 *     ARRAY_EACH (r, &rows)
 *         print(r);
 *
 * The macros evaluate their arguments more than once. */

#define ARRAY(type)             \
    struct {                    \
        type *items;            \
        size_t count, capacity; \
    }

/* Appends a zeroed element and returns its address. The other elements may move. */
#define array_add(a)                                                                               \
    ((a)->items = array_grow((a)->items, (a)->count, &(a)->capacity, sizeof(typeof(*(a)->items))), \
     &(a)->items[(a)->count++])

/* Removes the element at `e`. The later ones move up. */
#define array_remove(a, e) \
    memmove(e, (e) + 1, (size_t)((a)->items + --(a)->count - (e)) * sizeof(*(e)))

/* A loop in which `e` points to each element. The array must not grow meanwhile. */
// NOLINTBEGIN(bugprone-macro-parentheses): `e` is the name of a declaration
#define ARRAY_EACH(e, a) \
    for (typeof(*(a)->items) *e = (a)->items; e && e < (a)->items + (a)->count; e++)

// NOLINTEND(bugprone-macro-parentheses)
#define array_sort(a, compare) \
    array_sort_items((a)->items, (a)->count, sizeof(typeof(*(a)->items)), compare)

/* -1, 0 or 1, for the comparison of two numbers in a sort. */
#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

/* For array_sort and bsearch, with elements of the type int64_t or const char *. */
int array_compare_numbers(const void *a, const void *b);
int array_compare_texts(const void *a, const void *b);

void array_sort_numbers(int64_t *numbers, size_t count);

/* For the macros. */
void *array_grow(void *items, size_t count, size_t *capacity, size_t size);
void array_sort_items(void *items, size_t count, size_t size,
                      int (*compare)(const void *, const void *));
