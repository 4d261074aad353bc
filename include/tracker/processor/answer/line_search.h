#pragma once

#include <stddef.h>

#include "base/array.h"
#include "base/strbuf.h"

/* Finds many strings in one line, apart from case and blanks, and without reading the line again
 * for each of them. A string is not found as a part of a longer word. Pure. */

/* Where a byte of the folded line comes from: the bytes of its character in the line. */
struct line_span {
    size_t from, to;
};

/* Begin with `= {0}`. */
struct line_search {
    const char *line; /* borrowed */
    struct strbuf folded;
    ARRAY(struct line_span) origins; /* one for each byte of `folded` */
    ARRAY(const char *) starts; /* the places in `folded` at which a string may begin, sorted */
    const char *wanted;
    size_t next; /* in `starts` */
};

/* Appends the text in small letters and without blanks. */
void line_search_fold(struct strbuf *out, const char *text);

void line_search_open(struct line_search *s, const char *line);
void line_search_release(struct line_search *s);

/* Begins to search for a folded string, which is borrowed. */
void line_search_find(struct line_search *s, const char *folded);

/* Returns false if the line has no further match. */
bool line_search_next(struct line_search *s, struct line_span *match);

/* True if the match has the case and the blanks of the string. */
bool line_search_is_exact(const struct line_search *s, struct line_span match, const char *string);

/* True if `at` is between two letters or digits. */
bool line_search_is_within_word(const char *line, const char *at);
