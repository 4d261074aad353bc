#pragma once

#include <stdint.h>

#include "base/err.h"
#include "journal/action_cursor.h"
#include "record/message.h"

/* tracker.events.relay: how far a tracker has sent and read the actions of tracker.actions_topic.
 * Other programs learn from it that the tracker has this setting. */

enum relay_role {
    ROLE_ALONE,   /* the last run had no such topic */
    ROLE_MEMBER,  /* a tracker of the group, which knows only a part of its orders */
    ROLE_WATCHER, /* where people work */
};

/* The lines are sent in three streams, so that a pause does not wait for those of a redrive. */
enum relay_stream { STREAM_FOR_TRACKERS, STREAM_OF_DISMISSALS, STREAM_OF_OTHERS };
#define RELAY_STREAMS (STREAM_OF_OTHERS + 1)

struct sent_position {
    struct action_cursor cursor;
    int64_t newest_ms;    /* of the lines that were sent, */
    int64_t newest_count; /* and how many of them have this time */
    int64_t passed;       /* after an edit: so many of those are before the cursor again */
    bool is_edited;       /* the cursor has not come to a newer line since */
    bool has_passed_edit; /* the edited file was read to its end; this is not saved */
};

struct read_position {
    int64_t next;      /* offset */
    int64_t newest_ms; /* the highest timestamp of the records before it */
};

/* A plain value. */
struct relay_state {
    enum relay_role role;
    char actions_topic[TOPIC_SIZE];
    char topic[TOPIC_SIZE]; /* of the orders */
    char group[TOPIC_SIZE]; /* of the trackers, also in the file of their watcher */
    char cluster[64];       /* "": not known */
    struct read_position read;
    bool is_complete; /* it has come to the end of the topic once, so the files lack nothing old */
    int64_t recreated_ms; /* when the topic was last found to be a new one; 0: never */
    struct sent_position sent[RELAY_STREAMS];
};

/* Returns 1, 0 if there is no file, or -1 with `e`. Unless it returns 1, `out` is zeroed. */
int relay_file_read(const char *journal, struct relay_state *out, struct err *e);

/* Replaces the file. Returns 0, or -1 with `e`. */
int relay_file_write(const char *journal, const struct relay_state *s, struct err *e);
