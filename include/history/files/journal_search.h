#pragma once

#include <stddef.h>

#include "base/arena.h"
#include "base/err.h"

/* Finds the journals that the user means: each one that was named, and each one that matches a
 * pattern. A pattern may also match the other files of a tracker, like its rotated files and its
 * log. These are ignored. */

#define JOURNALS_MAX 64

/* A journal and its log as the user gave them: paths or patterns (journal/tracker_paths.h). If
 * `log` is NULL, the log is the .log file next to the journal; if it is "-", there is none. */
struct tracker_source {
    const char *events;
    const char *log;
};

struct found_journal {
    char *path;
    char *log; /* "-" if there is none */
};

/* A zeroed struct has none. */
struct found_journals {
    struct found_journal *items;
    size_t count, capacity;
    int left_out;     /* journals that match, beyond JOURNALS_MAX */
    int folder_error; /* errno of a folder that cannot be searched; 0: none */
};

/* Appends the journals that `found` does not have yet. */
void journal_search(struct found_journals *found, const struct tracker_source *sources, int count);
void found_journals_release(struct found_journals *found);

/* Returns 0, or -1 with `e` if there is no journal, or too many. `purpose` is what needs them all,
 * and `pattern` what was searched for. */
int found_journals_check(const struct found_journals *found, const char *purpose,
                         const char *pattern, struct err *e);
