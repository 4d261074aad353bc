#pragma once

#include "record/actions/action.h"

/* STORED BY 0.13.0: a rule (order_rule.h) and its closing can have null or any other text as their
 * topic. No tracker obeys such a rule, so its order may be booked. The topic is not guessed:
 * a person gives the order up again. Pure. */

struct lost_rules {
    const struct action **items;
    size_t count, capacity;
};

/* Returns one such rule for each order, unless a person has since given the order up again or has
 * unclosed it. The caller frees `items`. */
struct lost_rules lost_rules_find(const struct actions *all);
