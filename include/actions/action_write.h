#pragma once

#include "actions/already_sent.h"
#include "history/store/store.h"

/* Records what a person does, for plan.h. The lines go into the files
 * beside the journals, and the store's next update reads them from there.
 *
 * Of `what`, the caller sets the kind, the present time, the name and the note. The functions
 * return 0, or -1 with `e`. They add to `late` what the person must be warned of. */

/* Creates the two files of a journal if they are missing, and checks that they can be written. */
int action_write_prepare(const char *journal, struct err *e);

/* Dismisses or reopens these refusals of an inbox or a list. */
int action_write_refusals(struct store *s, const struct refusal *const *refusals, size_t count,
                          struct action what, struct already_sent *late, struct err *e);

/* Dismisses or reopens those assumptions of the inbox that are not so already. */
int action_write_assumptions(struct store *s, const struct inbox *box, struct action what,
                             struct err *e);

/* Returns the one order that a search has found, if it can be closed, unclosed or noted as `kind`
 * says. Otherwise it returns NULL with `e`. */
const struct story *action_write_check(const struct search *found, enum action_kind kind,
                                       struct err *e);

/* True if this action on an order dismisses or reopens this refusal of it. */
bool action_write_changes(const struct story *order, enum action_kind kind,
                          const struct refusal *r);

/* Returns the time that action_write_order gives its lines. */
int64_t action_write_order_ms(const struct store *s, int64_t now_ms);

/* Closes, uncloses or notes an order that action_write_check has returned. */
int action_write_order(struct store *s, const struct story *order, struct action what,
                       struct already_sent *late, struct err *e);
