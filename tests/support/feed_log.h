#pragma once

#include "monitor/counts/flow_summary.h"
#include "support/fake_journal.h"

/* Feeds one line of the tracker's log to the activity. The line has the event with this message, if
 * there is one. `metadata` is JSON. */
void feed_log(struct flow_summary *d, int64_t at_ms, const char *level, const char *message,
              const char *metadata);

/* The same with an error. */
void feed_log_error(struct flow_summary *d, int64_t at_ms, const char *level, const char *message,
                    const char *error, const char *metadata);

/* Feeds what the flow of a world logs, unless that is a DEBUG line. */
void feed_log_entry(struct flow_summary *d, int64_t at_ms, const struct log_entry *entry);

/* Feeds the batches of a journal from number `*followed` on, and advances that. */
void feed_journal(struct flow_summary *d, const struct fake_journal *j, size_t *followed,
                  int64_t now_ms);
