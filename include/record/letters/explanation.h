#pragma once

#include <stddef.h>

#include "base/arena.h"
#include "base/strbuf.h"

/* What a refusal has for people, next to its error. Scripts select by the error, so that text never
 * changes. Pure. */

#define EXPLANATION_HEADER       "dlq.summary"
#define EXPLANATION_DETAIL_BYTES 4096
#define CUT_MARK                 "…"

/* Each text is NULL if it would only repeat the one above it, or the error. */
struct explanation {
    const char *summary; /* one line: "postcode: Field required" */
    const char *masked;  /* also without the order's words that have a digit, for any reader */
    const char *detail;  /* an answer or a stack trace; it may quote the order */
    bool may_be_booked;  /* whether or not the error has a remark of booked.h */
    bool is_unconfirmed; /* that is only because a 2xx has confirmed nothing */
};

struct explanation explanation_copy(const struct explanation *x, struct arena *arena);

/* Appends a text as a detail: valid UTF-8 of at most EXPLANATION_DETAIL_BYTES. A longer text keeps
 * its beginning, and its last "Caused by" or else its end. */
void explanation_add_detail(struct strbuf *out, const char *text, size_t len);

/* Appends an error or a detail for people. The text of a web page begins with its title, which the
 * heading mostly repeats. Such words appear only once. */
void explanation_add_once(struct strbuf *out, const char *text);
