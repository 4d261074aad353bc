#pragma once

#include <stdbool.h>
#include <stdint.h>

/* The circuit breaker: it decides whether a failing order becomes a dead letter or is parked. The
 * top of breaker.c tells the whole rule. Pure.
 *
 * `now_ms` is the monotonic clock. `up_ms` is the same clock without the time in which the handler
 * could not be reached at all (pace_clock). A "mark" is the number of the next success at some
 * moment, so 0 means never. */

struct breaker_policy {
    int64_t max_in_a_row; /* dlq.max_in_a_row: the dead letters that need no evidence */
    int64_t pause_ms;     /* dlq.breaker_pause_ms: before a parked order is tried again */
    int64_t max_ms;       /* dlq.breaker_max_ms: the longest wait for a success */
};

/* The evidence about the handler. All partitions share it. */
struct breaker {
    const struct breaker_policy *policy;
    uint64_t successes;
    int64_t success_up_ms;      /* when the last order succeeded */
    int64_t success_started_ms; /* when its attempt began */
    uint64_t last_recovery;     /* the last success of an order that had failed before */
    int64_t allowance;          /* dead letters that may still be written without evidence */
    int64_t unavailable_ms;     /* when the handler was last unavailable for one more order; 0 if an
                                   attempt that began later has succeeded */
};

/* The evidence about one order. Begins zeroed. */
struct breaker_order {
    bool has_failed;
    bool was_shut_out;           /* the handler was unavailable, perhaps for this order alone */
    int64_t failing_since_up_ms; /* when its present round of attempts first failed */
    uint64_t failed_mark;        /* likewise, as a mark */
    int64_t failed_ms;           /* and by the monotonic clock */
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

/* The handler was unavailable for an attempt. `is_alone`: perhaps only for this order. */
void breaker_note_unavailable(struct breaker *b, struct breaker_order *o, bool is_alone,
                              int64_t now_ms);

/* `next` has waited for `o`, which has the same key and becomes a dead letter. */
void breaker_pass_on(const struct breaker_order *o, struct breaker_order *next);

/* ---- the decisions ---- */

/* True if the handler shuts this order out again although it serves others. */
bool breaker_is_singled_out(const struct breaker *b, const struct breaker_order *o);

enum breaker_decision { BREAKER_GIVE_UP, BREAKER_PARK };

/* Decides about an order that has used all its attempts. `is_stuck`: its partition can read no
 * further record, so it gets no better evidence. */
enum breaker_decision breaker_decide(struct breaker *b, const struct breaker_order *o,
                                     bool is_stuck, int64_t up_ms);

void breaker_park(const struct breaker *b, struct breaker_order *o);

/* True if an order has succeeded since the last attempt of this parked order began. */
bool breaker_releases(const struct breaker *b, const struct breaker_order *o);
