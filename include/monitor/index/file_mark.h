#pragma once

#include <stdbool.h>
#include <stdint.h>

/* Tells whether a file still has the bytes that were read from it, without reading them again. A
 * tracker only appends to a journal, but logrotate, a recovery or an editor may do anything. */

struct file_mark {
    bool is_packed; /* with gzip; such a file must not even grow */
    int64_t size;
    int64_t changed_ns; /* its time of modification */
    int64_t read_to;    /* in the file as it is on disk */
    uint64_t hash;      /* of the last bytes before that */
};

/* Notes that the file was read up to `read_to`. Returns 0, or -1 with errno. */
int file_mark_take(struct file_mark *m, int fd, bool is_packed, int64_t read_to);

/* True if the file is unchanged, or seems to have changed only after what was read. */
bool file_mark_holds(const struct file_mark *m, int fd);

/* A hash of the first bytes of the file. */
uint64_t file_mark_head(int fd);
