#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "monitor/orders/story.h"

/* The story of an order or a customer in its three forms: a table for people, an object for the
 * page, and the journal lines themselves. Each function sorts the story first. Pure. */

/* Appends the story for people: the order, then its events. `offset_at` is clock_utc_offset. */
void story_text(struct story *s, int (*offset_at)(int64_t ms), struct strbuf *out);

/* The same for a screen of `width` columns; 0: any. If an event is wider than that, each gets a
 * short row with its remarks below it, and the dates get rows of their own. */
void story_text_within(struct story *s, int width, int (*offset_at)(int64_t ms),
                       struct strbuf *out);

/* Appends the story as one JSON object, with only so much of the messages as `fields` and
 * `shows_messages` allow. It says where the order
 * is, and how long orders usually are there by the last order_table_take. `customer` has the same
 * id: if there are such orders, too, they are a member. */
void story_object(struct story *s, struct story *customer, int64_t now_ms, struct strbuf *out);

/* Appends the journal lines. */
void story_json(struct story *s, struct strbuf *out);
