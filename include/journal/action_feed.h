#pragma once

#include <stdint.h>
#include <sys/stat.h>

#include "base/log.h"
#include "journal/action_cursor.h"
#include "record/actions/directives.h"

/* Follows the file of actions for a tracker. The file is never rotated, and a redrive may append to
 * it for minutes, so only its new lines are read. After any other change the whole file is read
 * again, since people edit it. */

/* Set `journal` and `log`, which are borrowed, and zero the rest. */
struct action_feed {
    const char *journal;
    const struct log *log; /* may be NULL */
    int64_t due_ms;        /* of the next look; 0 before the first one */
    uint64_t version;      /* see action_file_version */
    struct stat file;      /* as it was read last */
    struct action_cursor cursor;
    bool is_edited;  /* the next look reads the whole file */
    bool has_failed; /* the file cannot be read, as logged */
};

/* Brings `d` up to date, unless it has just done so. The first call ignores all retries. What
 * cannot be read is logged, and changes nothing. `now_ms` is monotonic. */
void action_feed_read(struct action_feed *f, struct directives *d, int64_t now_ms);

/* The same, even if it has just done so. Returns true if `d` now has all lines of the file. */
bool action_feed_catch_up(struct action_feed *f, struct directives *d, int64_t now_ms);
