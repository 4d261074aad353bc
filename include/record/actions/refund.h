#pragma once

#include "record/actions/order_rule.h"

/* A refund is what one `monitor --refund` has written about one order: the closing, a rule
 * for each consumer group and topic, and a line for each retrying record. These lines have the same
 * time, and nothing else joins them. Pure.
 *
 * A tracker or a watcher then asks Kafka which offsets wait, and writes the rule again with these
 * bounds (order_rule.h). A repeat writes an existing rule again with its old time, so it covers
 * no further event, unless `--new-since` asks for a new refund. `--unclose` ends the rules.
 *
 * The result of a refund (story_fates.c) and the redrive (letter_closing.c) ask this module whether
 * a refund holds. Four readers decide that for themselves, each for a reason:
 *
 *   order_rule.c           The tracker asks for each record, so it keeps an index of its own rules.
 *   story_actions.c        An order is closed as a whole, so the rule of any group counts.
 *   order_action_cover.c   A repeat of the command also finds a rule whose tracker has changed its
 *                          group, or whose topic is damaged (lost_rule.h).
 *   lost_rule.c            The warning looks for exactly the rules with such a damaged topic.
 *
 * tests/unit/actions/test_refund_readers.c draws sequences of actions, and compares the readers
 * with the tracker. */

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
bool refund_lists(const struct actions *all, int64_t at_ms, const char *group, const char *place);

/* Returns what the trackers of this scope make of an unfinished record of the order. */
enum rule_verdict refund_judge(struct refund r, struct refund_scope scope,
                               struct rule_subject record);
