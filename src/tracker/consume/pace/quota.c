#include "tracker/consume/pace/quota.h"

#include <sys/param.h>

#define FIRST_PATIENCE 24 /* refusals */
#define PATIENCE_MIN   2
#define PATIENCE_MAX   256
#define FIRST_GAP_MS   1000
#define HEAD_START_MS  200

void quota_init(struct quota *q)
{
    *q = (struct quota){.patience = FIRST_PATIENCE};
}

bool quota_is_used_up(const struct quota *q)
{
    return q->run.paused_to_ms > 0;
}

bool quota_is_for_all(const struct quota *q)
{
    return q->patience == PATIENCE_MIN && !quota_is_used_up(q);
}

/* The trial at the end of a pause follows the oldest refused order. Otherwise a limiter that needs
 * a little more time would refuse that order in each round, and accept the newest ones. */
static void plan_trial(struct quota_run *r, int64_t wait_ms, int64_t now_ms)
{
    r->trial_ms = MIN(now_ms + r->gap_ms, r->paused_to_ms + HEAD_START_MS);
    r->gap_ms = MIN(2 * r->gap_ms, wait_ms + HEAD_START_MS);
}

void quota_note_refusal(struct quota *q, const struct quota_attempt *a, int64_t wait_ms,
                        int64_t now_ms)
{
    struct quota_run *r = &q->run;

    if (r->refusals == 0) {
        r->since_ms = a->started_ms;
        r->half_ms = now_ms + wait_ms / 2;
        r->gap_ms = FIRST_GAP_MS;
    }
    r->refusals++;
    r->is_lasting |= a->started_ms >= r->since_ms + FIRST_GAP_MS;
    if (r->refusals < q->patience)
        return;
    /* If refused trials prolonged a pause, the refused orders would never have their turn. */
    if (a->started_ms >= r->paused_to_ms)
        r->paused_to_ms = now_ms + wait_ms;
    if (!a->is_repeat && a->started_ms >= r->trial_ms)
        plan_trial(r, wait_ms, now_ms);
}

/* Refusals are often quicker than the answers to the orders that have used up the quota. So an
 * attempt that did not begin after the first refused one says nothing. */
void quota_note_passed(struct quota *q, const struct quota_attempt *a)
{
    if (q->run.refusals == 0 || a->started_ms <= q->run.since_ms)
        return;
    if (a->started_ms < q->run.half_ms)
        q->patience = MIN(2 * q->patience, PATIENCE_MAX);
    else if (a->is_repeat)
        q->patience = PATIENCE_MIN;
    q->run = (struct quota_run){0};
}
