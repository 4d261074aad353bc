#pragma once

/* Calls `take` for each file that rotation has made of the journal or log at `path`, in the same
 * folder: with the name that it had before it was compressed, and `packing`, as ".gz" or "". Leaves
 * out the journals of other trackers, which have a state file. Returns 0, or -1 with errno. */
int rotation_search(const char *path,
                    void (*take)(void *ctx, const char *file, const char *packing), void *ctx);
