#pragma once

#include <stddef.h>

#include "base/hash_table.h"
#include "base/strbuf.h"
#include "history/summary/order_list.h"

/* A service that has refused `paid` often refuses `shipped`, too, and with another error. So a
 * selection by cause must take the earlier refusals of its orders along, and an event must wait if
 * one of these cannot be sent. Commands, previews and the redrive all ask this module. Pure.
 *
 * An earlier refusal does not count if its record has come again, or if it is outdated and such
 * events are skipped. But in a trace, a refused `shipped` that is final makes `paid` outdated. That
 * `paid` counts, and is sent with its `shipped`: see `is_end_refused` of struct refusal.
 *
 * All refusals must be linked: see `earlier` there. */

/* It borrows the refusals. A zeroed struct is empty. */
struct refusal_list {
    const struct refusal **items;
    size_t count, capacity;
};

void refusal_list_release(struct refusal_list *list);
#define LOCAL_REFUSAL_LIST [[gnu::cleanup(refusal_list_release)]] struct refusal_list

/* True if nobody has sent the record, and it is not skipped as outdated. */
bool earlier_is_due(const struct refusal *r, bool skips_outdated);

/* True if the later refusals of its order must wait for this one. */
bool earlier_counts(const struct refusal *r, bool skips_outdated);

/* Returns the earliest refusal that this one would overtake if it were sent alone, or NULL. */
const struct refusal *earlier_find_first(const struct refusal *r, bool skips_outdated);

/* True if any of them has an earlier one. That is seldom so, and quick to ask. */
bool earlier_exists(const struct refusal *const *refusals, size_t count);

/* Adds the refusals that come before the due ones of `chosen`, and are not among those. */
void earlier_find(const struct refusal *const *chosen, size_t count, bool skips_outdated,
                  struct refusal_list *out);

/* Appends a line for each event and cause of the list, each after `indent`; safe to print. */
void earlier_write(const struct refusal_list *list, const char *indent, struct strbuf *out);

/* ---- events that must wait ---- */

/* The caller sets the first three members of a zeroed struct. */
struct earlier_check {
    bool skips_outdated;
    bool (*is_sent)(const void *ctx, const struct refusal *r);
    const void *ctx;
    struct hash_table known; /* an order may have thousands of refusals */
};

/* Returns the last refusal before this one that is not sent, or NULL. */
const struct refusal *earlier_find_unsent(struct earlier_check *c, const struct refusal *r);

void earlier_check_release(struct earlier_check *c);
#define LOCAL_EARLIER_CHECK [[gnu::cleanup(earlier_check_release)]] struct earlier_check

/* ---- refusals that are not linked ---- */

/* The caller lists all open refusals into `open` of a zeroed struct, and then builds it. */
struct earlier_index {
    struct order_list open; /* is emptied if no refusal has an earlier one */
    struct hash_table by_line;
};

void earlier_index_build(struct earlier_index *x);

/* Returns the linked refusal for another copy of it, or NULL if the index lacks it. */
const struct refusal *earlier_index_find(const struct earlier_index *x, const struct refusal *r);

void earlier_index_release(struct earlier_index *x);
