#pragma once

#include <stdint.h>

#include "base/line_reader.h"

/* Follows a log or a journal from its present end on, also through a rotation. */
struct new_lines {
    const char *path; /* NULL: there is no such file */
    int fd;
    int64_t offset;
    struct line_reader reader;
};

/* Borrows the path. */
struct new_lines new_lines_open(const char *path);
void new_lines_close(struct new_lines *f);

/* Gives the reader the next block. Returns true if the file has more. */
bool new_lines_read(struct new_lines *f);
