#pragma once

#include "journal/relay_file.h"

/* Finds the lines in the files of actions that were written on this machine and are not sent yet.
 * An edit moves the lines. Sending then goes on with the first one that is newer than all that were
 * sent, so an edit changes only that file. */

/* The caller sets the first part, and zeroes the rest. */
struct outbox {
    const char *journal;
    enum relay_stream stream;
    struct sent_position position; /* keep it only when Kafka has the records */

    struct strbuf records; /* one on each line */
    int64_t newest_ms;     /* of these */
};

/* Adds about a megabyte of records at most. Returns 1 if more may follow, 0, or -1 with `e`. */
int outbox_fill(struct outbox *o, int64_t wall_ms, struct err *e);

/* Lets all lines that exist count as sent. Returns 0, or -1 with `e`. */
int outbox_skip_all(const char *journal, struct relay_state *s, int64_t wall_ms, struct err *e);
