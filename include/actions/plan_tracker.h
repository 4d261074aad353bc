#pragma once

#include "actions/plan.h"

/* The part of the plans that writes lines for the tracker. Only plan.c calls it. The functions
 * return 0, or -1 with `e`. */

/* Adds the deferred events of an order to the preview of its closing. */
int plan_tracker_preview_closing(const struct plan *p, struct store *store,
                                 const struct story *order, int64_t now_ms,
                                 struct plan_preview *out, struct err *e);

/* Warns if the tracker has still to carry out a give-up for this order. */
void plan_tracker_preview_unclosing(const struct story *order, struct plan_preview *out);

/* Gives the order's deferred events up by name, and all others by a rule
 * (record/actions/order_rule.h). The lines get the time of the closing, `at_ms`, which shows that
 * they belong to it. */
int plan_tracker_give_up_order(struct store *store, const struct story *order, struct action what,
                               int64_t at_ms, struct plan_result *out, struct err *e);

/* Ends the order's rules, if its unclosing at `at_ms` does that. */
int plan_tracker_resume_order(struct store *store, const struct story *order, struct action what,
                              int64_t at_ms, struct err *e);

/* Carries out a plan of plan_events or plan_trackers. */
int plan_tracker_carry_out(const struct plan *p, struct store *store, struct action what,
                           struct plan_result *out, struct err *e);
