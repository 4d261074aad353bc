#pragma once

#include "base/array.h"
#include "base/hash_table.h"
#include "record/lines/journal_line.h"
#include "record/log/log_line.h"

/* For which orders of one `--refund` a request had already begun, by the new lines of the
 * trackers' logs and journals. Pure. */

/* A zeroed struct watches no order. */
struct begun_orders {
    ARRAY(struct watched_order *) all;
    struct hash_table by_key;
};

void begun_orders_watch(struct begun_orders *b, const char *id, int64_t rule_ms);
void begun_orders_release(struct begun_orders *b);

void begun_orders_take_log_line(struct begun_orders *b, const struct log_line *line);
void begun_orders_take_journal_line(struct begun_orders *b, const struct journal_line *line);

bool begun_orders_has(const struct begun_orders *b, const char *id);

/* Appends a line for each such order, which is safe to print. */
void begun_orders_warn(const struct begun_orders *b, struct strbuf *out);
