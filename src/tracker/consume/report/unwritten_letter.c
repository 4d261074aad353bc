#include "tracker/consume/report/unwritten_letter.h"

#include <inttypes.h>

#include "base/utf8.h"

static const struct slot *find_slot(const struct consume *c)
{
    const struct slot *slot = NULL;

    for (size_t i = 0; !slot && i < c->lane_count; i++)
        slot = lane_find_letter(c->lanes[i]);
    return slot;
}

/* An order that waits for its next attempt would be sent again anyway. */
static bool would_be_repeated(const struct slot *slot)
{
    if (slot->state == SLOT_SETTLED)
        return slot->line.attempts > 0;
    return slot->state == SLOT_ATTEMPTING || slot->sends > 0;
}

static size_t count_repeats(const struct consume *c)
{
    size_t count = 0;

    for (size_t i = 0; i < c->lane_count; i++) {
        const struct slots *s = &c->lanes[i]->slots;

        for (size_t k = 0; k < s->count; k++)
            count += would_be_repeated(slots_at(s, k));
        ARRAY_EACH (late, &s->late)
            count += would_be_repeated(*late);
    }
    return count;
}

static void remember(struct unwritten_letter *l, const struct slot *slot, size_t repeats)
{
    LOCAL_STRBUF name = {0};

    l->partition = slot->message.partition;
    l->offset = slot->message.offset;
    if (repeats > 1)
        strbuf_addf(&name, "%zu orders, among them ", repeats);
    if (slot->order.id)
        strbuf_addf(&name, "order %.200s", slot->order.id);
    else
        strbuf_addf(&name, "offset %" PRId64 " of partition %" PRId32, l->offset, l->partition);
    utf8_copy(l->name, sizeof(l->name), name.data);
}

const char *unwritten_letter_find(struct unwritten_letter *l, const struct consume *c)
{
    const struct slot *slot = find_slot(c);

    if (slot)
        remember(l, slot, count_repeats(c));
    else if (c->lane_count > 0 && !c->is_revoking)
        *l->name = '\0';
    return *l->name ? l->name : NULL;
}

void unwritten_letter_settle(struct unwritten_letter *l, const struct message *m)
{
    if (m->partition == l->partition && m->offset == l->offset)
        *l->name = '\0';
}
