#pragma once

#include "base/clock.h"
#include "base/err.h"
#include "port/cluster.h"
#include "tracker/discover/found.h"

/* Finds the topics through which orders flow in a cluster. It only reads. */

struct discover_options {
    const struct cluster *cluster;
    const struct clock *clock;
    const char *start_topic; /* where the orders are; NULL: search for them */
    const char *id_path;     /* where their id is in that topic; NULL: search for it */
    const char *topics;      /* a list of patterns for the topics to search; NULL: all */

    void *ctx; /* of the four functions */
    /* Sets the schemas of a record, if a registry knows them. May be NULL. */
    void (*find_schemas)(void *ctx, struct message *m);
    /* Gets a line for people who wait. */
    void (*progress)(void *ctx, const char *text);
    /* Is called often while partitions are read, and at last with `done` equal to `count`. May be
     * NULL. */
    void (*count)(void *ctx, const char *what, size_t done, size_t count);
    bool (*must_stop)(void *ctx);
};

/* Fills `d`, which the caller releases in any case. Returns 0, also if it has found no orders, or
 * -1 with `e`. */
int discover(const struct discover_options *o, struct discovery *d, struct err *e);
