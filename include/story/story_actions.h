#pragma once

#include "story/story.h"

/* What people have done about an order, as a part of its story. Pure. */

struct story_actions {
    const struct action **items;
    size_t count, capacity;
};

/* Adds the actions of a decided story, the oldest first. The caller frees `items`. */
void story_actions(const struct story *s, struct story_actions *out);

/* Returns the action that has closed the order, or NULL if there is none, if it was taken back, or
 * if a newer event has arrived. Nothing else decides whether an order is closed. The story may have
 * only its id and its catalog. */
const struct action *story_closing(const struct story *s);

/* Returns the closing that has given up the record of this refusal, or NULL if there is none or it
 * was taken back. It dismisses the refusal even after a newer event. It has no line for that, since
 * the refusal came later. `failure` is its latest one. */
const struct action *story_closing_of_refusal(const struct story *s, const struct refusal *r,
                                              const struct fact *failure);

/* Returns the closing with this time, even after a newer event; NULL if it was taken back. */
const struct action *story_closing_at(const struct story *s, int64_t at_ms);

/* True if `--refund` has come too late for this fact: its record is older than the
 * closing, and the handler has processed it all the same. story_booked_late returns the latest such
 * fact, or NULL. */
bool story_is_booked_late(const struct story *s, const struct fact *f);
const struct fact *story_booked_late(const struct story *s);

/* Returns the time of the order's newest refund that holds for any group, or 0. */
int64_t story_refund_ms(const struct story *s);

/* True if the order is refunded, a closing has dismissed this refusal, and its handler has no other
 * copy. `failure` is its latest one. */
bool story_withholds(const struct story *s, const struct refusal *r, const struct fact *failure);

/* True if an unclosing would end the order's rules (record/actions/order_rule.h). It does so even
 * after a newer event, but not if it only takes a plain closing back. */
bool story_unclosing_ends_rules(const struct story *s);

/* True if an unclosing would take back the closing with this time. `closing` is story_closing. */
bool story_unclosing_undoes(const struct story *s, const struct action *closing, int64_t at_ms);

/* Returns the latest note on the order, or NULL. */
const struct action *story_note(const struct story *s);

/* Fills the members by which a new action names this order. Without facts, `topic` stays. */
void story_address_action(const struct story *s, struct action *a);
