#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/histogram.h"
#include "base/mem.h"
#include "base/rng.h"
#include "support/test.h"

static int ascending(const void *a, const void *b)
{
    int64_t x = *(const int64_t *)a;
    int64_t y = *(const int64_t *)b;

    return (x > y) - (x < y);
}

TEST(quantiles_are_within_one_percent_of_the_sorted_values)
{
    static const int64_t largest[] = {10, 127, 128, 1000, 60000, 5000000, 3000000000};
    static const double shares[] = {0, 0.01, 0.25, 0.5, 0.9, 0.95, 0.99, 0.999, 1};
    enum { COUNT = 20000 };
    static int64_t values[COUNT];
    struct rng rng;

    rng_seed(&rng, 3);
    for (size_t k = 0; k < sizeof(largest) / sizeof(largest[0]); k++) {
        struct histogram *h = mem_alloc(sizeof(*h));

        for (int i = 0; i < COUNT; i++) {
            values[i] = rng_range(&rng, 0, largest[k]);
            histogram_add(h, values[i]);
        }
        qsort(values, COUNT, sizeof(values[0]), ascending);
        for (size_t q = 0; q < sizeof(shares) / sizeof(shares[0]); q++) {
            double exact_rank = shares[q] * (double)COUNT;
            int64_t rank = (int64_t)exact_rank + ((double)(int64_t)exact_rank < exact_rank);
            int64_t exact = values[rank ? rank - 1 : 0];
            int64_t got = histogram_quantile(h, shares[q]);

            assert_true(llabs(got - exact) * 100 <= exact);
        }
        free(h);
    }
}

TEST(histograms_add_up)
{
    struct histogram *sum = mem_alloc(sizeof(*sum));
    struct histogram *part = mem_alloc(sizeof(*part));

    assert_int_equal(histogram_quantile(sum, 0.5), -1);
    histogram_add(sum, 5);
    histogram_add(part, 90);
    histogram_add(part, 91);
    histogram_merge(sum, part);
    assert_int_equal(sum->count, 3);
    assert_int_equal(histogram_quantile(sum, 0.5), 90);
    assert_int_equal(histogram_quantile(sum, 1), 91);
    free(sum);
    free(part);
}

TEST(the_median_of_an_even_number_is_between_the_two_in_the_middle)
{
    static const int64_t values[] = {100, 10, 20, 90};
    static const int64_t medians[] = {100, 55, 20, 55};
    struct histogram *h = mem_alloc(sizeof(*h));

    assert_int_equal(histogram_median(h), -1);
    for (int i = 0; i < 4; i++) {
        histogram_add(h, values[i]);
        assert_int_equal(histogram_median(h), medians[i]);
    }
    free(h);
}

TEST(values_outside_are_clamped)
{
    struct histogram *h = mem_alloc(sizeof(*h));

    histogram_add(h, -5);
    assert_int_equal(histogram_quantile(h, 1), 0);
    histogram_add(h, INT64_MAX);
    assert_true(histogram_quantile(h, 1) > HISTOGRAM_LARGEST / 100 * 99);
    free(h);
}
