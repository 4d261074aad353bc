#pragma once

#include "actions/command.h"
#include "history/store/store.h"
#include "record/filters/selection.h"

/* A dismissal or a redrive finds nothing of an order that the tracker is still trying. */

struct still_retrying {
    const struct selection *selection;       /* of the action */
    const struct selection_matches *matches; /* what it has found */
    bool has_found_any;
    struct selection_matches *explained; /* gets the ids that are retrying; may be NULL */
    const struct invocation *invocation; /* may be NULL */
    const char *prefix;                  /* of the line */
};

/* Appends a line about the retrying orders that were named in vain, or, if the action has found
 * nothing at all, about those that its filters select. It is safe to print. */
void still_retrying_write(struct store *store, const struct still_retrying *action,
                          struct strbuf *out);
