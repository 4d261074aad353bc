#pragma once

#include <stddef.h>
#include <stdint.h>

/* Counts orders instead of their records, by the hashes of their ids. There may be hundreds of
 * thousands, so this is one flat table. Pure. */

struct slot;

struct order_set {
    uint32_t *hashes; /* 0 is a free place */
    size_t size;
    size_t count;
};

/* Returns an empty set, to which at most `max` different orders may be added. */
struct order_set order_set_for(size_t max);
void order_set_release(struct order_set *s);
#define LOCAL_ORDER_SET [[gnu::cleanup(order_set_release)]] struct order_set

/* Returns true if the order is new. */
bool order_set_add(struct order_set *s, uint32_t hash);

/* A record without an order id counts as an order of its own. */
uint32_t order_set_hash(const struct slot *slot);
