#pragma once

#include <stddef.h>
#include <stdint.h>

/* A line of a journal or a log, as it was read. */

struct file_line {
    const char *text; /* without newline; borrowed during the call */
    size_t len;       /* > 0 */
    uint32_t file;    /* which file it came from, for tail_read_at; 0: not one of a tail */
    int64_t offset;   /* of its first byte */
    bool is_torn;     /* the unfinished last line of a file to which nobody writes any more */
};

/* A file that was truncated under a writer without O_APPEND begins with a hole of NULs. Takes these
 * off the line, and returns false if nothing remains. */
static inline bool file_line_skip_hole(struct file_line *line)
{
    for (; line->len > 0 && *line->text == '\0'; line->len--, line->offset++)
        line->text++;
    return line->len > 0;
}

struct line_sink {
    void (*line)(void *self, const struct file_line *line);
    void *self;
};
