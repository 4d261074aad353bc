#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "settings/settings.h"

/* The circuit breaker: it decides whether a failing order becomes a dead letter or is parked, and
 * when a parked order is tried again. The top of breaker.c tells the whole rule. Pure.
 *
 * `now_ms` is the monotonic clock. `up_ms` is the same clock without the time in which the handler
 * could not be reached at all (pace_clock). A "mark" is a moment, counted in successes: it is the
 * number that the next success will get, so 0 means never. */

struct breaker_policy {
    int64_t max_in_a_row; /* dlq.max_in_a_row: the dead letters that need no evidence */
    int64_t pause_ms;     /* dlq.breaker_pause_ms: between two probes */
    int64_t max_ms;       /* dlq.breaker_max_ms: the longest wait for a success */
};

/* The evidence about the handler. All partitions share it. */
struct breaker {
    const struct breaker_policy *policy;
    uint64_t successes;
    int64_t success_up_ms;      /* when the last one was */
    int64_t success_started_ms; /* when its attempt began */
    int64_t newest_started_ms;  /* the latest such time of all successes */
    /* What limits the dead letters. */
    int64_t allowance;      /* those that may still be written without evidence */
    int64_t refusals;       /* those for doubtful refusals since the last success */
    uint64_t last_recovery; /* the number of the last success of an order that had failed before */
    int64_t unavailable_ms; /* when the handler was last unavailable for one more order; 0 if an
                               attempt that began later has succeeded */
    /* What releases parked orders. */
    bool is_open;             /* an order was parked, and none has succeeded since */
    int64_t opened_up_ms;     /* since when */
    int64_t probe_ms;         /* when the next probe is due */
    uint64_t since_parking;   /* successes since an order was last parked */
    uint64_t calm;            /* the latest of them, as far as their orders were never parked */
    bool has_cleared_suspect; /* one of them was that of a suspect */
    uint64_t given_up;        /* orders in their last round, since `last_recovery` */
    /* When an order last succeeded that the handler had told to wait. */
    int64_t wait_paid_up_ms;
    uint64_t last_busy; /* the tag of the last order that was told so */
};

/* What is known of one order. Begins zeroed. A "round" is all attempts of retry.max_attempts. */
struct breaker_order {
    bool has_failed;
    bool was_shut_out;       /* the handler was unavailable, perhaps for this order alone */
    bool was_told_to_wait;   /* by the handler */
    bool met_absence;        /* its last answer said that the endpoint is busy or gone */
    bool is_probe;           /* its present attempt is one */
    bool was_released;       /* for a second round */
    bool must_wait;          /* the handler has asked for its present backoff */
    bool had_last_chance;    /* a stop or a handover ended its backoff: it had an attempt at once */
    int free_attempts;       /* those of its round that do not count */
    int parkings;            /* rounds after which it was parked */
    int64_t longest_wait_ms; /* that the handler has asked of it */
    int64_t running_since_ms; /* the handler has said "still running" since then; 0: it has not */
    int64_t first_failure_ms; /* of all its rounds */
    int64_t probed_ms;        /* when it was last a probe; 0: never */
    int64_t failing_since_up_ms; /* when its present round began to fail */
    uint64_t failed_mark;        /* its first failure since it was last parked */
    int64_t failed_ms;           /* the same moment by the clock */
    uint64_t parked_mark;        /* when it was first parked */
    uint64_t successes_at_start; /* of other orders, when its last attempt began */
};

/* The policy is borrowed. */
void breaker_init(struct breaker *b, const struct breaker_policy *policy);

/* ---- the evidence ---- */

void breaker_note_attempt(const struct breaker *b, struct breaker_order *o);
void breaker_note_failure(const struct breaker *b, struct breaker_order *o, int64_t now_ms,
                          int64_t up_ms);
void breaker_note_success(struct breaker *b, const struct breaker_order *o, int64_t started_ms,
                          int64_t up_ms);

/* The handler has told the order to come again later: after `wait_ms`, or 0 if it names no time. */
void breaker_note_wait(struct breaker_order *o, int64_t wait_ms);

/* The handler has said that it is working on the order, or a new request had no answer. */
void breaker_note_running(struct breaker_order *o, bool is_running, int64_t now_ms);

/* The handler was unavailable for an attempt. `is_alone`: perhaps only for this order. */
void breaker_note_unavailable(struct breaker *b, struct breaker_order *o, bool is_alone,
                              int64_t now_ms);

/* `next` has waited for `o`, which has the same key and becomes a dead letter. */
void breaker_pass_on(const struct breaker_order *o, struct breaker_order *next);

/* The tracker no longer has this order: it was rejected, or its partition is gone. */
void breaker_forget(struct breaker *b, const struct breaker_order *o);

/* ---- an attempt has failed ---- */

/* True if an answer that tells the order to wait costs no attempt. */
bool breaker_waits_for_free(const struct breaker *b, const struct breaker_order *o, int64_t up_ms);

/* Likewise for the answer that the handler is still working on the order. */
bool breaker_works_for_free(const struct breaker_order *o, int64_t now_ms);

/* True if the handler shuts this order out again although it serves others. */
bool breaker_is_singled_out(const struct breaker *b, const struct breaker_order *o);

/* ---- an order has no attempt left ---- */

enum breaker_decision { BREAKER_GIVE_UP, BREAKER_PARK };

struct breaker_failure {
    bool is_doubtful_refusal; /* otherwise the order has used all its attempts */
    bool is_stuck;            /* its partition can read no further, so it gets no better evidence */
    int64_t up_ms;
};

/* True if the order waits for an endpoint that is probably only restarting. */
bool breaker_may_be_deployment(const struct breaker *b, const struct breaker_order *o,
                               int64_t up_ms);

/* True if the order must not count as stuck yet, although its partition is. */
bool breaker_needs_evidence(const struct breaker_order *o, int64_t now_ms);

/* Decides about the order. After BREAKER_PARK, call breaker_park. */
enum breaker_decision breaker_decide(struct breaker *b, const struct breaker_order *o,
                                     const struct breaker_failure *f);

void breaker_park(struct breaker *b, struct breaker_order *o, int64_t now_ms);

/* ---- parked orders ---- */

/* True if the order was parked again although others had succeeded: it may harm the handler. */
bool breaker_is_suspect(const struct breaker_order *o);

/* True if the order needs one more attempt only to become a dead letter. */
bool breaker_has_waited_too_long(const struct breaker *b, const struct breaker_order *o,
                                 int64_t up_ms);

/* Returns how many released orders may be in progress together with this one; 0 if it stays parked.
 * `is_stuck` is as in struct breaker_failure. */
uint64_t breaker_width(const struct breaker *b, const struct breaker_order *o, bool is_stuck);

/* True if `a` is less likely to harm the handler than `b`. */
bool breaker_is_less_suspicious(const struct breaker_order *a, const struct breaker_order *b);

/* Of two orders, `later` comes later in the windows. True if it is released, or probed, first. */
bool breaker_releases_before(const struct breaker *b, const struct breaker_order *later,
                             const struct breaker_order *earlier);
bool breaker_probes_before(const struct breaker_order *later, const struct breaker_order *earlier);

/* The order begins another round, or gets a single attempt as a probe. */
void breaker_release(struct breaker_order *o, int64_t up_ms);
void breaker_probe(struct breaker *b, struct breaker_order *o, int64_t now_ms);
