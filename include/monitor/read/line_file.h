#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/line_reader.h"

/* Reads the lines of a file that may be compressed with gzip, as rotation does it with old
 * journals. */
struct line_file {
    struct line_reader text; /* what was read: line_reader_next returns its lines */
    void *gzip;              /* zlib's */
};

/* Takes over `fd`. Never returns NULL; free with line_file_close. */
struct line_file *line_file_open(int fd);
void line_file_close(struct line_file *f);

/* Drops the lines that were taken, and reads at most `max` bytes. Returns 1, 0 at the end, or -1
 * with `e` if the file cannot be read, is damaged, or has a line of more than 64 MiB. */
int line_file_read(struct line_file *f, size_t max, struct err *e);

/* How many bytes of the file, as it is on disk, have been read. */
int64_t line_file_position(const struct line_file *f);

/* Returns a descriptor of a temporary file with the uncompressed content, or -1 with `e`. Ends
 * early when the program is asked to stop. Takes over `fd`. */
int line_file_unpack(int fd, struct err *e);
