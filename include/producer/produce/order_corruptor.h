#pragma once

#include <stddef.h>

#include "base/rng.h"
#include "base/strbuf.h"
#include "order/order.h"
#include "order/outcome.h"

/* Makes generated orders invalid on purpose, so that a demonstration has dead letters. */

/* A way to make a valid order invalid. */
struct order_corruptor {
    const char *name;          /* for test messages */
    enum record_reason reason; /* why the tracker must refuse the order */
    int rule;                  /* that it breaks */
    const char *member;        /* that gets another value, as it is written: "name": */
    const char *const *texts;  /* to write, one of them; ends with NULL */
};

extern const struct order_corruptor order_corruptors[];
extern const size_t order_corruptor_count;

/* Appends the order as JSON, as the corruptor (NULL: none) changes it; nothing for a null value. */
void order_encode_broken(struct order *o, const struct order_corruptor *c, struct rng *rng,
                         struct strbuf *out);
