#pragma once

#include "base/array.h"
#include "base/strbuf.h"
#include "order/order_format.h"

/* Finds the types of records in a sample that seem to have nothing to do with orders, such as
 * customer.updated. It is a proposal for order.skip_statuses. Pure. */

/* Begins zeroed. */
struct other_events {
    ARRAY(struct message) records;
    struct arena arena;
};

/* Keeps a copy of the record. Its schemas are borrowed. */
void other_events_add(struct other_events *o, const struct message *m);
void other_events_release(struct other_events *o);

struct event_types {
    const char **items;
    size_t count, capacity;
};

/* Lists the statuses, in the sequence of the sample. Free `out->items`; the texts are borrowed. */
void other_events_find(struct other_events *o, const struct order_format *format,
                       struct event_types *out);

/* Appends them with commas, as the elements of a list in YAML. */
void event_types_write(const struct event_types *types, struct strbuf *out);
