#include "history/liveness/past_outages.h"

#include <string.h>

static int64_t length_ms(const struct past_outage *o)
{
    return o->until_ms - o->since_ms;
}

void past_outages_add(struct past_outages *p, const struct past_outage *outage)
{
    struct past_outage *shortest = p->all;

    if (p->count == PAST_OUTAGES_MAX) {
        for (int i = 1; i < PAST_OUTAGES_MAX / 2; i++)
            if (length_ms(&p->all[i]) < length_ms(shortest))
                shortest = &p->all[i];
        p->count--;
        memmove(shortest, shortest + 1, (size_t)(p->all + p->count - shortest) * sizeof(*shortest));
    }
    p->all[p->count++] = *outage;
}

const struct past_outage *past_outages_find(const struct past_outages *p, int64_t min_ms)
{
    for (int i = p->count - 1; i >= 0; i--)
        if (length_ms(&p->all[i]) >= min_ms)
            return &p->all[i];
    return NULL;
}
