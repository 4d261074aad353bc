#pragma once

/* A doubly linked queue that allocates nothing. An item is a struct whose first member is a
 * `struct queue_link`, and it is in one queue at a time. It replaces <sys/queue.h>, which musl
 * lacks. */

struct queue_link {
    void *previous, *next; /* items, or NULL */
};

/* Begin with `= {0}`. */
struct queue {
    void *first, *last; /* items, or NULL */
};

static inline bool queue_is_empty(const struct queue *q)
{
    return !q->first;
}

/* Adds `item` at the end. */
void queue_add(struct queue *q, void *item);

/* Takes out `item`, which must be in this queue. */
void queue_remove(struct queue *q, void *item);

/* Moves all items of `from` to the end of `q`. */
void queue_take_all(struct queue *q, struct queue *from);
