#pragma once

#include <stdbool.h>

#include "base/strbuf.h"
#include "produce/redrive.h"

/* What a redrive tells people about one dead letter topic. All texts are safe to print. */

/* Appends, for a dry run, why topics are not available. */
void redrive_report_topics(const struct redrive *r, struct strbuf *out);

/* The sums over all dead letter topics. Begins zeroed. */
struct redrive_total {
    struct redrive_counts counts; /* in a dry run, `sent` is how many would be sent */
    int64_t over_limit;
    int64_t unsendable;
};

void redrive_total_add(struct redrive_total *total, const struct redrive *r);

/* Appends the line that says how many were sent, or would be. */
void redrive_report_total(const struct redrive_total *total, bool is_dry, bool was_stopped,
                          struct strbuf *out);

/* Appends, for standard error, of how many the journal does not tell whether they are outdated. */
void redrive_report_unjudged(const struct redrive *r, const char *journal_problem,
                             struct strbuf *out);

/* Appends, for standard error, which dead letters the run has left out and why. */
void redrive_report_left_out(const struct redrive *r, bool is_quiet, struct strbuf *out);

/* Appends, for standard error, the dead letters that were not acknowledged. */
void redrive_report_failures(const struct redrive *r, struct strbuf *out);
