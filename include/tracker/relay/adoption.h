#pragma once

#include "base/log.h"
#include "journal/relay_file.h"

/* Decides at a start which of the stored positions still apply. The files may come from a test
 * cluster or from another group, whose actions must not reach this one. */

/* Gives `s` the role and the names of `now`, and the positions that are right for them. An empty
 * name is not known, and fits any. Returns 0, or -1 with `e`. */
int adoption_apply(struct relay_state *s, const struct relay_state *now, const char *journal,
                   int64_t wall_ms, const struct log *log, struct err *e);
