#pragma once

#include <stdint.h>

#include "record/letters/cause.h"
#include "story/story.h"

/* An order with deferred records, which people know as "retrying". Texts are not safe to print.
 * Pure. */

/* The cause of a record that has not failed, and whose order has no earlier deferred record. */
#define RETRYING_WITHOUT_ERROR "waits for an earlier record, or for a slow answer"

/* The cause of a record that a watcher has deferred, and whose error it does not know. */
#define RETRYING_WATCHED "the watched tracker has the error in its own journal"

/* What lists say about such an order. One of its records stands for all: see story_retrying. */
struct retrying_order {
    const char *id;              /* NULL: the record has none */
    const char *place;           /* of that record */
    const char *status;          /* in that record; may be "" */
    const char *cause, *wording; /* of its summary, or else of its error: see cause.h */
    const char *answer;          /* its error, if it has a summary; else NULL */
    const char *customer;        /* may be NULL */
    double total;                /* of the order; NAN: unknown */
    const char *currency;        /* may be "" */
    int64_t records;             /* all retrying ones of the order */
    int64_t since_ms, until_ms, next_attempt_ms; /* see struct fact_detail */
    bool may_be_booked;                          /* any of its deferred records */
};

/* The deferred records that count against the success rate. One that only waits does not. */
struct failing_events {
    int64_t count;    /* an attempt of theirs has failed */
    int64_t unsure;   /* they may be failing, or wait for a slow answer, or have ended */
    int64_t since_ms; /* when the oldest of both kinds arrived; 0: there is none */
};

struct failing_events story_failing_events(const struct story *s);

/* True if the record is deferred, and is not merely pending. */
static inline bool fact_is_retrying(const struct fact *f)
{
    return fact_is(f, FACT_IS_DEFERRED) && !fact_is(f, FACT_IS_PENDING);
}

static inline enum pending_reason fact_pending(const struct fact *f)
{
    return fact_is(f, FACT_IS_PENDING) ? f->flags >> FACT_PENDING_SHIFT : PENDING_NOT;
}

/* Returns the first deferred record, whether it is retrying or pending, or NULL. */
const struct fact *story_deferred(const struct story *s);

/* Returns the first retrying record that has failed, or else the first one, or NULL. */
const struct fact *story_retrying(const struct story *s);

/* Returns false if the order has no retrying record. The texts belong to the story or the arena. */
bool story_retrying_order(const struct story *s, struct arena *arena, struct retrying_order *out);

/* What people read about a deferred record: its summary, its error, or one of the texts above. */
const char *retrying_summary(const struct fact *deferred);

/* Makes the cause of that text. */
void retrying_cause_of(char out[CAUSE_SIZE], const struct fact *deferred);

/* Returns the time of a next attempt that is still to come, and otherwise 0. */
static inline int64_t retrying_next_attempt_ms(int64_t next_attempt_ms, int64_t now_ms)
{
    return next_attempt_ms > now_ms ? next_attempt_ms : 0;
}

/* True if the time at which a record would be given up has passed. */
static inline bool retrying_is_expired(int64_t until_ms, int64_t now_ms)
{
    return until_ms > 0 && until_ms < now_ms;
}
