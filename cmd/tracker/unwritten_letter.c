#include "unwritten_letter.h"

#include <inttypes.h>
#include <stdio.h>

static const struct slot *find_slot(const struct consume *c)
{
    const struct slot *slot = NULL;

    for (size_t i = 0; !slot && i < c->lane_count; i++) {
        slot = slots_first(&c->lanes[i]->slots, SLOT_SENDING);
        if (!slot)
            slot = slots_first(&c->lanes[i]->slots, SLOT_BLOCKED);
    }
    return slot;
}

const char *unwritten_letter_find(struct unwritten_letter *l, const struct consume *c)
{
    const struct slot *slot = find_slot(c);

    if (!slot) {
        if (c->lane_count > 0 && !c->is_revoking)
            *l->name = '\0';
        return *l->name ? l->name : NULL;
    }
    l->partition = slot->message.partition;
    l->offset = slot->message.offset;
    if (slot->order.id)
        snprintf(l->name, sizeof(l->name), "order %.200s", slot->order.id);
    else
        snprintf(l->name, sizeof(l->name), "offset %" PRId64 " of partition %" PRId32, l->offset,
                 l->partition);
    return l->name;
}

void unwritten_letter_settle(struct unwritten_letter *l, const struct message *m)
{
    if (m->partition == l->partition && m->offset == l->offset)
        *l->name = '\0';
}
