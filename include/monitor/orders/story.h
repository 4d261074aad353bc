#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/field_list.h"
#include "monitor/orders/line_fields.h"
#include "monitor/orders/order_table.h"
#include "monitor/orders/services.h"
#include "monitor/orders/unconfirmed.h"
#include "record/journal_line.h"

/* What happened to one order: the journal lines about it, in the order in which it happened. Or the
 * orders of one customer, or those with one value in a field: where each one is. Pure. */

#define STORY_MAX_EVENTS 10000

struct story_event {
    struct life_event life;
    char *line; /* as it is in the journal, without newline */
    size_t len;
    struct journal_line parsed; /* points into `line` */
    char *order;                /* its id */
    bool has_field; /* a line of this order, perhaps another one, has the value in a field */
};

struct story {
    char *id;                        /* of the order or customer */
    struct order_table *order_table; /* borrowed; knows the statuses */
    const struct services *services; /* borrowed, or NULL; knows the states in a trace */
    const struct field_list *fields; /* borrowed, or NULL; monitor.fields */
    bool is_customer;                /* set by the caller after story_init, as are its neighbours */
    bool shows_messages;             /* story_object has the message of each event of an order */
    int64_t since_ms;                /* older events are ignored */
    const char *field; /* the name of the first field that had the id as its value, or NULL */
    struct story_event *events; /* those of one order are next to each other */
    size_t count;
    struct unconfirmed unconfirmed; /* of the events; filled by story_parts */
    bool is_sorted;
    bool is_full; /* there are more than STORY_MAX_EVENTS */
};

/* Begins the story of the order `id`, which is copied. */
void story_init(struct story *s, const char *id, struct order_table *order_table);
void story_release(struct story *s);

/* Adds the journal line if it is about this order or customer. A line that is there already, as in
 * a copy of the journal, is ignored. Returns the id of the line's order if that is new in the
 * story, else NULL; it is valid until the next line is added. */
const char *story_add(struct story *s, const char *line, size_t len);

/* One order of a story, and where it is. */
struct story_part {
    const struct story_event *events; /* to show: of a customer's order only the latest one */
    size_t count;
    const struct story_event *all; /* of the order; in a trace, its copies are among them */
    size_t all_count;
    struct journal_order with_total, with_customer; /* the events that say them; or empty */
    struct life_stay stay;
    int64_t at_ms; /* since when it is there */
};

/* Sorts the events, and returns the orders by the time of their status. Only the story of a
 * customer has several. The caller frees the array, which points into `s`. */
struct story_part *story_parts(struct story *s, size_t *count);

/* Writes for each field the value that it has in the latest of the events that have one. The story
 * has fields. */
void story_fields(const struct story *s, const struct story_part *part, struct line_fields *out);

/* Appends the JSON of a field that is an array or an object, such as the items, from the latest
 * event that has it. Returns false if none has. */
bool story_add_field_json(const struct story *s, const struct story_part *part, size_t field,
                          struct strbuf *out);

/* True if the story has a line of a trace, and `services` can explain it. */
bool story_is_traced(const struct story *s);
