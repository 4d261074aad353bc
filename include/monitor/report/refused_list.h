#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "base/strbuf.h"
#include "history/summary/inbox.h"
#include "history/summary/service_summary.h"

/* The refusals, for `monitor --refused` and the page: as one JSON object a line, or for people,
 * whose clock is `offset_at` seconds ahead of UTC. Pure. */

/* Appends those that are open or have happened since `closed_since_ms`, the latest first. A record
 * without an id is named by its place. */
void refused_list(const struct inbox *s, int64_t closed_since_ms, int (*offset_at)(int64_t ms),
                  bool as_json, struct strbuf *out);

/* Appends the causes of the open ones, each with the commands that deal with it. For
 * `is_known`, see health_knows_refusals. `services` may be NULL. */
void refused_list_causes(const struct inbox *s, const struct service_summary *services,
                         bool is_known, int (*offset_at)(int64_t ms), bool as_json,
                         struct strbuf *out);

/* Writes the members of one cause, without its commands, into an object that the caller has
 * begun. */
void refused_list_put_cause(struct json_writer *w, const struct inbox_cause *c);
void refused_list_put_common(struct json_writer *w, const struct inbox *s,
                             const struct inbox_cause *c);

/* Writes the place and the time of a dead letter or a copy as an object; null without a place. */
void refused_list_put_place(struct json_writer *w, const char *key, struct record_place place,
                            int64_t at_ms);

/* Writes the numbers and the newest causes as an object. */
void refused_list_put_summary(struct json_writer *w, const char *key, const struct inbox *s,
                              bool is_known);

/* Appends the records whose success is only assumed, for people. Appends nothing without any. */
void refused_list_unconfirmed(const struct inbox *s, int (*offset_at)(int64_t ms),
                              struct strbuf *out);
