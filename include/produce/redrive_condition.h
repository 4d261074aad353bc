#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "order/outcome.h"
#include "record/dismissal.h"

/* Conditions say in a few words which of many dead letters a redrive has left out:
 *
 *     not-text:no+postcode&reason:PROCESS
 *
 * They are committed with the progress (produce/redrive_progress.h), so a condition must mean the
 * same for a dead letter in every later run, and in every later version. Pure. */

/* What is known about one dead letter. A text that it lacks is NULL. */
struct redrive_traits {
    enum record_reason reason;
    const char *topic;           /* the original topic */
    int64_t replays;             /* how often the dead letter was redriven before */
    bool is_other_group;         /* it is not of the group whose dead letters are redriven */
    bool is_foreign;             /* our tracker has not written it */
    const char *group;           /* as its headers say */
    const char *wording, *error; /* see cause_contains */
    const char *first_wording, *raw_error; /* likewise, for REDRIVE_IF_NOT_FIRST_LINE */
    const char *cause;                     /* see cause_make */

    const char *place, *original_place; /* see dismissal_place */
    int64_t timestamp_ms;
    const struct actions *dismissals; /* may be NULL */
    int64_t journal_ms;               /* when the journal was read; 0: it lacks this dead letter */
    int64_t outdated_ms;              /* see struct refusal */
};

enum redrive_condition {
    REDRIVE_IF_REASON,
    REDRIVE_IF_TOPIC,
    REDRIVE_IF_REPLAYS,
    REDRIVE_IF_OTHER_GROUP,
    REDRIVE_IF_FOREIGN,
    REDRIVE_IF_GROUP,
    REDRIVE_IF_NOT_CAUSE,
    REDRIVE_IF_NOT_FIRST_LINE, /* the same, as earlier versions have judged it; only read */
    REDRIVE_IF_OTHER_CAUSE,
    REDRIVE_IF_DISMISSED, /* at a certain time */
    REDRIVE_IF_OUTDATED,  /* likewise */
    REDRIVE_CONDITIONS,
};

/* In the order in which they decide: one that is false makes all false. */
enum redrive_truth {
    REDRIVE_FALSE,
    REDRIVE_UNSURE, /* this run lacks the journal or the dismissals that an earlier one had */
    REDRIVE_TRUE,
};

#define REDRIVE_CAUSE_MAX_BYTES 300

/* Appends a condition that holds for this dead letter. `cause` is the text that
 * REDRIVE_IF_NOT_CAUSE or REDRIVE_IF_OTHER_CAUSE is about. */
void redrive_condition_write(enum redrive_condition kind, const struct redrive_traits *traits,
                             const char *cause, struct strbuf *out);

/* Adds a condition to others, unless it is among them or is "". */
void redrive_conditions_add(struct strbuf *conditions, const char *condition);

enum redrive_truth redrive_conditions_hold(const char *conditions,
                                           const struct redrive_traits *traits);

/* True if the dead letter was dismissed at that time. */
bool redrive_is_dismissed(const struct redrive_traits *traits, int64_t at_ms);
