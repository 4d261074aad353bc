#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "monitor/orders/services.h"
#include "monitor/orders/story.h"

/* The way of one order through the services of a trace: its story, with the state of each event at
 * each service, and the one thing that somebody who looks for the order must know. Pure. */

/* A record of the order, or a dead letter whose original is not known. */
struct journey_step {
    const struct story_event *event;
    struct service_visit *visits; /* of a record */
    size_t visit_count;
    const struct setback *stray; /* of a dead letter; else NULL */
};

/* What holds an order up, from the least to the most important. */
enum holdup {
    HOLDUP_NONE,
    HOLDUP_WAITING, /* for a service that keeps up */
    HOLDUP_RETRYING,
    HOLDUP_STUCK, /* it waits for a service that does not keep up */
    HOLDUP_MISSED,
    HOLDUP_REFUSED,
};

struct journey {
    const struct services *services;
    const struct order_table *orders;
    const struct story_part *part;
    struct journey_step *steps;
    size_t count;

    enum holdup holdup;
    const struct journey_step *at;     /* the latest step with that holdup; NULL without one */
    const struct service_visit *visit; /* there; NULL if the step is a dead letter */
};

/* Follows one part of a story. The journey borrows from all arguments, and is valid until the next
 * line is added to them. */
void journey_take(struct journey *j, const struct story *s, const struct story_part *part);
void journey_release(struct journey *j);

/* Returns "waiting", "retrying", "stuck", "missed" or "refused"; NULL for HOLDUP_NONE. */
const char *holdup_name(enum holdup holdup);

/* Appends a sentence such as "Refused by shipping 14 min ago: no postcode". It has
 * no time of day, and is not safe to print. */
void journey_add_headline(const struct journey *j, int64_t now_ms, struct strbuf *out);

/* True if the headline compares the order with others: it is overdue, or what usually follows. */
bool journey_compares(const struct journey *j);

/* Appends the state at one service, such as "waiting for 16 min; the service has no members", in
 * the same manner. */
void journey_add_visit(const struct journey *j, const struct journey_step *step,
                       const struct service_visit *visit, int64_t now_ms, struct strbuf *out);
