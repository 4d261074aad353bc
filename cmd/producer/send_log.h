#pragma once

#include "history.h"
#include "port/sink.h"

/* Records in the file of actions who has sent which record again. A line is written only after
 * Kafka has acknowledged the record. */

struct send_log;

/* If the sends cannot be recorded, it returns NULL with `e` if `is_needed`. Otherwise it says so on
 * standard error at the first send. A dry run creates no file. It borrows its arguments. */
struct send_log *send_log_open(const struct history *history, const struct options *o,
                               bool is_needed, struct err *e);
void send_log_close(struct send_log *l);

/* True while the sends can be recorded. */
bool send_log_is_open(const struct send_log *l);

/* The result grows with each send_log_save. */
const struct redrive_sends *send_log_times(const struct send_log *l);

/* The record of a refusal is on its way to `r->topic`. The tags in flight must be less than
 * REDRIVE_WINDOW apart. */
void send_log_begin(struct send_log *l, uint64_t tag, const struct refusal *r);
void send_log_end(struct send_log *l, const struct sink_report *report);

/* Writes and syncs the lines so far. If that fails, it says so and returns false. */
bool send_log_save(struct send_log *l);
