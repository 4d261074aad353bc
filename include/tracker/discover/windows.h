#pragma once

#include <stddef.h>
#include <stdint.h>

#include "tracker/discover/discover.h"

/* Reads a part of each of many partitions, for discovery. */

/* The offsets from `from` up to, but without, `end`. */
struct window {
    struct found_topic *topic;
    int32_t partition;
    int64_t from;
    int64_t end;
};

/* Begins zeroed. */
struct windows {
    struct window *items;
    size_t count;
};

enum window_side {
    WINDOW_NEWEST,
    WINDOW_OLDEST, /* leaves out what WINDOW_NEWEST of the same size has */
};

/* Adds windows of about `records` records in all, divided among the partitions of the topic.
 * Returns how many offsets they cover. */
size_t windows_add_topic(struct windows *w, struct found_topic *t, enum window_side side,
                         size_t records);

/* Adds windows of the newest `records` records in as few partitions as possible. Returns as above.
 */
size_t windows_add_fullest(struct windows *w, struct found_topic *t, size_t records);

void windows_add(struct windows *w, struct window window);

/* The `problem` of a topic that this user may not read. */
extern const char windows_denied[];

/* Reads the windows, of which a partition may have only one, and leaves `w` empty. A topic that
 * cannot be read gets a `problem`. `what` names the work in the progress, unless it is NULL.
 * Returns 0, or -1 with `e` if it was stopped. */
int windows_read(struct windows *w, const struct discover_options *o, const char *what,
                 void (*take)(void *ctx, struct found_topic *t, const struct message *m), void *ctx,
                 struct err *e);
