#pragma once

#include "base/json_writer.h"
#include "history/search/search.h"

/* All about the open refusals of an order that was searched for: summary, whole error, detail,
 * record, and the commands that deal with each. Pure. */

/* On the screen or in a terminal, a JSON record is laid out on several lines, and several refusals
 * share their commands if they can. Elsewhere a record is one line to copy. */
void refusal_report_text(const struct search *s, const struct story *story, bool is_on_screen,
                         struct strbuf *out);

/* Writes the member `open_refusals`. It has details and records only with `shows_messages`. */
void refusal_report_put(struct json_writer *w, const struct search *s, const struct story *story,
                        bool shows_messages);

/* Two parts of that text, which a retrying record has too: a row with a name, which is left out if
 * the text is empty, and the rows of record, error and detail. `f` and `error` may be NULL. */
void refusal_report_row(struct strbuf *out, const char *name, const char *text);
void refusal_report_evidence(const struct fact *f, const char *summary, const char *error,
                             bool is_on_screen, struct strbuf *out);
