#pragma once

#include "config/config.h"
#include "monitor/orders/order_list.h"
#include "options.h"
#include "produce/journal_copy.h"
#include "produce/redrive_record.h"

/* What a redrive learns from the journal: which dead letters are dismissed, outdated or sent again
 * already. The monitor's code reads the files, so both programs say the same. */

/* By so much, a dead letter may seem younger than its line in the journal. */
#define HISTORY_SKEW_MS 60000

struct history;

/* Reads the journal, its rotated files and its dismissals. A journal that is missing or cannot be
 * read is no error: see history_problem. Returns NULL with `e` if dismissals cannot be read. Unless
 * the run is dry, it first waits for other redrives, and keeps them out until it is freed. */
struct history *history_read(const struct config *cfg, const struct options *o, struct err *e);
void history_free(struct history *h);

/* The result is valid until `h` is freed. */
struct redrive_journal history_journal(const struct history *h);

/* Returns the path of the journal with this number, or NULL after the last one. */
const char *history_path(const struct history *h, int journal);

/* Returns 0 if there is a journal and its actions can be read, or -1 with `e`: ERR_USAGE if there
 * is no journal. */
int history_check(const struct history *h, struct err *e);

/* False if a file of the journal is missing, which may have the later events of any order. */
bool history_is_whole(const struct history *h);

/* Lists all open refusals. The caller releases `out`. */
void history_list_open(struct history *h, struct order_list *out);

/* Reads what the journal has of the record of a refusal into the arena. */
struct journal_copy history_read_copy(struct history *h, const struct refusal *r,
                                      struct arena *arena);

/* Says why the journal may know nothing of a dead letter. */
const char *history_problem(const struct history *h);

/* Adds to `out` the dead letter topics that a running trace has taken up, and that the settings
 * lack. */
void history_add_topics(const struct history *h, const struct trace_settings *settings,
                        struct trace_settings *out);
