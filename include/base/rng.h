#pragma once

#include <stddef.h>
#include <stdint.h>

/* A small random generator that gives the same numbers for the same seed on every machine. Not for
 * secrets. xoshiro256** seeded by splitmix64, by Blackman and Vigna (https://prng.di.unimi.it). */
struct rng {
    uint64_t s[4];
};

void rng_seed(struct rng *r, uint64_t seed);

/* Returns a seed from the operating system, different in each run. */
uint64_t rng_random_seed(void);

uint64_t rng_next(struct rng *r);

/* Uniform in [0, 1). */
double rng_unit(struct rng *r);

/* Uniform in [lo, hi], both included; lo <= hi. */
int64_t rng_range(struct rng *r, int64_t lo, int64_t hi);

/* Returns one of the texts of a list that ends with NULL and has at least one text. */
const char *rng_pick(struct rng *r, const char *const *list);

/* Turns a number into a random-looking one, the same for the same `x` (a splitmix64 step). */
uint64_t rng_mix(uint64_t x);
