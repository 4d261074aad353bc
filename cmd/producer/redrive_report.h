#pragma once

#include "base/strbuf.h"
#include "options.h"
#include "producer/redrive/redrive.h"

/* The sentences in which a redrive reports. All are safe to print. Each function appends. */

/* ---- for standard output ---- */

/* For a dry run: why topics are not available. */
void redrive_report_topics(const struct redrive_tally *t, struct strbuf *out);

/* The line that says how many were sent, or would be. Scripts need it with all zeros. */
void redrive_report_total(const struct redrive *r, bool was_stopped, bool with_zeros,
                          struct strbuf *out);

/* ---- for standard error ---- */

/* Of how many the journal does not tell whether they are outdated. */
void redrive_report_unjudged(const struct redrive_tally *t, const char *journal_problem,
                             struct strbuf *out);

/* Which dead letters of one topic the run has left out, and why. */
void redrive_report_left_out(const struct redrive *r, const struct redrive_source *s, bool is_quiet,
                             struct strbuf *out);

/* Those that are REDRIVE_GIVEN_UP, each with the command that sends it. */
void redrive_report_given_up(const struct redrive_tally *t, const struct options *o,
                             struct strbuf *out);

/* The dead letters of one topic that were not acknowledged. */
void redrive_report_failures(const struct redrive_source *s, struct strbuf *out);

/* The same for --from-journal, which also has `remarks` for standard output. */
void redrive_report_copies(const struct redrive *r, struct strbuf *remarks, struct strbuf *out);

/* What else of its plan the run has not done, if anything. */
void redrive_report_end(const struct redrive *r, struct strbuf *out);

/* After an edit: the command that corrects the next refusal of that order, if it has one. */
void redrive_report_next(const struct redrive *r, const struct options *o, struct strbuf *out);

/* For a person: the command that shows what has become of the records that were sent. */
void redrive_report_follow_up(const struct redrive *r, const struct options *o, struct strbuf *out);
