#pragma once

#include <stddef.h>
#include <stdint.h>

#include "port/processor.h"
#include "tracker/processor/command/ignored_line.h"

/* The requests that one worker has not answered yet, in the order in which they were sent. An
 * answer names its request by an id, and answers may come in any order. Pure. */

/* A copy of an order, because the command's error may quote it. */
struct pending_order {
    struct order_facts facts;   /* only the body, and the id and the status, which may be "" */
    struct pending_order *next; /* that was answered */
    bool is_parsed;             /* see quoted_orders.h */
    char texts[];
};

/* A request that has no answer yet. */
struct pending {
    uint64_t tag;
    struct pending_order *order;
    uint64_t id;          /* the exchange_id_hash of its id */
    uint64_t place;       /* likewise, of its short id */
    uint64_t first_place; /* likewise, of the first three parts of its id */
    int32_t partition;
    int64_t offset;
    uint64_t first_byte; /* where it begins in the input of the process */
    int64_t error_ms;    /* when a line had its id and an error or no JSON; 0: none had */
    bool is_deferred;    /* see `is_late` in struct attempt */
    bool has_timed_out;
    bool is_overtaken;         /* a later request was answered while this was the oldest */
    enum ignored_kind ignored; /* of the lines that may have been meant as its answer */
};

/* Begin with `= {0}`. A request is valid until the next one is added or removed. */
struct pending_queue {
    struct pending *items;
    size_t first; /* index of the oldest request */
    size_t end;   /* index after the newest request */
    size_t cap;

    /* The orders of the last answers, the oldest first. A command may log one after its answer. */
    struct pending_order *answered, *last_answered;
    size_t answered_count, answered_bytes;
};

void pending_release(struct pending_queue *q);

static inline size_t pending_count(const struct pending_queue *q)
{
    return q->end - q->first;
}

/* Returns NULL if the queue is empty. */
static inline struct pending *pending_oldest(const struct pending_queue *q)
{
    return q->first < q->end ? &q->items[q->first] : NULL;
}

/* Notes the request that was sent for this attempt. */
void pending_add(struct pending_queue *q, const struct attempt *a, uint64_t first_byte);

/* Returns the request that an answer with this exchange_id_hash belongs to, or NULL. */
struct pending *pending_find(const struct pending_queue *q, uint64_t id);

void pending_remove(struct pending_queue *q, struct pending *p);
