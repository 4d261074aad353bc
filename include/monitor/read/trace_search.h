#pragma once

#include <stdbool.h>

#include "base/err.h"
#include "monitor/read/order_search.h"

/* In a trace, the state of an order at each service depends on lines that do not have its id. The
 * monitor knows them all only when it has read its history. Until then, this second search finds
 * the few that matter for the orders of a finished search: the copies of their records, and the
 * last states of groups and topics in each file. With an index, that takes a moment. */

struct trace_search {
    const struct order_search *found; /* NULL before it has begun */
    struct services *services;        /* with only these lines */
    struct journal_files files;
    struct search_keys keys;
    bool needs_history; /* a copy may just as well be that of another order's record */
};

/* Borrows `found`. Returns 0, or -1 with `e`; release `s` in any case. */
int trace_search_begin(struct trace_search *s, const struct order_search *found, struct err *e);
void trace_search_release(struct trace_search *s);

/* Searches for 20 ms. Returns true when more remains. */
bool trace_search_turn(struct trace_search *s);

/* Takes a new line of a journal, after `found` has got it. `self` is a search. */
void trace_search_line(void *self, const struct tail_line *line);

/* Returns services that give the stories the same states as the whole history will. Returns NULL if
 * the search has not ended, or if only more of the history can tell. Call services_take for the
 * trackers' services first. The result is valid until the next line. */
const struct services *trace_search_take(struct trace_search *s);
