/* The circuit breaker. When the handler is down, every order fails, and sending them all to the
 * dead letter topic would help nobody. So before the tracker gives up on an order, the breaker
 * looks for evidence that the handler works. Without evidence it allows a few dead letters, and
 * parks the orders after them until an order succeeds. */

#include "consume/breaker.h"

void breaker_init(struct breaker *b, const struct breaker_policy *policy)
{
    *b = (struct breaker){.policy = policy, .allowance = policy->max_in_a_row};
}

/* ---- the evidence ---- */

void breaker_note_attempt(const struct breaker *b, struct breaker_order *o)
{
    o->successes_at_start = b->successes;
}

void breaker_note_failure(const struct breaker *b, struct breaker_order *o, int64_t now_ms,
                          int64_t up_ms)
{
    if (o->failed_mark == 0) {
        o->failed_mark = b->successes + 1;
        o->failed_ms = now_ms;
    }
    if (!o->has_failed)
        o->failing_since_up_ms = up_ms;
    o->has_failed = true;
}

void breaker_note_success(struct breaker *b, const struct breaker_order *o, int64_t started_ms,
                          int64_t up_ms)
{
    b->successes++;
    b->success_up_ms = up_ms;
    b->success_started_ms = started_ms;
    if (started_ms >= b->unavailable_ms)
        b->unavailable_ms = 0;
    if (o->has_failed)
        b->last_recovery = b->successes;
    else if (b->successes - b->last_recovery >= 3 * (uint64_t)b->policy->max_in_a_row)
        b->allowance = b->policy->max_in_a_row;
}

void breaker_note_unavailable(struct breaker *b, struct breaker_order *o, bool is_alone,
                              int64_t now_ms)
{
    if (!o->was_shut_out)
        b->unavailable_ms = now_ms;
    o->was_shut_out |= is_alone;
}

void breaker_pass_on(const struct breaker_order *o, struct breaker_order *next)
{
    if (next->failed_mark > 0)
        return;
    next->failed_mark = o->failed_mark;
    next->failed_ms = o->failed_ms;
}

/* ---- the decisions ---- */

bool breaker_is_singled_out(const struct breaker *b, const struct breaker_order *o)
{
    return o->was_shut_out && b->unavailable_ms == 0;
}

/* Attempts that had begun before the order failed say nothing: an outage may have begun since. */
static bool others_succeeded_meanwhile(const struct breaker *b, const struct breaker_order *o)
{
    return o->failed_mark > 0 && o->successes_at_start >= o->failed_mark &&
           b->success_started_ms >= o->failed_ms && b->last_recovery < o->failed_mark;
}

/* True if enough orders have succeeded in a row since this one was parked. */
static bool is_last_round(const struct breaker *b, const struct breaker_order *o, bool is_stuck)
{
    uint64_t from = b->last_recovery >= o->parked_mark ? b->last_recovery + 1 : o->parked_mark;
    uint64_t enough = is_stuck ? 1 : (uint64_t)b->policy->max_in_a_row;

    return o->parked_mark > 0 && b->successes + 1 >= from + enough;
}

static bool has_waited_too_long(const struct breaker *b, const struct breaker_order *o,
                                int64_t up_ms)
{
    int64_t since_ms = up_ms - b->policy->max_ms;

    return o->failing_since_up_ms <= since_ms && b->success_up_ms <= since_ms;
}

enum breaker_decision breaker_decide(struct breaker *b, const struct breaker_order *o,
                                     bool is_stuck, int64_t up_ms)
{
    if (others_succeeded_meanwhile(b, o)) {
        b->allowance++; /* where most orders are bad, the last ones probably are, too */
        return BREAKER_GIVE_UP;
    }
    if (is_last_round(b, o, is_stuck) || has_waited_too_long(b, o, up_ms))
        return BREAKER_GIVE_UP;
    if (b->allowance == 0)
        return BREAKER_PARK;
    b->allowance--;
    return BREAKER_GIVE_UP;
}

void breaker_park(const struct breaker *b, struct breaker_order *o)
{
    if (o->parked_mark == 0)
        o->parked_mark = b->successes + 1;
    o->failed_mark = 0; /* its next failure begins a new round */
}

bool breaker_releases(const struct breaker *b, const struct breaker_order *o)
{
    return b->successes > o->successes_at_start;
}
