#pragma once

#include "base/err.h"
#include "history/files/journal_search.h"

/* A redrive has one set of settings. So a monitor can act for several journals only if their
 * trackers belong to one consumer group of one cluster, which their state files say.
 *
 * A tracker that has not started yet has no state file, and contradicts no other. Whatever passes
 * here, the redrive still compares each dead letter with its settings and its journal. */

/* Returns 0, or -1 with ERR_USAGE and two journals that differ. */
int one_group_check(const struct found_journals *journals, struct err *e);

/* True if both journals are known to belong to the same consumer group of the same cluster. */
bool one_group_has_both(const char *journal, const char *other);
