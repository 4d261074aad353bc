#pragma once

#include <stdint.h>

/* A histogram of integers. Each value below 128 has its own bucket. Above, the width of a bucket is
 * at most 1/64 of its values, so that a quantile is off by at most 0.8 %. Histograms can be merged,
 * quantiles cannot. A zeroed struct is empty. */

#define HISTOGRAM_LARGEST ((INT64_C(1) << 38) - 1) /* 8 years in milliseconds */
#define HISTOGRAM_BUCKETS (128 + (38 - 7) * 64)

struct histogram {
    uint64_t count;
    uint64_t buckets[HISTOGRAM_BUCKETS];
};

/* Adds one value. A negative one counts as 0, one above HISTOGRAM_LARGEST as HISTOGRAM_LARGEST. */
void histogram_add(struct histogram *h, int64_t value);

/* Returns the value that stands for all those of the same bucket. */
int64_t histogram_round(int64_t value);

/* Adds a value `by` times, or takes it out if `by` is negative. */
void histogram_change(struct histogram *h, int64_t value, int by);

/* Adds all counts of `other`. */
void histogram_merge(struct histogram *h, const struct histogram *other);

/* How many values are at most `value`. The whole bucket of `value` counts. */
uint64_t histogram_count_to(const struct histogram *h, int64_t value);

/* The quantile `q` (0 to 1, 0.5 is the median); -1 if the histogram is empty. */
int64_t histogram_quantile(const struct histogram *h, double q);

/* The median. Of an even number of values it is halfway between the two in the middle, which are
 * far apart if there are few; the quantile 0.5 is the lower one. */
int64_t histogram_median(const struct histogram *h);

/* The share of things that last, given how long those lasted that have ended, and how old the
 * others are: these count only for as long as they have lasted (the estimate of Kaplan and
 * Meier). */
double histogram_share_staying(const struct histogram *ended, const struct histogram *others);
