#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"

/* Moves the journal of a trace, its rotated files and its state file into a new folder beside it,
 * so that the next trace reads all topics again. The files of actions stay in place. Returns 1 with
 * the name of the folder, 0 if there is no journal, or -1 with `e`: ERR_IN_USE while a tracker
 * writes to it, ERR_USAGE unless the state file says that it is a trace's. */
int journal_retire(const char *path, int64_t wall_ms, struct strbuf *folder, struct err *e);
