#pragma once

#include "record/actions/action.h"

/* The rule of `monitor --refund`: no event that the order has at that time gets an
 * attempt, wherever it waits. Pure.
 *
 * A later event must be processed, and its timestamp may be old or missing. So the rule has bounds:
 * the offsets that the group had not finished. The monitor cannot ask Kafka for them.
 *
 *   the monitor writes the rule                 unbounded: the order's events wait
 *   a tracker repeats the line with `bounds`    bounded: the events within are given up
 *   monitor --unclose                           ended
 *
 * If several trackers have found bounds, the first such line in a file holds. */

/* Of one partition. The offsets from `commit` to `position` were finished, unless they were
 * deferred. Those from there to `end` were waiting. In the text "0:17,40,52 3:8,8,9", partition 0
 * has the commit 17, the position 40 and the end 52. */
struct rule_bounds {
    int32_t partition;
    int64_t commit, position, end;
};

struct topic_bounds {
    struct rule_bounds *items;
    size_t count, capacity;
};

/* Appends the text for `bounds` of an action. */
void order_rule_write_bounds(const struct topic_bounds *all, struct strbuf *out);

/* A record of the rule's order. */
struct rule_subject {
    int64_t partition, offset, timestamp_ms;
    bool is_deferred;
};

enum rule_verdict {
    RULE_SPARES,
    RULE_UNDECIDED, /* it has no bounds yet */
    RULE_COVERS,
};

enum rule_verdict order_rule_judge(const struct action *rule, struct rule_subject record);

/* True if the record was in Kafka before the rule, finished or not. */
bool order_rule_is_after(const struct action *rule, struct rule_subject record);

/* ---- all rules of one tracker ---- */

/* A zeroed struct has none. */
struct order_rules {
    struct hash_table by_hash;
    ARRAY(const struct action *) unbounded;
    struct arena of_unbounded; /* each is soon replaced by its line with bounds */
};

/* Adds a line of either kind, in any sequence. */
void order_rules_add(struct order_rules *all, const struct action *a);
void order_rules_release(struct order_rules *all);

/* Returns a hash that all spellings of an order's id share. */
uint32_t order_rules_hash(const char *id);

struct rule_match {
    enum rule_verdict verdict;
    int64_t at_ms; /* of the newest rule that does not spare the record, or 0 */
};

struct rule_match order_rules_match(const struct order_rules *all, const char *id,
                                    struct rule_subject record);

/* The same by the hash of the id, so the rule may be that of another order. */
struct rule_match order_rules_guess(const struct order_rules *all, uint32_t hash,
                                    struct rule_subject record);

/* Returns the time of the newest rule for this hash that came after the record, but not after
 * `ended_ms`. Returns 0 if there is none. */
int64_t order_rules_find_between(const struct order_rules *all, uint32_t hash,
                                 struct rule_subject record, int64_t ended_ms);
