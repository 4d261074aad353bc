#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "record/dismissal.h"

/* One refused event of an order: its payment may be processed and its shipment refused. An event
 * that fails again is still one refusal. Its texts are not safe to print. Pure. */

/* A record that has failed. Places are written as "orders/0 @17". */
struct failed_record {
    const char *record;      /* NULL if a trace does not know the original */
    const char *dead_letter; /* NULL if there is none */
    int64_t failed_ms;
    struct failed_record *next;
};

struct refusal {
    const char *id;         /* NULL: the record has none */
    const char *place;      /* of the record when it first failed, or else of its dead letter */
    const char *status;     /* may be "" */
    const char *service;    /* the consumer group that refused it; NULL: not known */
    const char *refused_by; /* in a trace: the service, or "one of billing, mail"; else NULL */
    const char *error;      /* of the latest failure */
    const char *wording;    /* its cause with all numbers: see cause_word */
    const char *cause;      /* see cause_make */
    const char *order;      /* order_full of the line; NULL: not kept, or none */
    double total;           /* NAN: unknown */
    const char *currency;   /* may be "" */

    int64_t first_ms;     /* the first failure */
    int64_t refused_ms;   /* the latest failure */
    int64_t resent_ms;    /* when a trace saw it come again; 0: never */
    int64_t processed_ms; /* in a trace: the time of the record that the service took; 0: never */
    int64_t assumed_ms;   /* a success that is only assumed, which closes nothing; 0: none */
    int64_t outdated_ms;  /* since when a later event of the order is processed; 0: none is */
    const struct dismissal *dismissal; /* NULL unless it is dismissed */

    struct failed_record *records;      /* several if the shop has sent the same event twice */
    const struct failed_record *latest; /* the one of them that has failed last */
    int tracker;                        /* the number of the journal that has the latest failure */
    bool is_foreign;                    /* its dead letter is not one of our tracker's */
    bool is_by_handler;                 /* the user's code has refused it */
    bool is_unread;                     /* the record is no order in the configured format */
};

/* The times of the journal lines decide this, not those of the events as in life.h. */
static inline bool refusal_is_processed(const struct refusal *r)
{
    return r->processed_ms > r->refused_ms;
}

static inline bool refusal_is_open(const struct refusal *r)
{
    return !refusal_is_processed(r) && !r->dismissal;
}
