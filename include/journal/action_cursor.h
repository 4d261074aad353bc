#pragma once

#include <stdint.h>

#include "base/err.h"
#include "record/actions/action.h"

/* A position in a file of actions that can be stored, and that notices an edit before it. A zeroed
 * one is at the beginning. */
struct action_cursor {
    int64_t offset;     /* after the last line that was read */
    uint64_t tail_hash; /* of the last bytes before it */
};

struct action_errors {
    size_t damaged;  /* lines */
    const char *why; /* the file cannot be read; or NULL */
};

/* What is to be read, and who gets it. Damaged lines are left out, since the monitor names them. */
struct action_reading {
    const char *journal;
    enum action_file file;
    bool is_for_tracker; /* only the kinds that a tracker obeys */
    void (*take)(void *ctx, const struct action *a);
    void *ctx;
    bool never_waits;             /* for a program that appends */
    struct action_errors *errors; /* may be NULL */
};

enum action_cursor_step {
    CURSOR_AT_END,
    CURSOR_HAS_MORE,
    CURSOR_EDITED, /* nothing was read, and the cursor is at the beginning again */
    CURSOR_FAILED, /* with `e` */
};

/* Reads the next lines, about a megabyte at most. */
enum action_cursor_step action_cursor_read(struct action_cursor *c, const struct action_reading *r,
                                           struct err *e);
