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
 * 1. What an answer costs (by_breaker.c applies this). An order has a round of three attempts.
 *
 *   "reject", 400, 413, 422   The order is a dead letter at once. The breaker is not asked.
 *   402, 410, 501 and others  A doubtful refusal: it may be about the handler. The round ends.
 *                             So is a 400 or 422 with a web page, until an order is accepted.
 *   "retry", 500, no answer   One attempt.
 *   "come again later"        No attempt, until a minute after the time that the handler named. The
 *                             minute begins again whenever another order succeeds after such a
 *                             wait. If only one order gets this answer, it counts as "retry",
 *                             unless it is a 429 or 503 with a time.
 *   "still running", 409      No attempt, for a minute.
 *   401, 403, a command ends  The order is shut out, which costs no attempt. If it is shut out
 *                             again, the question is whether another order has succeeded in
 *                             between. If so, the answer counts as "retry". If not, it is parked.
 *   no connection             No attempt, and never a dead letter. All orders wait (pace.h).
 *
 * 2. The round has ended: dead letter, or parked? (breaker_decide) The order is a dead letter if
 *
 *   - other orders have succeeded during its round, each of them at its first attempt; or
 *   - it is in its last round: it was parked, and then 10 orders in a row succeeded at their first
 *     attempt; or
 *   - orders have been parked for a day, and no order has succeeded in that time; or
 *   - an allowance is left. The allowance is 10 dead letters, and 30 successes in a row renew it.
 *     Doubtful refusals have another allowance of 10, which each success renews.
 *
 *   429, 502 and 503 speak about the endpoint, as during a deployment. An order whose first round
 *   ends with one of them uses no allowance. It is parked, unless others have succeeded meanwhile.
 *   The rules above apply when it fails again after its release, or after five minutes.
 *
 *   An order that has waited behind a dead letter with the same key inherits its evidence.
 *
 *   Otherwise the order is parked, and the tracker reads on to find an order that succeeds. With
 *   --drain no further orders come, so the order is always a dead letter. The same holds in a
 *   simulation, and when Kafka has replaced the log of the partition.
 *
 * 3. Parked orders (parking.c applies this)
 *
 *   - Every 30 seconds one parked order is the probe: it repeats its last attempt. The orders take
 *     turns, so one bad order cannot hide that the handler is back.
 *   - When any order succeeds, parked orders are released for a new round. At first one is in
 *     progress, and each further success allows one more. When an order is parked, that count
 *     begins again. A last round begins with 30 orders, and if 10 of them fail, all others follow.
 *   - The order that failed first may have brought the handler down, so the release begins with the
 *     order that failed last.
 *   - An order that is parked again after its release is a suspect. Suspects are released one at a
 *     time, and only when another suspect or 10 new orders have succeeded.
 *
 * A partition is stuck when its memory is full. It cannot read on to find more evidence, so its
 * orders are in their last round after a single success, and none of them is held as a suspect.
 * That holds for an order with 429, 502 or 503 only when it has failed for five minutes. */

#include "tracker/consume/breaker/breaker.h"

#include <sys/param.h>

#define FREE_MS       60000
#define DEPLOYMENT_MS 300000

/* Most deployments are short, so their first two probes come sooner. */
#define EARLY_PROBE_MS INT64_C(10000)

/* Lines are written in the order of the offsets. So orders that succeed before the oldest one stay
 * in memory, and come again after a stop. After this many successes the oldest orders go first. */
#define NEWEST_FIRST_MAX 1000

/* A last round lasts only until some order needs a retry, so it begins with several orders. */
#define LAST_ROUND_WIDTH 30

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
    b->newest_started_ms = MAX(b->newest_started_ms, started_ms);
    b->success_up_ms = up_ms;
    b->refusals = 0;
    if (started_ms >= b->unavailable_ms)
        b->unavailable_ms = 0;
    if (o->has_failed) {
        b->last_recovery = b->successes;
        b->given_up = 0;
    }
    if (b->successes - b->last_recovery >= 3 * (uint64_t)b->policy->max_in_a_row)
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

void breaker_note_running(struct breaker_order *o, bool is_running, int64_t now_ms)
{
    if (!is_running || o->running_since_ms == 0)
        o->running_since_ms = is_running ? now_ms : 0;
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
    next->parked_mark = o->parked_mark;
}

