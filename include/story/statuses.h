#pragma once

#include <stdint.h>
#include <string.h>

#include "order/status/ending.h"
#include "story/topics.h"

/* The statuses that records have, and the step of an order that each one stands for. Several
 * spellings are one step. In a trace, two services may each answer ACCEPT on a topic of their own,
 * and these are two steps; only a final status is the same step on every topic. Pure. */

/* The status of an order that a person has closed. It has no topic, and the ending
 * ENDING_CLOSED. */
#define STATUS_CLOSED "closed by hand"

/* The same for an order of which a person has dismissed every event. */
#define STATUS_UNPROCESSED "never processed"

enum status_kind {
    STATUS_IS_VOID,   /* "null", or on a topic without orders */
    STATUS_IS_SILENT, /* on a topic that sets no status */
    STATUS_IS_EDIT,   /* such as "address.changed": a step only if it is final */
    STATUS_IS_STEP,
};

struct status {
    int number;                /* from 1, as they appear */
    const struct topic *topic; /* NULL outside a trace */
    const char *name;          /* as in the journal: "ORDER_PAYMENT_RECEIVED" */
    uint64_t key;              /* the same for all spellings */
    uint64_t route_key;        /* the same for all spellings on its topic */
    enum status_kind kind;
    enum ending ending; /* that it gives an order */
    bool is_final;      /* that ending is not ENDING_OPEN */
    bool is_attempt;    /* it fails an order only until that gets further: see story.c */
    bool is_payment;
    bool is_unconfirmed; /* its topic has confirmed statuses, and this is none of them */
    bool is_held;        /* only for that reason, this word for success finishes no order */

    /* The first status of the same step. NULL if this one says nothing about where an order is,
     * such as "address.changed", or any on a topic that sets no status. */
    const struct status *step;
    const char
        *step_name; /* of a step: its last spelling by the alphabet, which has small letters */
};

/* What the lists of the settings make of a status. */
struct status_effect {
    enum ending ending;
    bool is_attempt;
};

/* Begins zeroed, except for the settings of order.*, which are borrowed. */
struct statuses {
    const char *final_statuses, *overdue_after;
    const char *done, *failed;        /* only these may be NULL */
    ARRAY(struct status *) all;       /* by number, less 1 */
    const struct status *closed;      /* NULL until STATUS_CLOSED has been added */
    const struct status *unprocessed; /* likewise */
    struct hash_table by_name, steps;
};

void statuses_release(struct statuses *s);

/* Returns the status, which is added if it is new. Returns NULL for "". */
const struct status *statuses_get(struct statuses *s, const struct topic *topic, const char *name);

/* Uses up the next number, for a status that no line has any more. */
void statuses_skip(struct statuses *s);

/* Returns the status with this number, or NULL. */
const struct status *statuses_at(const struct statuses *s, int64_t number);

/* Judges all statuses again, after the rules of a topic have changed. */
void statuses_judge(struct statuses *s);

/* Returns the effect of each status, by its number. The caller frees it. */
struct status_effect *statuses_effects(const struct statuses *s);

/* Makes the steps again, after the caller has set `ending` or `is_attempt` of some statuses to see
 * what follows. statuses_judge takes that back. */
void statuses_join(struct statuses *s);

/* A trace gives a record without a status the name of its topic. True for that name if other
 * records of the topic have a status: then it is no step that the shop has meant. */
bool statuses_is_stand_in(const struct statuses *s, const struct status *status);

/* True for a step that the owner has yet to check, because it came after the confirmation. */
bool statuses_is_new(const struct statuses *s, const struct status *status);

/* True if the settings of its topic list the status with an ending. */
bool status_is_listed_on_topic(const struct status *status);

/* Two steps have no fixed sequence if at least a tenth of the orders with both swap them. */
static inline bool status_steps_are_unordered(int64_t both, int64_t swapped)
{
    return swapped > 0 && 10 * swapped >= both;
}

static inline bool status_is_named_as_topic(const struct status *status)
{
    return status->topic && strcmp(status->name, status->topic->facts.name) == 0;
}

static inline bool status_is_on_routes(const struct status *status)
{
    return status->step || status->kind == STATUS_IS_SILENT;
}

/* An order without a status is open. */
static inline enum ending status_ending(const struct status *status)
{
    return status ? status->ending : ENDING_OPEN;
}

/* Returns 0 for NULL. */
static inline int status_number(const struct status *status)
{
    return status ? status->number : 0;
}
