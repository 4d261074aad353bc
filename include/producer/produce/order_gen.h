#pragma once

#include <stdint.h>

#include "base/rfc3339.h"
#include "base/rng.h"
#include "base/strbuf.h"
#include "base/uuid.h"
#include "order/order.h"
#include "producer/produce/order_corruptor.h"
#include "producer/produce/produce.h"

/* Generates varied, realistic orders of about 1 KB.
 *
 * The n-th order depends only on the seed and on n: the same seed gives the same orders, except for
 * metadata.timestamp, which is `now_ms`. `invalid_rate` does not change the orders that are valid.
 *
 * With a life cycle, a message is an event of an order: it was created, paid, packed, shipped or
 * delivered, or cancelled. Each has the whole order. The n-th event depends on the seed and on n.
 */
struct order_gen {
    uint64_t seed;       /* the caller sets this and the next two */
    double invalid_rate; /* the share of invalid orders, 0 to 1 */
    bool has_life_cycle;
    int64_t sequence; /* of the last order; 0: none yet */
    int64_t turn;     /* where the life cycle is */

    /* Of the last message. */
    char order_id[UUID_SIZE]; /* the key */
    char correlation_id[UUID_SIZE];
    struct rfc3339_text timestamp; /* metadata.timestamp */
    struct strbuf value; /* JSON, unless the order was made invalid; the caller releases it */
    const struct order_corruptor *corruptor; /* made the order invalid; NULL: it is valid */
};

/* The `next` of a struct produce_input, `gen` is the generator: never fails. The first order has
 * sequence 1. The item borrows the members above. */
enum produce_next order_gen_next(void *gen, int64_t now_ms, struct produce_item *item,
                                 struct err *e);
