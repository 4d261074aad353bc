#pragma once

#include "base/json_writer.h"
#include "history/summary/inbox.h"
#include "text/format.h"

/* What the monitor says about retrying orders, in the inbox and in the story of an order. Pure. */

#define RETRYING_MAY_BE_BOOKED \
    "may be booked: a request had no final answer, so the handler may have stored it"

/* The entries of the inbox, each with an empty line after it. */
void retrying_report_causes(const struct inbox *box, int (*offset_at)(int64_t ms),
                            struct strbuf *out);
void retrying_report_cause(const struct inbox *box, const struct retrying_cause *c,
                           int (*offset_at)(int64_t ms), struct strbuf *out);

/* Returns "next attempt at 14:30", with the date unless that is today's. */
struct text_buffer retrying_report_next_attempt(int64_t at_ms, int64_t now_ms, int offset_s);

/* Appends "3 orders are retrying". */
void retrying_report_count(const struct retrying *r, struct strbuf *out);

/* Writes the member `retrying_orders`. */
void retrying_report_put_causes(struct json_writer *w, const struct inbox *box);

/* Writes the member `retry` of a row, or nothing if `o` is NULL. */
void retrying_report_put_order(struct json_writer *w, const struct retrying_order *o);

/* All about the deferred records of an order that was searched for: error, record and times. */
void retrying_report_story(const struct story *s, int64_t now_ms, int (*offset_at)(int64_t ms),
                           bool is_on_screen, struct strbuf *out);

/* Writes the member `retry` of an event, or nothing if that is not deferred. Its line must have
 * been read. It has the detail only with `shows_messages`. */
void retrying_report_put_event(struct json_writer *w, const struct fact *f, int64_t now_ms,
                               bool shows_messages);

/* Returns "about every 2 min" for an order that has failed since then, if `failing` orders do. */
struct text_buffer retrying_report_how_often(int64_t since_ms, int64_t failing, int64_t now_ms);
