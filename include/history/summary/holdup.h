#pragma once

#include "history/summary/service_summary.h"
#include "story/story.h"

/* What holds a traced order up: the one thing that somebody who looks for it must know. Pure. */

/* From the least to the most important. */
enum holdup_kind {
    HOLDUP_NONE,
    HOLDUP_WAITING, /* for a service that keeps up */
    HOLDUP_RETRYING,
    HOLDUP_STUCK, /* it waits for a service that does not keep up */
    HOLDUP_MISSED,
    HOLDUP_REFUSED, /* it has an open refusal */
};

struct holdup {
    enum holdup_kind kind;
    const char *service;           /* NULL: none, or not known */
    const struct refusal *refusal; /* of HOLDUP_REFUSED; the other kinds have the next two */
    size_t record; /* its place among the facts: the latest one that is held up, or the first
 * deferred one, for which the others wait */
    struct service_view view; /* its state at the service */
};

struct holdup holdup_find(const struct story *s, const struct service_summary *services);

/* True if the order is finished, and the service has never committed. Such a service may well have
 * had the record, so it does not hold the order up. */
bool holdup_overlooks(const struct story *s, const struct service_view *v);

/* True if the record is retrying because the service's commit defers it, and not because of a copy
 * on a retry topic. */
bool holdup_is_deferred(const struct service_view *v);

/* Returns "waiting", "retrying", "stuck", "missed" or "refused"; NULL for HOLDUP_NONE. */
const char *holdup_name(enum holdup_kind kind);
