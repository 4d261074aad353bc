#pragma once

#include "base/json_writer.h"
#include "history/search/search.h"

/* All about the open refusals of an order that was searched for: summary, whole error, detail,
 * record, and the commands that deal with each. Pure. */

void refusal_report_text(const struct search *s, const struct story *story, struct strbuf *out);

/* Writes the member `open_refusals`. It has details and records only with `shows_messages`. */
void refusal_report_put(struct json_writer *w, const struct search *s, const struct story *story,
                        bool shows_messages);
