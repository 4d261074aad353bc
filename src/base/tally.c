#include "base/tally.h"

/* Absurd totals must not overflow a signed number. */
static int64_t add_wrapping(int64_t a, int64_t b)
{
    return (int64_t)((uint64_t)a + (uint64_t)b);
}

void tally_add(struct tally *t, int64_t period, int64_t count, int64_t amount)
{
    struct tally_slot *s = &t->slots[(uint64_t)period % TALLY_PERIODS];

    if (s->period < period)
        *s = (struct tally_slot){.period = period};
    if (s->period != period)
        return;
    s->count += count;
    s->amount = add_wrapping(s->amount, amount);
}

struct tally_slot tally_sum(const struct tally *t, int64_t first, int64_t last)
{
    struct tally_slot sum = {0};

    for (int i = 0; i < TALLY_PERIODS; i++) {
        const struct tally_slot *s = &t->slots[i];

        if (s->period < first || s->period > last)
            continue;
        sum.count += s->count;
        sum.amount = add_wrapping(sum.amount, s->amount);
    }
    return sum;
}