/* Quiet days must not count as days of failures. If other orders are still parked, their next probe
 * opens the breaker again. */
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

bool breaker_works_for_free(const struct breaker_order *o, int64_t now_ms)
{
    return now_ms - o->running_since_ms < FREE_MS;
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

/* This parks an order only once, because the order itself may be what crashes the service. And the
 * wait has a limit, because no other order may come that would show this. */
bool breaker_may_be_deployment(const struct breaker *b, const struct breaker_order *o,
                               int64_t up_ms)
{
    if (!o->met_absence || o->was_released || b->policy->max_in_a_row == BREAKER_OFF)
        return false;
    return up_ms - o->failing_since_up_ms < DEPLOYMENT_MS && !is_open_too_long(b, up_ms);
}

/* During a deployment, one request may reach an instance that then ends. */
bool breaker_needs_evidence(const struct breaker_order *o, int64_t now_ms)
{
    return o->met_absence && now_ms - o->first_failure_ms < DEPLOYMENT_MS;
}

enum breaker_decision breaker_decide(struct breaker *b, const struct breaker_order *o,
                                     const struct breaker_failure *f)
{
    if (others_succeeded_meanwhile(b, o)) {
        b->allowance++; /* where most orders are bad, the last ones probably are, too */
        return BREAKER_GIVE_UP;
    }
    if (breaker_may_be_deployment(b, o, f->up_ms))
        return BREAKER_PARK;
    if (is_last_round(b, o, f->is_stuck)) {
        b->given_up++;
        return BREAKER_GIVE_UP;
    }
    if (is_open_too_long(b, f->up_ms))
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
        b->opened_up_ms = MAX(o->failing_since_up_ms, b->success_up_ms);
    b->is_open = true;
    if (b->probe_ms <= now_ms)
        b->probe_ms = now_ms + b->policy->pause_ms;
    if (o->met_absence && !o->was_released && now_ms - o->first_failure_ms < 2 * EARLY_PROBE_MS)
        b->probe_ms = MIN(b->probe_ms, now_ms + EARLY_PROBE_MS);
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

uint64_t breaker_width(const struct breaker *b, const struct breaker_order *o, bool is_stuck)
{
    uint64_t enough = (uint64_t)b->policy->max_in_a_row;
    bool has_news = b->successes > o->successes_at_start;

    /* A service that shuts down still finishes the requests that it has. */
    if (o->met_absence && !o->was_released && b->newest_started_ms <= o->first_failure_ms)
        return 0;
    if (breaker_is_suspect(o) && !is_stuck)
        return b->has_cleared_suspect || b->calm >= enough ? 1 : 0;
    if (!has_news || !is_last_round(b, o, is_stuck))
        return b->since_parking;
    return b->given_up >= enough ? UINT64_MAX : b->since_parking + LAST_ROUND_WIDTH;
}

bool breaker_is_less_suspicious(const struct breaker_order *a, const struct breaker_order *b)
{
    if (a->parkings != b->parkings)
        return a->parkings < b->parkings;
    return a->first_failure_ms > b->first_failure_ms;
}

bool breaker_releases_before(const struct breaker *b, const struct breaker_order *later,
                             const struct breaker_order *earlier)
{
    if (b->since_parking + b->given_up >= NEWEST_FIRST_MAX && later->parkings == 1)
        return earlier->parkings > 1 || later->first_failure_ms < earlier->first_failure_ms;
    return !breaker_is_less_suspicious(earlier, later);
}

bool breaker_probes_before(const struct breaker_order *later, const struct breaker_order *earlier)
{
    if (later->probed_ms != earlier->probed_ms)
        return later->probed_ms < earlier->probed_ms;
    return !breaker_is_less_suspicious(earlier, later);
}

void breaker_release(struct breaker_order *o, int64_t up_ms)
{
    o->is_probe = false;
    o->was_released = true;
    o->free_attempts = 0;
    o->failing_since_up_ms = up_ms;
}

void breaker_probe(struct breaker *b, struct breaker_order *o, int64_t now_ms)
{
    o->is_probe = true;
    o->probed_ms = now_ms;
    b->probe_ms = now_ms + b->policy->pause_ms;
}
