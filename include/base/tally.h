#pragma once

#include <stdint.h>

/* Counters for each of the last TALLY_PERIODS periods of time. A period is a number since 1970, for
 * example of a second: the user chooses the length. */

#define TALLY_PERIODS 64

struct tally_slot {
    int64_t period;
    int64_t count;
    int64_t amount; /* another number to sum up, such as a value */
};

struct tally {
    struct tally_slot slots[TALLY_PERIODS];
};

/* Adds to the counters of a period, unless a later one has taken its slot. */
void tally_add(struct tally *t, int64_t period, int64_t count, int64_t amount);

/* Sums up the periods from `first` to `last`, both included. */
struct tally_slot tally_sum(const struct tally *t, int64_t first, int64_t last);
