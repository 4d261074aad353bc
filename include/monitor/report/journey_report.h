#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "base/strbuf.h"
#include "monitor/orders/journey.h"

/* The parts of an order's story that only a trace has. Pure. */

/* Appends the headline and a table with a row for each event and service. `offset_at` is
 * clock_utc_offset. */
void journey_text(const struct journey *j, int64_t now_ms, int (*offset_at)(int64_t ms),
                  struct strbuf *out);

/* Writes the members `headline`, `holdup`, `service` and `dead_letters` of an order. */
void journey_put_order(struct json_writer *w, const struct journey *j, int64_t now_ms);

/* Writes the member `services` of one of its events. */
void journey_put_event(struct json_writer *w, const struct journey *j,
                       const struct story_event *event, int64_t now_ms);
