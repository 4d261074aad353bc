#pragma once

#include "actions/command.h"
#include "monitor/health/rule.h"

/* What several rules have in common. */

extern const struct health_rule rule_disk, rule_freshness, rule_processor, rule_progress,
    rule_services, rule_success, rule_errors, rule_dlq, rule_assumed, rule_latency, rule_integrity,
    rule_incidents, rule_overdue, rule_reader, rule_setup;

/* ---- judging ---- */

#define RULE_SAMPLE_MIN 20 /* fewer orders give no share */
#define RULE_BURST_MIN  5  /* one refused order is no emergency */

/* True if the bad orders of the last 10 seconds exceed the share `limit`, and not by chance. */
bool rule_is_burst(int64_t bad, int64_t received, double limit);

/* Returns how many orders were refused lately. `still` gets how many of them are unprocessed. */
int64_t rule_count_refused(const struct figures *f, int64_t *still);

/* Returns the journal or the log if it cannot be read, or NULL. */
const struct reader *rule_failed_reader(const struct figures *f);

/* The report of a single tracker that watches another consumer group; otherwise NULL. Records
 * always wait for such a group, so their waiting is no alarm: the tracker compares the group with
 * its habits, and reports the result in its log. */
const struct watch_report *rule_watch_report(const struct figures *f);

/* A hole in the history may hide an alarm. The rule has not passed then, and the verdict is
 * UNKNOWN. An old hole that no rule depends on changes no verdict. */
bool rule_hole_hides_service(const struct figures *f, const struct service *v);
bool rule_hole_hides_services(const struct figures *f);
bool rule_hole_hides_refusals(const struct figures *f);
bool rule_hole_hides_overdue(const struct figures *f);

/* ---- wording ---- */

#define WORDS_PARTIAL "unknown until the history is read"
#define WORDS_SEE_LOG "the log says more"
#define WORDS_HOLE    "unknown, as a journal file cannot be read"

/* Each appends nothing if there is nothing to say. The first says what to do if orders wait for a
 * worker. The second says, after `before`, who else is in the consumer group. */
void rule_add_workers_remedy(const struct figures *f, struct strbuf *out);
void rule_add_members(const struct figures *f, const char *before, struct strbuf *out);

/* Gives an error of the tracker as the cause of an outage. */
void rule_blame(const char *error, struct problem_words *w);

/* The same for an error that may have the words of the handler. For `known`, see quote_add. */
void rule_blame_handler(const char *known, const char *error, struct problem_words *w);

/* The same for the error because of which the tracker holds orders. */
void rule_blame_hold(const struct figures *f, const char *error, struct problem_words *w);

/* The same for the last error of the log. A chat does not get the fields of that line. */
void rule_blame_logged(const struct tracker_log *log, struct problem_words *w);

/* Appends words that name a command of the monitor to the remedy. */
void rule_add_hint(const struct figures *f, struct hint hint, struct problem_words *w);

/* Makes a dead letter that waits for Kafka the cause. Returns false if there is none. */
bool rule_blame_letter(const struct figures *f, struct problem_words *w);

/* After how long an open refusal is an alarm; 0: never. The refusals in a trace belong to other
 * people, so they need the setting. */
int64_t rule_refused_warn_ms(const struct figures *f);
