#pragma once

#include "monitor/health/problems.h"

/* All that speaks against "All is well", in the order of the page's banner: the alarms, then what
 * does not count for the verdict. A support desk reads the banner, so what it shows of an alarm
 * has no shell command. Pure. */

/* A zeroed struct is empty. An item has no `key` if it does not come and go. */
struct concerns {
    struct alarm *items;
    size_t count, capacity;
    struct arena arena;
};

/* `problems` are those of the same figures. The result borrows from them. */
void concerns_take(struct concerns *out, const struct figures *f, const struct problems *problems);
void concerns_release(struct concerns *c);

/* True if the cause of this rule's alarms is for everybody, and not only for operators. */
bool concerns_are_about_orders(int rule);

/* Fills `rules` with those that have an alarm to show, the leading one first, and returns their
 * number. The screen and the page both follow this order. */
int concerns_rank_rules(const struct figures *f, int rules[HEALTH_RULES]);
