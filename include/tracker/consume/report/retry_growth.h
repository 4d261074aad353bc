#pragma once

#include <stdint.h>

/* Does another tracker only retry the orders of a partition? Its commits keep changing then, but
 * each new record becomes a deferred one. serving.c follows the commits with this. Pure. All times
 * are monotonic. */

#define RETRY_GROWTH_MIN 5 /* records; fewer may all be poison */

/* What a census shows of the partition. */
struct retry_sight {
    int64_t position, deferred; /* of the commit */
    int64_t last_deferred;      /* how many of those follow the last finished record */
    int64_t now_ms;
    int64_t passed_ms; /* since the census before, without the outages of Kafka */
};

/* Zeroed, it follows no commit. */
struct retry_growth {
    int64_t since_ms;           /* when its time began to run */
    int64_t waited_ms;          /* since then, without the outages of Kafka */
    int64_t position, deferred; /* of the last commit */
    int64_t excused;            /* so many of those deferred records do not count */
};

/* True if the commit has more finished records than the last one. An offset without an order, such
 * as the marker of a transaction, looks like a finished record. */
bool retry_growth_shows_finish(const struct retry_growth *g, int64_t position, int64_t deferred);

/* Begins again. The records that are deferred now do not count. */
void retry_growth_restart(struct retry_growth *g, const struct retry_sight *sight);

/* Takes a commit of a tracker that has finished nothing since the last one. Of the first commit,
 * the records count that follow the last finished one. */
void retry_growth_note(struct retry_growth *g, const struct retry_sight *sight);

/* True if nothing was finished for two minutes, and the deferred records have grown by five. */
bool retry_growth_is_alarming(const struct retry_growth *g);

/* True if five records are deferred, and the two minutes are not over yet. */
bool retry_growth_is_undecided(const struct retry_growth *g);
