#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "story/story.h"

/* What people have done about an order, for its history. Pure. */

/* Appends a row for each action, with its note below it. `offset_at` is clock_utc_offset. */
void action_report_text(const struct story *s, int (*offset_at)(int64_t ms), struct strbuf *out);

/* Writes an action, or null for NULL. */
void action_report_put(struct json_writer *w, const char *key, const struct action *a);

/* Writes the member `actions` of an order. */
void action_report_put_all(struct json_writer *w, const struct story *s);
