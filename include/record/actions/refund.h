#pragma once

#include "record/actions/order_rule.h"

/* A refund is what one `monitor --close --give-up` has written about one order: the closing, a rule
 * for each consumer group and topic, and a line for each retrying record. These lines have the same
 * time, and nothing else joins them. docs/internals.md#refunds has the whole course. Pure. */

/* It borrows the lines of a struct actions. */
struct refund {
    const struct action_link *of_order; /* all actions of the order, the newest first */
    int64_t at_ms;                      /* 0: there is no such refund */
};

/* Two shops may use the same id, so a rule holds only for the trackers with its group and topic. */
struct refund_scope {
    const char *group, *topic;
};

/* Returns the newest refund that holds in this scope. */
struct refund refund_find(const struct action_link *of_order, struct refund_scope scope);

/* True if this line is a rule for the scope, or the end of such rules. */
bool refund_is_in_scope(const struct action *line, struct refund_scope scope);

/* Returns the refund's rule for this scope, if possible with its bounds; or NULL. */
const struct action *refund_rule(struct refund r, struct refund_scope scope);

/* True if an unclosing has ended the refund in this scope. */
bool refund_is_ended(struct refund r, struct refund_scope scope);

/* True if the refund names the retrying record at `place`. With NULL, any group counts. */
bool refund_lists(struct refund r, const char *group, const char *place);

/* Returns what the trackers of this scope make of an unfinished record of the order. */
enum rule_verdict refund_judge(struct refund r, struct refund_scope scope,
                               struct rule_subject record);
