#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "base/strbuf.h"
#include "history/answers.h"
#include "story/story.h"

/* The parts of an order's story that only a trace has: the headline, and the state of each event at
 * each service. Pure. */

struct trace_story {
    const struct story *story;
    const struct answers *answers;
    int64_t now_ms;
};

/* Appends a sentence such as "Refused by shipping 14 min ago: no postcode". It has no time of day,
 * and is not safe to print. */
void trace_story_add_headline(const struct trace_story *t, struct strbuf *out);

/* Appends the headline and a table with a row for each event and service. `offset_at` is
 * clock_utc_offset. If the table is wider than `width` columns, the services are below their event;
 * 0: any width, and no amounts, as in story_report_text. */
void trace_story_text(const struct trace_story *t, int width, int (*offset_at)(int64_t ms),
                      struct strbuf *out);

/* Writes the members `headline`, `holdup`, `service` and `dead_letters` of an order. */
void trace_story_put_order(struct json_writer *w, const struct trace_story *t);

/* Writes the member `services` of the event at this place among the facts. */
void trace_story_put_event(struct json_writer *w, const struct trace_story *t, size_t at);
