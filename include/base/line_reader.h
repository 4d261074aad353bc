#pragma once

#include <stddef.h>

#include "base/strbuf.h"

/* Splits blocks of a file into lines. The caller appends a block to `text`, takes all whole lines
 * with line_reader_next, and calls line_reader_drop before it appends the next block. A zeroed
 * struct is an empty reader. */
struct line_reader {
    struct strbuf text;
    size_t taken;    /* how many bytes were returned as lines */
    size_t searched; /* up to where `text` was searched, so that a long line is searched once */
};

/* Takes the next line, without its newline; borrowed until `text` changes. False: there is none. */
bool line_reader_next(struct line_reader *r, const char **line, size_t *len);

/* Removes the lines that were taken; an unfinished last line remains. */
void line_reader_drop(struct line_reader *r);

/* Empties the reader and keeps its memory. */
void line_reader_reset(struct line_reader *r);

void line_reader_release(struct line_reader *r);
