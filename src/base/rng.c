#include "base/rng.h"

#include <assert.h>
#include <sys/random.h>

#include "base/stable_hash.h"

uint64_t rng_mix(uint64_t x)
{
    return stable_hash_number(x);
}

void rng_seed(struct rng *r, uint64_t seed)
{
    for (int i = 0; i < 4; i++)
        r->s[i] = rng_mix(seed + (uint64_t)i * UINT64_C(0x9e3779b97f4a7c15));
}

uint64_t rng_random_seed(void)
{
    uint64_t seed = 0;
    ssize_t n = getrandom(&seed, sizeof(seed), 0);

    assert(n == (ssize_t)sizeof(seed)); /* so few bytes are always given */
    return seed;
}

static uint64_t rotate_left(uint64_t x, int k)
{
    return (x << k) | (x >> (64 - k));
}

uint64_t rng_next(struct rng *r)
{
    uint64_t *s = r->s;
    uint64_t result = rotate_left(s[1] * 5, 7) * 9;
    uint64_t t = s[1] << 17;

    s[2] ^= s[0];
    s[3] ^= s[1];
    s[1] ^= s[2];
    s[0] ^= s[3];
    s[2] ^= t;
    s[3] = rotate_left(s[3], 45);
    return result;
}

double rng_unit(struct rng *r)
{
    return (double)(rng_next(r) >> 11) * 0x1.0p-53;
}

int64_t rng_range(struct rng *r, int64_t lo, int64_t hi)
{
    assert(lo <= hi);
    return lo + (int64_t)(rng_next(r) % ((uint64_t)(hi - lo) + 1));
}

const char *rng_pick(struct rng *r, const char *const *list)
{
    int64_t count = 0;

    while (list[count])
        count++;
    return list[rng_range(r, 0, count - 1)];
}
