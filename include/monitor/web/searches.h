#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "monitor/read/order_search.h"
#include "monitor/read/trace_search.h"
#include "monitor/read/trackers.h"

/* The searches that browsers have asked for. A search can take minutes and the server has one
 * thread, so the searches run in short turns between the requests, and a browser asks again until
 * its search is done. */

/* The story of one order, for all browsers that ask about it at the same time. */
struct search {
    char *id;
    int64_t from_ms; /* monotonic: when it began */
    int64_t to_ms;   /* and until when it is kept */
    struct order_search orders;
    struct trace_search states; /* follows, if the history of a trace is still being read */
    bool is_done;
    struct err e;        /* why it has failed */
    struct search *next; /* those that came later */
};

struct searches {
    const struct trackers *trackers; /* set by the caller */
    struct search *first;
};

void searches_release(struct searches *all);

/* Returns the search for this order, and keeps it for a while.
 * If there is none, it begins one and gives it a moment, in which most searches end that have an
 * index. Returns NULL if too many are still in progress. */
struct search *searches_ask(struct searches *all, const char *id);

/* Gives the stories of a finished search the services that explain them, after services_take.
 * Returns false if these are not known yet. */
bool search_take_services(struct search *s);

/* Continues the oldest unfinished search for 20 ms, and drops those that no browser asks about any
 * more. Returns true if more remains to be done. */
bool searches_turn(struct searches *all);

/* Takes a new line of a journal, so that a story continues while somebody reads it. `self` is a
 * struct searches: this is a sink for the trackers. */
void searches_line(void *self, const struct tail_line *line);
