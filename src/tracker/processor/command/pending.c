#include "tracker/processor/command/pending.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "record/record_id.h"
#include "tracker/processor/command/exchange.h"

#define ANSWERED_MAX       128
#define ANSWERED_MAX_BYTES ((size_t)256 << 10)

static void forget_oldest_answered(struct pending_queue *q)
{
    struct pending_order *oldest = q->answered;

    q->answered = oldest->next;
    q->answered_count--;
    q->answered_bytes -= oldest->facts.body_len;
    free(oldest);
}

static void keep_answered(struct pending_queue *q, struct pending_order *order)
{
    while (q->answered_count >= ANSWERED_MAX || q->answered_bytes > ANSWERED_MAX_BYTES)
        forget_oldest_answered(q);
    *(q->answered ? &q->last_answered->next : &q->answered) = order;
    q->last_answered = order;
    q->answered_count++;
    q->answered_bytes += order->facts.body_len;
}

void pending_release(struct pending_queue *q)
{
    for (size_t i = q->first; i < q->end; i++)
        free(q->items[i].order);
    while (q->answered)
        forget_oldest_answered(q);
    free(q->items);
    *q = (struct pending_queue){0};
}

/* Moves the older requests up: there are few, since most answers come in order. */
void pending_remove(struct pending_queue *q, struct pending *p)
{
    struct pending *first = &q->items[q->first];

    keep_answered(q, p->order);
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

static struct pending_order *copy_order(const struct order_facts *o)
{
    const char *id = o->id ? o->id : "", *status = o->status ? o->status : "";
    size_t len = o->is_json ? o->body_len : 0;
    struct pending_order *copy = mem_alloc(sizeof(*copy) + len + strlen(id) + strlen(status) + 3);
    char *id_copy = copy->texts + len + 1;
    char *status_copy = stpcpy(id_copy, id) + 1;

    stpcpy(status_copy, status);
    memcpy(copy->texts, o->is_json ? o->body : "", len);
    copy->facts = (struct order_facts){.is_json = o->is_json,
                                       .body = copy->texts,
                                       .body_len = len,
                                       .id = id_copy,
                                       .status = status_copy};
    return copy;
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
                                          .order = copy_order(a->order),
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
