#include "tracker/processor/command/pending.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "record/record_id.h"
#include "tracker/processor/command/exchange.h"

void pending_release(struct pending_queue *q)
{
    free(q->items);
    *q = (struct pending_queue){0};
}

/* Moves the older requests up: there are few, since most answers come in order. */
void pending_remove(struct pending_queue *q, struct pending *p)
{
    struct pending *first = &q->items[q->first];

    memmove(first + 1, first, (size_t)(p - first) * sizeof(*p));
    q->first++;
}

static void make_room(struct pending_queue *q)
{
    if (q->first > 0) {
        q->end -= q->first;
        memmove(q->items, q->items + q->first, q->end * sizeof(*q->items));
        q->first = 0;
    }
    if (2 * q->end < q->cap)
        return;
    q->cap = q->cap ? 2 * q->cap : 64;
    q->items = mem_realloc_array(q->items, q->cap, sizeof(*q->items));
}

void pending_add(struct pending_queue *q, const struct attempt *a, uint64_t first_byte)
{
    const struct record_id *id = a->id;
    const uint64_t first_place = exchange_id_hash(id->text, id->place_len);
    uint64_t place = first_place;

    if (id->is_redriven) {
        struct message m = *a->message;
        struct record_id here;

        m.has_short_id = true;
        here = record_id_of(&m);
        place = exchange_id_hash(here.text, strlen(here.text));
    }
    if (q->end == q->cap)
        make_room(q);
    q->items[q->end++] = (struct pending){.tag = a->tag,
                                          .id = exchange_id_hash(id->text, strlen(id->text)),
                                          .place = place,
                                          .first_place = first_place,
                                          .partition = a->message->partition,
                                          .offset = a->message->offset,
                                          .first_byte = first_byte,
                                          .is_deferred = a->is_late};
}

/* Some commands answer with a short id: they build it from topic, partition and offset, or cut it
 * off the id. These are two places if the record was redriven. */
struct pending *pending_find(const struct pending_queue *q, uint64_t id)
{
    struct pending *found = NULL;

    for (size_t i = q->first; i < q->end; i++) {
        struct pending *p = &q->items[i];

        if (p->id == id || p->place == id)
            return p;
        if (p->first_place == id)
            found = p;
    }
    return found;
}
