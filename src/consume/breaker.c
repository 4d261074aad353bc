/* The circuit breaker: what happens to a failing order. The numbers are the default settings.
 *
 * When the handler is down, every order fails, and sending them all to the dead letter topic would
 * help nobody. So before the tracker gives up on an order, it looks for evidence that the handler
 * works. The evidence is always the same: other orders succeed.
 *
 *   attempt --fails--> next attempt ... --none left--> breaker_decide --> dead letter
 *      ^                                                     |
 *      +------ breaker_release, breaker_probe <--- parked <--+
 *
 * 1. What an answer costs (fate.c applies this)
 *
 *   "reject", 400, 413, 422   The order is a dead letter at once. The breaker is not asked.
 *   402, 410, 501 and others  A doubtful refusal: it may be about the handler. The order has no
 *                             further attempt, and step 2 decides.
 *   "retry", 500, a timeout   One attempt. After the third one, step 2 decides.
 *   "come again later", 429   No attempt, as long as waiting pays: for a minute beyond the wait
 *                             that the handler asked for, and again whenever an order succeeds
 *                             that was told to wait (breaker_waits_for_free).
 *   "still running", 409      No attempt, for a minute (breaker_works_for_free).
 *   401, 403, a crash         No attempt. The second time, the order is parked. Only if the handler
 *                             serves others in between do such answers count like "retry"
 *                             (breaker_is_singled_out).
 *   no connection             No attempt, and never a dead letter. All orders wait (pace.h).
 *
 * 2. Dead letter, or parked? (breaker_decide) The order becomes a dead letter if
 *
 *   - another order has succeeded since this one began to fail, and none needed a retry; or
 *   - it was parked before, and since then 10 orders in a row succeeded without a retry; or
 *   - orders have been parked for a day, and none has succeeded; or
 *   - an allowance is left. It is 10 dead letters, and 30 successes in a row renew it. Doubtful
 *     refusals have an allowance of their own, which each success renews.
 *
 *   Otherwise the order is parked, and the tracker reads on to find an order that succeeds.
 *
 * 3. Parked orders (parking.c applies this)
 *
 *   - Every 30 seconds one parked order is the probe and has a single attempt. The orders take
 *     turns, so one bad order cannot hide that the handler is back.
 *   - Successes release the others for a new round of attempts: as many at once as there were
 *     successes since an order was last parked. The order that failed first goes last, since it may
 *     have brought the handler down.
 *   - After 10 successes in a row, all the others have their last round at once.
 *   - An order that is parked again after its release is a suspect. Suspects go one at a time: as a
 *     probe, after another suspect has succeeded, or when 10 new orders have succeeded.
 *
 * A partition whose memory is full of parked orders cannot read on to find evidence. For its orders
 * one success counts as ten, and its suspects are released like other orders.
 *
 * Nothing is parked in a simulation, with dlq.on_disabled: halt, or when the log of the partition
 * is gone. With --drain no further orders come, so step 2 always gives up. */

#include "consume/breaker.h"

#include <sys/param.h>

#define FREE_MS 60000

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
    if (!o->has_failed) {
        o->first_failure_ms = now_ms;
        o->failing_since_up_ms = up_ms;
    }
    o->has_failed = true;
}

void breaker_note_success(struct breaker *b, const struct breaker_order *o, int64_t started_ms,
                          int64_t up_ms)
{
    b->successes++;
    b->success_started_ms = started_ms;
    b->refusals = 0;
    if (started_ms >= b->unavailable_ms)
        b->unavailable_ms = 0;
    if (o->has_failed)
        b->last_recovery = b->successes;
    else if (b->successes - b->last_recovery >= 3 * (uint64_t)b->policy->max_in_a_row)
        b->allowance = b->policy->max_in_a_row;

    b->is_open = false;
    b->since_parking++;
    b->calm = o->parkings > 0 ? 0 : b->calm + 1;
    b->has_cleared_suspect |= breaker_is_suspect(o);
    if (o->was_told_to_wait)
        b->wait_paid_up_ms = up_ms;
}

