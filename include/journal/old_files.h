#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/strbuf.h"

/* The rotated files of a journal or a log that the tracker may delete, and the names that it gives
 * them. A name says whether tracker.keep_mb applies to the file, so no list has to survive a crash:
 *
 *   tracker.events.20261231T221500.123Z.7  the seventh that was begun and rotated under it
 *   tracker.events.20261231-221500.123     any other file that the tracker has rotated
 *
 * Times are those of the wall clock. */

struct old_file {
    const char *path;
    int64_t bytes;
    int64_t written_ms; /* when it got its last line */
    int64_t ended_ms;   /* when it was rotated, or else `written_ms` */
    int64_t number;     /* from 1 if tracker.keep_mb applies to it, else 0 */
};

/* Begins zeroed. The oldest file is the first. */
struct old_files {
    struct old_file *items;
    size_t count, capacity;
    int64_t limited_bytes; /* of all files to which tracker.keep_mb applies */
    struct arena arena;
};

/* Finds the rotated files of `path`, also compressed ones, but no backups such as PATH.bak. Returns
 * 0, or -1 with errno. */
int old_files_find(struct old_files *files, const char *path);

/* Likewise for the files with the torn ends of the journal at `path`. */
int old_files_find_torn(struct old_files *files, const char *path);

/* Appends the name for the next rotated file. It sorts after all `files`, even if the clock was set
 * back. */
void old_files_next_name(const struct old_files *files, const char *path, bool is_limited,
                         int64_t now_ms, struct strbuf *name);

/* Returns the oldest file that tracker.keep_mb has left, or NULL if it has deleted none. The
 * history begins there, since any earlier file would be followed by a hole. */
const char *old_files_first_kept(const struct old_files *files);

void old_files_release(struct old_files *files);
#define LOCAL_OLD_FILES __attribute__((cleanup(old_files_release))) struct old_files
