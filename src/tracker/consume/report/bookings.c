#include "tracker/consume/report/bookings.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/mem.h"

#define RING_SIZE 16384

struct booking {
    uint32_t order;
    struct rule_subject record;
    int64_t ended_ms;
};

void bookings_add(struct bookings *b, const char *id, const struct message *m, int64_t wall_ms)
{
    if (!b->ring)
        b->ring = mem_alloc_array(RING_SIZE, sizeof(*b->ring));
    b->ring[b->count++ % RING_SIZE] = (struct booking){
        order_rules_hash(id), {m->partition, m->offset, m->timestamp_ms, false}, wall_ms};
}

void bookings_release(struct bookings *b)
{
    free(b->ring);
    *b = (struct bookings){0};
}

void bookings_find_too_late(const struct bookings *b, const struct order_rules *rules,
                            struct too_late *out)
{
    for (size_t i = 0; i < MIN(b->count, RING_SIZE); i++) {
        const struct booking *at = &b->ring[i];

        too_late_add(out, at->order,
                     order_rules_find_between(rules, at->order, at->record, at->ended_ms));
    }
}
