#pragma once

#include <stdbool.h>

/* Calls `take` for each file that rotation has made of the journal or log at `path`, in the same
 * folder: with the name that it had before it was compressed, and `packing`, as ".gz" or "". Leaves
 * out the journals of other trackers, which have a state file. Returns 0, or -1 with errno. */
int rotation_search(const char *path,
                    void (*take)(void *ctx, const char *file, const char *packing), void *ctx);

/* True if the rotated file `a` of the journal at `path` has older lines than `b`. Their numbers or
 * dates decide, since compressing or copying a file may change its time. */
bool rotation_is_older(const char *path, const char *a, const char *b);

/* True if the names leave out a number between the rotated file `older` and `newer`, which may be
 * the journal at `path` itself. Dates never tell that, since a day may have no file. */
bool rotation_skips_number(const char *path, const char *older, const char *newer);
