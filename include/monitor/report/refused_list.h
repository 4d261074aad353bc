#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/json_writer.h"
#include "base/strbuf.h"
#include "monitor/orders/inbox.h"
#include "monitor/orders/unconfirmed.h"

/* The refusals, for `monitor --refused` and the page: as one JSON object a line, or for people,
 * whose clock is `offset_at` seconds ahead of UTC. Pure. */

/* Appends those that are open or have happened since `closed_since_ms`, the latest first. A record
 * without an id is named by its place. */
void refused_list(const struct inbox_summary *s, int64_t closed_since_ms,
                  int (*offset_at)(int64_t ms), bool as_json, struct strbuf *out);

/* Appends the causes of the open ones, each with the commands that deal with it. */
void refused_list_causes(const struct inbox_summary *s, int (*offset_at)(int64_t ms), bool as_json,
                         struct strbuf *out);

/* Writes the members of one cause into an object that the caller has begun. */
void refused_list_put_cause(struct json_writer *w, const struct inbox_summary *s,
                            const struct inbox_cause *c);

/* Writes the numbers and the newest causes as an object. */
void refused_list_put_summary(struct json_writer *w, const char *key,
                              const struct inbox_summary *s);

/* Appends the records whose success is only assumed, for people. Appends nothing without any. */
void unconfirmed_list(struct unconfirmed *u, int (*offset_at)(int64_t ms), struct strbuf *out);
