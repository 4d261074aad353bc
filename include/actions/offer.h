#pragma once

#include <stddef.h>

#include "base/strbuf.h"
#include "story/refusal.h"

/* What a redrive that is printed for people would do with some open refusals, as far as the journal
 * can tell. It has --with-earlier, and holds outdated events back. The refusals must be linked.
 * Pure. */

#define OFFER_MAX_REPLAYS 3 /* the default of --max-replays */

/* True if it would send at least one of them. */
bool offer_sends_any(const struct refusal *const *refusals, size_t count);

/* Returns how many of them it holds back as outdated. */
size_t offer_count_outdated(const struct refusal *const *refusals, size_t count);

/* Appends lines about those that are over the limit, about the earlier refusals that it sends
 * first, and about those that it cannot send. Each comes after `indent`, and is safe to print. */
void offer_write_remarks(const struct refusal *const *refusals, size_t count, const char *indent,
                         struct strbuf *out);
