#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "order/outcome.h"
#include "record/actions/dismissal.h"

/* Conditions say in a few words which of many dead letters a redrive has left out:
 *
 *     not-text:no+postcode&reason:PROCESS
 *
 * They are committed with the progress (producer/redrive/redrive_progress.h), so a condition must
 * mean the same for a dead letter in every later run, and in every later version. Pure. */

/* The times of all sends that the files of actions have, in ascending order. By these, a later run
 * sees whether it has all the lines on which an earlier one has relied. */
struct redrive_sends {
    int64_t *items;
    size_t count, capacity;
};

/* What is known about one dead letter. A text that it lacks is NULL. */
struct redrive_traits {
    enum record_reason reason;
    const char *topic;                  /* the original topic */
    int64_t replays;                    /* how often the dead letter was redriven before */
    bool is_other_group;                /* it is not of the group whose dead letters are redriven */
    bool is_foreign;                    /* our tracker has not written it */
    bool may_be_booked, is_unconfirmed; /* as its headers say */
    const char *group;                  /* as its headers say */
    const char *summary_key, *summary;  /* as in struct selectable */
    const char *wording, *error;        /* see cause_contains */
    const char *first_wording, *raw_error; /* likewise, for REDRIVE_IF_NOT_FIRST_LINE */
    const char *cause;                     /* see cause_make */

    const char *place, *original_place; /* see dismissal_place */
    int64_t timestamp_ms;
    const struct actions *dismissals;  /* may be NULL */
    int64_t journal_ms;                /* when the journal was read; 0: it lacks this dead letter */
    int64_t outdated_ms;               /* see struct refusal */
    const struct redrive_sends *sends; /* may be NULL */
    bool is_recorded;                  /* the files of actions say that it was sent */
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
    REDRIVE_IF_OTHER_SUMMARY,
    REDRIVE_IF_DISMISSED, /* at a certain time */
    REDRIVE_IF_OUTDATED,  /* likewise */
    REDRIVE_IF_UNSENT,    /* by the files of actions; see redrive_conditions_seal */
    REDRIVE_CONDITIONS,
};

/* In the order in which they decide: one that is false makes all false. */
enum redrive_truth {
    REDRIVE_FALSE,
    REDRIVE_UNSURE, /* this run lacks the journal or the actions that an earlier one had */
    REDRIVE_TRUE,
};

#define REDRIVE_CAUSE_MAX_BYTES 300

/* Appends a condition that holds for this dead letter. `cause` is the text that
 * a condition on the cause or the summary is about. */
void redrive_condition_write(enum redrive_condition kind, const struct redrive_traits *traits,
                             const char *cause, struct strbuf *out);

/* Adds those of `more` that are not among the conditions yet. */
void redrive_conditions_add(struct strbuf *conditions, const char *more);

/* Removes the conditions of this kind. */
void redrive_conditions_remove(struct strbuf *conditions, enum redrive_condition kind);

/* Completes the conditions of a span that begins at `first`, before they are stored. If the last
 * one is a new REDRIVE_IF_UNSENT, it gets the time of the latest send and the number of all:
 *
 *     unsent:1798419600123,2500,17
 *
 * The offset at the end keeps versions that cannot judge the condition from joining two spans. */
void redrive_conditions_seal(struct strbuf *conditions, const struct redrive_sends *sends,
                             int64_t first);

enum redrive_truth redrive_conditions_hold(const char *conditions,
                                           const struct redrive_traits *traits);

/* True if the dead letter was dismissed at that time. */
bool redrive_is_dismissed(const struct redrive_traits *traits, int64_t at_ms);
