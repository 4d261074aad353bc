#include "tracker/consume/report/order_set.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/mem.h"
#include "record/actions/order_rule.h"
#include "tracker/consume/slots.h"

struct order_set order_set_for(size_t max)
{
    size_t size = 2 * max + 1;

    return (struct order_set){.hashes = mem_alloc_array(size, sizeof(uint32_t)), .size = size};
}

void order_set_release(struct order_set *s)
{
    free(s->hashes);
}

bool order_set_add(struct order_set *s, uint32_t hash)
{
    size_t i = (hash * UINT64_C(0x9e3779b1)) % s->size;

    hash = MAX(hash, 1);
    while (s->hashes[i] != 0 && s->hashes[i] != hash)
        i = (i + 1) % s->size;
    if (s->hashes[i] == hash)
        return false;
    s->hashes[i] = hash;
    s->count++;
    return true;
}

uint32_t order_set_hash(const struct slot *slot)
{
    const char *id = slot->order.id;

    if (!id)
        return (uint32_t)slot->message.offset ^ (uint32_t)slot->message.partition << 22;
    return order_rules_hash(id);
}
