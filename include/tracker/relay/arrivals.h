#pragma once

#include "journal/action_cursor.h"

/* Appends received actions to the files of actions, unless a file has them already. A watcher keeps
 * all kinds. A member keeps those that it obeys, and only the note of a pause. Of the lines in the
 * files, only hashes stay in memory. */

/* Of two pauses or resumes, the one with the higher rank holds on all machines. */
struct pause_rank {
    int64_t at_ms;
    uint64_t identity;
};

struct known_lines {
    const char *group;
    struct action_cursor cursor;
    struct hash_table identities;
    struct pause_rank newest_pause; /* or resume, of that group */
};

/* Set the first part, whose texts are borrowed, and zero the rest. */
struct arrivals {
    const char *journal;
    const char *group;
    bool keeps_all;

    ARRAY(const struct action *) waiting;
    struct arena arena;
    struct known_lines known[FILE_OF_ACTIONS + 1];
};

/* Copies the action into `waiting`, if its kind is kept. */
void arrivals_add(struct arrivals *all, const struct action *a);

/* Writes the waiting actions. Returns 0, or -1 with `e`: then they have to be added again. */
int arrivals_store(struct arrivals *all, struct err *e);

void arrivals_release(struct arrivals *all);
