#include "base/queue.h"

#include <stddef.h>

/* Makes two items neighbours. NULL stands for an end of the queue. */
static void join(struct queue *q, struct queue_link *left, struct queue_link *right)
{
    if (left)
        left->next = right;
    else
        q->first = right;
    if (right)
        right->previous = left;
    else
        q->last = left;
}

void queue_add(struct queue *q, void *item)
{
    join(q, q->last, item);
    join(q, item, NULL);
}

void queue_remove(struct queue *q, void *item)
{
    const struct queue_link *link = item;

    join(q, link->previous, link->next);
}

void queue_take_all(struct queue *q, struct queue *from)
{
    if (queue_is_empty(from))
        return;
    join(q, q->last, from->first);
    q->last = from->last;
    *from = (struct queue){0};
}
