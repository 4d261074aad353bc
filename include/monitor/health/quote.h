#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "record/letters/cause_response.h"

/* An error may have a handler's words, and no masking finds all personal data in those. So the text
 * that a rule writes never has the error, but only our own words for it. A chat gets that text. The
 * error is kept apart, and filled in for the screen, the web UI and --check:
 *
 *     HTTP status 422; 3 more refusals are open         as the rule writes it
 *     card # was declined; 3 more refusals are open     with the quote
 *
 * --check may go to a pager, so a quote has only the first line of an error, and hides its words
 * with an @. The lists have all of it. Pure. */

/* What belongs in the place of some bytes of a text. A text has at most one. Begin with zeros. */
struct quote {
    size_t at, len;
    struct strbuf words;
};

void quote_release(struct quote *q);
#define LOCAL_QUOTE [[gnu::cleanup(quote_release)]] struct quote

constexpr char QUOTE_TIMEOUT[] = "no response in time";

/* Appends our own words for an error: `known`, which may be NULL, and the HTTP status. `known` must
 * be a constant that the caller has chosen by fields. */
void quote_add_own_words(struct strbuf *out, const char *known, struct response status);

/* Appends these words to `text`, and keeps the quote of the error in `q`, unless that is empty. */
void quote_add(struct strbuf *text, const char *known, const char *error, struct quote *q);

/* The same for a text that may lack the status of its error. */
void quote_add_summary(struct strbuf *text, const char *known, struct response status,
                       const char *summary, struct quote *q);

/* Appends `own` to `text`, and keeps `words` in `q` as they are. */
void quote_add_verbatim(struct strbuf *text, const char *own, const char *words, struct quote *q);

/* Appends `part`, which has the quote, to `text`, which then has it. */
void quote_append(struct strbuf *text, const char *part, struct quote *q);

/* Appends the text with the quote in its place. */
void quote_fill(const char *text, const struct quote *q, struct strbuf *out);

/* Returns the fault of an error's quote: see fault.h. */
uint64_t quote_fault(const char *error);
