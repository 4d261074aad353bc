#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/line_reader.h"
#include "base/strbuf.h"

/* Reads the lines of a file that may be compressed with gzip, as rotation does it with old
 * journals. Reading can continue later at a point that was noted before, also in the middle of a
 * compressed file. */

struct line_file {
    struct line_reader text; /* what was read: line_reader_next returns its lines */
    int64_t end;             /* in the uncompressed text, of the end of `text` */
    struct gzip *gzip;       /* NULL if the file is not compressed */

    /* Private. */
    int fd;
    int64_t position; /* in the file, of the next byte to read from it */
};

/* The beginning of a line, with all that is needed to continue there. */
struct line_point {
    int64_t offset; /* of the line, in the uncompressed text */

    /* Only in a compressed file, except at its beginning: */
    int64_t bit;          /* in the file, at which a block of the compression begins */
    int64_t begun;        /* how many bytes of the line come before that block */
    struct strbuf window; /* the 32 KiB of text before that block, compressed */
};

/* Takes over `fd`, and begins at the start of the file. Never returns NULL; free with
 * line_file_close. */
struct line_file *line_file_open(int fd);
void line_file_close(struct line_file *f);

/* Closes the descriptor, and takes over another one of the same file, or -1 for a pause. */
void line_file_set_fd(struct line_file *f, int fd);

/* Drops the lines that were taken, and reads at most `max` bytes. Returns 1, 0 at the end, or -1
 * with `e` if the file cannot be read, is damaged, or has a line of more than 64 MiB. */
int line_file_read(struct line_file *f, size_t max, struct err *e);

/* The same, but it stops where line_file_point is likely to succeed, after at least `min` bytes. */
int line_file_read_to_point(struct line_file *f, size_t min, struct err *e);

/* Notes the point of the first line that was not taken. Returns false if reading could not continue
 * there. The caller releases `p->window`. */
bool line_file_point(const struct line_file *f, struct line_point *p);

/* Continues at a point of the same file. Returns 0, or -1 and changes nothing if the point makes no
 * sense. The checksum of a compressed file is not checked after that. */
int line_file_seek(struct line_file *f, const struct line_point *p);

/* How many bytes of the file, as it is on disk, have been read or skipped. */
int64_t line_file_position(const struct line_file *f);

/* Continues a checksum, which begins with 0, over more bytes. */
uint32_t line_file_checksum_add(uint32_t checksum, const char *bytes, size_t len);

/* Returns the checksum of the first bytes of a file, as they are on disk; -1 if it lacks them. */
int64_t line_file_checksum(int fd, int64_t len);

/* Returns a descriptor of a temporary file with the uncompressed content, or -1 with `e`. Ends
 * early when the program is asked to stop. Takes over `fd`. */
int line_file_unpack(int fd, struct err *e);