void breaker_note_wait(struct breaker_order *o, int64_t wait_ms)
{
    o->was_told_to_wait = true;
    o->longest_wait_ms = MAX(o->longest_wait_ms, wait_ms);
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

/* A tracker that gets partitions again after days must not take that time for one of failures. */
void breaker_forget(struct breaker *b, const struct breaker_order *o)
{
    if (o->parkings > 0)
        b->is_open = false;
}

/* ---- 1. what an answer costs ---- */

bool breaker_waits_for_free(const struct breaker *b, const struct breaker_order *o, int64_t up_ms)
{
    int64_t since_ms = MAX(o->failing_since_up_ms, b->wait_paid_up_ms);

    /* Where other orders wait and succeed all the time, a bad one would otherwise never end. */
    if (up_ms - o->failing_since_up_ms >= MAX(b->policy->max_ms, FREE_MS))
        return false;
    return up_ms - since_ms - FREE_MS < o->longest_wait_ms;
}

bool breaker_works_for_free(const struct breaker_order *o, int64_t up_ms)
{
    return up_ms - o->failing_since_up_ms < FREE_MS;
}

bool breaker_is_singled_out(const struct breaker *b, const struct breaker_order *o)
{
    return o->was_shut_out && b->unavailable_ms == 0;
}

/* ---- 2. dead letter, or parked? ---- */

/* Attempts that had begun before the order failed say nothing: an outage may have begun since. */
static bool others_succeeded_meanwhile(const struct breaker *b, const struct breaker_order *o)
{
    return o->failed_mark > 0 && o->successes_at_start >= o->failed_mark &&
           b->success_started_ms >= o->failed_ms && b->last_recovery < o->failed_mark;
}

/* True if enough orders in a row have succeeded without a retry since this one was parked. */
static bool is_last_round(const struct breaker *b, const struct breaker_order *o, bool is_stuck)
{
    uint64_t from = MAX(b->last_recovery + 1, o->parked_mark);
    uint64_t enough = is_stuck ? 1 : (uint64_t)b->policy->max_in_a_row;

    return o->parked_mark > 0 && b->successes + 1 >= from + enough;
}

/* The time counts for the whole run of failures. If it counted for each order, orders that come one
 * after the other would each stop their partition for a day. */
static bool is_open_too_long(const struct breaker *b, int64_t up_ms)
{
    return b->is_open && up_ms - b->opened_up_ms >= b->policy->max_ms;
}

enum breaker_decision breaker_decide(struct breaker *b, const struct breaker_order *o,
                                     const struct breaker_failure *f)
{
    if (others_succeeded_meanwhile(b, o)) {
        b->allowance++; /* where most orders are bad, the last ones probably are, too */
        return BREAKER_GIVE_UP;
    }
    if (is_last_round(b, o, f->is_stuck) || is_open_too_long(b, f->up_ms))
        return BREAKER_GIVE_UP;
    if (f->is_doubtful_refusal)
        return b->refusals++ < b->policy->max_in_a_row ? BREAKER_GIVE_UP : BREAKER_PARK;
    if (b->allowance == 0)
        return BREAKER_PARK;
    b->allowance--;
    return BREAKER_GIVE_UP;
}

void breaker_park(struct breaker *b, struct breaker_order *o, int64_t now_ms)
{
    if (!b->is_open)
        b->opened_up_ms = o->failing_since_up_ms;
    b->is_open = true;
    if (b->probe_ms <= now_ms)
        b->probe_ms = now_ms + b->policy->pause_ms;
    b->since_parking = b->calm = 0;
    b->has_cleared_suspect = false;

    if (o->parked_mark == 0)
        o->parked_mark = b->successes + 1;
    if (!o->is_probe) /* a probe that fails says nothing about its order */
        o->parkings++;
    o->failed_mark = 0;
}

/* ---- 3. parked orders ---- */

bool breaker_is_suspect(const struct breaker_order *o)
{
    return o->parkings > 1;
}

/* An order that is shut out never becomes a dead letter without evidence. */
bool breaker_has_waited_too_long(const struct breaker *b, const struct breaker_order *o,
                                 int64_t up_ms)
{
    return is_open_too_long(b, up_ms) && !o->was_shut_out;
}

enum breaker_turn breaker_turn(const struct breaker *b, const struct breaker_order *o,
                               bool is_stuck)
{
    bool has_news = b->successes > o->successes_at_start;
    bool admits_suspects = b->has_cleared_suspect || b->calm >= (uint64_t)b->policy->max_in_a_row;

    if (breaker_is_suspect(o) && !is_stuck)
        return admits_suspects ? BREAKER_IN_TURN : BREAKER_NOT_YET;
    if (has_news && is_last_round(b, o, is_stuck))
        return BREAKER_AT_ONCE;
    return b->since_parking > 0 ? BREAKER_IN_TURN : BREAKER_NOT_YET;
}

uint64_t breaker_width(const struct breaker *b, const struct breaker_order *o)
{
    return breaker_is_suspect(o) ? 1 : b->since_parking;
}

bool breaker_releases_before(const struct breaker_order *a, const struct breaker_order *b)
{
    if (a->parkings != b->parkings)
        return a->parkings < b->parkings;
    return a->first_failure_ms > b->first_failure_ms;
}

bool breaker_probes_before(const struct breaker_order *a, const struct breaker_order *b)
{
    if (a->probed_ms != b->probed_ms)
        return a->probed_ms < b->probed_ms;
    return breaker_releases_before(a, b);
}

void breaker_release(struct breaker_order *o, int64_t up_ms)
{
    o->is_probe = false;
    o->failing_since_up_ms = up_ms;
}

void breaker_probe(struct breaker *b, struct breaker_order *o, int64_t now_ms)
{
    o->is_probe = true;
    o->probed_ms = now_ms;
    b->probe_ms = now_ms + b->policy->pause_ms;
}
