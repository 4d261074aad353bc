#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "monitor/index/indexer.h"

/* When the monitor indexes its journals, and what it says about that on standard error. */

/* Begins zeroed, except for what the indexer needs. */
struct indexing {
    struct indexer indexer;
    int64_t next_round_ms; /* monotonic */
    bool is_announced;     /* the current round has a progress line */
    int said_percent;
    bool has_failed; /* the last round; the same is not said again */
};

/* For the loop of --listen: continues the round, or begins one if it is due. Returns true if more
 * remains to be done now. */
bool indexing_turn(struct indexing *x);

/* How far a round is that takes long; 100 if there is none. */
int indexing_percent(const struct indexing *x);

/* --index: one round. Returns the exit status, or -1 with `e`. */
int indexing_run(const struct index_folder *folder, const struct trackers *trackers, struct err *e);
