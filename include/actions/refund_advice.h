#pragma once

#include "actions/command.h"
#include "record/earlier/lost_rule.h"
#include "story/refusal.h"

/* The messages that lead to `monitor --refund`, with which a shop refunds an
 * order. They are whole lines that are safe to print. `i` may be NULL. */

struct refund_command {
    struct selection_values ids, services;
    const char *note;
    int64_t new_since_ms; /* 0: without that option */
};
void refund_advice_add_command(const struct invocation *i, const struct refund_command *c,
                               struct strbuf *out);

/* Appends the commands that send an event which a refund has dismissed, without a newline. */
void refund_advice_add_release(const struct invocation *i, const struct refusal *r,
                               struct strbuf *out);

/* Appends the warning for an id that no journal has. `similar_ids` may be NULL. */
void refund_advice_warn_of_unknown(const char *id, const char *similar_ids, struct strbuf *out);

/* Appends a warning and a command for each order whose rule is lost: see lost_rule.h. */
void refund_advice_warn_of_lost(const struct lost_rules *lost, const struct invocation *i,
                                const char *prefix, struct strbuf *out);
