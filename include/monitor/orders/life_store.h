#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/orders/life.h"

/* The orders that the monitor follows. There may be millions, so they lie in memory one after the
 * other. A pointer to one is valid until the next life_put. Pure. */

#define LIFE_EVENTS_MAX 255

struct life {
    unsigned words : 15; /* of 8 bytes, which it takes: set by life_put */
    bool is_second : 1;  /* another shop has the same id: the customer tells them apart */
    uint16_t steps_gone; /* changes of its status before the first event, which stay counted */
    uint16_t topic_hash; /* of the topic that named the customer */
    uint8_t count;       /* of events; 0: the order has left this place */
    uint8_t currency;
    double total; /* NAN: unknown */
    struct life_event
        events[]; /* the latest is the last one; then id and customer, each with NUL */
};

struct life_store {
    size_t count; /* of orders */
    uint64_t *words;
    size_t used, capacity; /* of the words */
    size_t left;           /* of the used ones, by orders that have left their place */
    uint32_t *slots;       /* by a hash of the id: the first word of an order */
    uint8_t *tags;         /* in the memory of `slots`: a byte of each one's hash; 0: it is free */
    size_t slot_count;     /* a power of two, at least twice `count` */
};

const char *life_id(const struct life *o);
const char *life_customer(const struct life *o);

/* Finds an order, or returns NULL. `customer` is NULL for the first shop with this id. */
struct life *life_find(const struct life_store *s, const char *id, const char *customer);

/* Finds an order by the lower `bits` of the stable_hash of its id, at least 32; or returns NULL. */
struct life *life_find_hash(const struct life_store *s, uint64_t hash, int bits);

/* Adds an order, or puts it in place of `old`, which has the same id. The events and the texts are
 * copied; they must not be those in the store. If it takes no more than `old`, the others stay
 * where they are. */
void life_put(struct life_store *s, struct life *old, const struct life *head,
              const struct life_event *events, const char *id, const char *customer);

/* Returns the order after `o`, or the first one if that is NULL; NULL after the last one. */
struct life *life_next(const struct life_store *s, const struct life *o);

/* Removes the orders whose `count` is 0. The others move. */
void life_store_tidy(struct life_store *s);
void life_store_release(struct life_store *s);
