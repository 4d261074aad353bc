#pragma once

#include "story/fact.h"

/* Changes the settings that say how orders end, and lets the catalog judge its statuses by them.
 * The settings themselves stay as they are. Pure. */

struct ending_lists {
    struct catalog *catalog; /* set by the caller; the rest begins zeroed */
    ARRAY(struct lists_change) changes;
    const char *done, *failed, *final_statuses; /* of order.*, as the catalog had them */
    struct arena texts;
};

/* Lets a topic of the settings set the status. */
void ending_lists_give_voice(struct ending_lists *l, const struct topic *topic);

/* Changes the lists so that each status has the effect at its number. */
void ending_lists_derive(struct ending_lists *l, const struct status_effect *effects);

/* Adds a name for the status that a list of the settings can hold, in place of other spellings. */
void ending_lists_add_status(struct trace_names *list, const struct status *status);

/* Gives the catalog its own rules back. `changes` can still be read. */
void ending_lists_withdraw(struct ending_lists *l);

/* Keeps `catalog`. */
void ending_lists_release(struct ending_lists *l);

/* Appends a line, safe to print, for each listed status that the catalog lacks. */
void ending_lists_check(const struct catalog *catalog, struct strbuf *out);
