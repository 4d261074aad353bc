#pragma once

#include "config/config.h"
#include "options.h"
#include "produce/redrive_record.h"

/* What a redrive learns from the journal: which dead letters are dismissed, outdated or sent again
 * already. The monitor's code reads the files, so both programs say the same. */

struct history;

/* Reads the journal, its rotated files and its dismissals. A journal that is missing or cannot be
 * read is no error: see history_problem. Returns NULL with `e` if dismissals cannot be read. */
struct history *history_read(const struct config *cfg, const struct options *o, struct err *e);
void history_free(struct history *h);

/* The result is valid until `h` is freed. */
struct redrive_journal history_journal(const struct history *h);

/* Says why the journal may know nothing of a dead letter. */
const char *history_problem(const struct history *h);

/* Adds to `out` the dead letter topics that a running trace has taken up, and that the settings
 * lack. */
void history_add_topics(const struct history *h, const struct trace_settings *settings,
                        struct trace_settings *out);
