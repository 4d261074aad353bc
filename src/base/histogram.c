#include "base/histogram.h"

#include <math.h>

/* From 128 on, the range between two powers of two is divided into 64 buckets: the six bits after
 * the leading one select the bucket. */
static int bucket_of(int64_t value)
{
    uint64_t v = value < 0 ? 0 : value > HISTOGRAM_LARGEST ? HISTOGRAM_LARGEST : (uint64_t)value;
    int octave;

    if (v < 128)
        return (int)v;
    octave = 63 - __builtin_clzll(v) - 7;
    return 128 + octave * 64 + (int)(v >> (octave + 1)) - 64;
}

/* The value in the middle of a bucket. */
static int64_t middle_of(int bucket)
{
    int octave;
    int64_t low;

    if (bucket < 128)
        return bucket;
    octave = (bucket - 128) / 64;
    low = ((int64_t)(bucket - 128) % 64 + 64) << (octave + 1);
    return low + (INT64_C(1) << octave);
}

int64_t histogram_round(int64_t value)
{
    return middle_of(bucket_of(value));
}

void histogram_change(struct histogram *h, int64_t value, int by)
{
    h->buckets[bucket_of(value)] += (uint64_t)by;
    h->count += (uint64_t)by;
}

void histogram_add(struct histogram *h, int64_t value)
{
    histogram_change(h, value, 1);
}

void histogram_merge(struct histogram *h, const struct histogram *other)
{
    for (int i = 0; i < HISTOGRAM_BUCKETS; i++)
        h->buckets[i] += other->buckets[i];
    h->count += other->count;
}

uint64_t histogram_count_to(const struct histogram *h, int64_t value)
{
    int last = bucket_of(value);
    uint64_t count = 0;

    for (int i = 0; i <= last && value >= 0; i++)
        count += h->buckets[i];
    return count;
}

/* The value of this rank; the smallest has rank 1. */
static int64_t value_at(const struct histogram *h, uint64_t rank)
{
    uint64_t seen = 0;

    for (int i = 0; i < HISTOGRAM_BUCKETS; i++) {
        seen += h->buckets[i];
        if (seen >= rank)
            return middle_of(i);
    }
    return HISTOGRAM_LARGEST;
}

int64_t histogram_quantile(const struct histogram *h, double q)
{
    uint64_t rank = (uint64_t)ceil(q * (double)h->count);

    return h->count == 0 ? -1 : value_at(h, rank ? rank : 1);
}

int64_t histogram_median(const struct histogram *h)
{
    if (h->count == 0)
        return -1;
    return (value_at(h, (h->count + 1) / 2) + value_at(h, h->count / 2 + 1)) / 2;
}

double histogram_share_staying(const struct histogram *ended, const struct histogram *others)
{
    uint64_t count = ended->count + others->count;
    double share = 1;

    for (int i = 0; i < HISTOGRAM_BUCKETS && count > 0; i++) {
        share *= 1 - (double)ended->buckets[i] / (double)count;
        count -= ended->buckets[i] + others->buckets[i];
    }
    return share;
}
