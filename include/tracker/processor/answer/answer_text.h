#pragma once

#include "base/strbuf.h"

/* Makes plain text of what an endpoint has answered. Pure. */

/* Skips a byte order mark and white space. */
const char *answer_text_begin(const char *text);

/* True for a whole page for people. */
bool answer_text_is_page(const char *text);

/* Appends the text as one line: with a space for each run of white space, perhaps also of tags. The
 * content of the tags style and script is then left out, too. The text ends with a NUL. */
void answer_text_add_line(struct strbuf *line, const char *text, size_t len, bool without_tags);

/* `marks` has a 0 or a 1 for each byte of the text, which is not empty. Appends the text with the
 * mask instead of each run of marked bytes. */
void answer_text_add_masked(struct strbuf *out, const char *text, const struct strbuf *marks,
                            const char *mask);

enum answer_escape {
    ESCAPES_OF_HTML = 1, /* &amp; and &#252; */
    ESCAPES_OF_JSON = 2, /* \" and \u00fc */
    ESCAPES_OF_URL = 4,  /* %20 */
    ESCAPES_OF_ALL = 7,
};

/* Replaces the escapes of these kinds by their characters. */
void answer_text_unescape(struct strbuf *text, unsigned kinds);

/* The same with a number for each byte of the text, and one for its end. Each byte of the result
 * gets the number of the byte, or of the escape, that it comes from. */
void answer_text_unescape_with(struct strbuf *text, unsigned kinds, size_t *places);
