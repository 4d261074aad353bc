#include "tracker/consume/report/unfinished.h"

#include <sys/param.h>

#include "base/time_units.h"
#include "tracker/consume/consume_internal.h"
#include "tracker/consume/report/order_set.h"

#define BLOCKED_MIN 20        /* orders */
#define NOT_YET     INT64_MAX /* as the time of a first failure */

int64_t unfinished_count(const struct consume *c)
{
    size_t count = c->env.deferred.count;

    for (size_t i = 0; i < c->lane_count; i++)
        count += c->lanes[i]->slots.count - c->lanes[i]->slots.counts[SLOT_SETTLED];
    return (int64_t)count;
}

/* ---- the tally ---- */

static void tally_outcome(const struct slot *slot, struct unfinished_tally *t)
{
    if (slot->state == SLOT_HALTED || slot->line.is_skipped)
        return;
    if (slot->state != SLOT_SETTLED || slot->line.outcome != RECORD_PROCESSED)
        t->refused++;
    else if (slot->line.assumed)
        t->unconfirmed++;
    else
        t->processed++;
}

static void tally_slot(const struct slot *slot, struct unfinished_tally *t)
{
    if (slot->state > SLOT_PARKED)
        tally_outcome(slot, t);
    else if (slot_is_tried_again(slot))
        t->retrying++;
    else
        t->waiting++;
}

static void tally_lane(const struct lane *lane, struct unfinished_tally *t)
{
    const struct slots *s = &lane->slots;

    for (size_t i = 0; i < s->count; i++) {
        const struct slot *slot = slots_at(s, i);

        tally_slot(slot, t);
        if (slot->state <= SLOT_PARKED && slot->error[0])
            error_tally_add(&t->errors, slot->error);
    }
    ARRAY_EACH (late, &s->late)
        tally_slot(*late, t);
    for (const struct deferral *d = lane->deferred.waitlist->all.first; d; d = d->link.next) {
        if (d->is_taken) /* it has a late slot */
            continue;
        if (schedule_has_failed(&d->schedule))
            t->retrying++;
        else
            t->waiting++;
    }
}

void unfinished_tally(const struct consume *c, struct unfinished_tally *t)
{
    *t = (struct unfinished_tally){.errors = c->env.deferred.causes};
    for (size_t i = 0; i < c->lane_count; i++)
        tally_lane(c->lanes[i], t);
    if (c->env.pace.down_ms > 0 && t->retrying + t->waiting > 0)
        error_tally_add(&t->errors, c->env.unavailable_why);
}

/* ---- the evidence ---- */

/* True until the lane knows its place, and has the deferred records of its last owner. */
static bool is_taking_over(const struct lane *lane)
{
    if (lane->position < 0 || lane->deferred.next_unread)
        return true;
    return lane->slots.count > 0 && slots_at(&lane->slots, 0)->schedule.is_inherited;
}

/* Returns -1 while the partitions change hands. */
static int64_t count_unread(const struct consume *c)
{
    const struct source *s = c->ports.source;
    int64_t count = 0;

    for (size_t i = 0; i < c->lane_count; i++) {
        const struct lane *lane = c->lanes[i];
        int64_t end = s->high_watermark(s->self, lane->partition);

        if (end < 0 || is_taking_over(lane) || lane_is_leaving(lane))
            return -1;
        if (lane->held_ms == 0) /* otherwise an open transaction hides the rest */
            count += MAX(end - MAX(lane->position, lane->expected), 0);
    }
    return c->lane_count > 0 ? count : -1;
}

/* The later events of an order only wait for its first one. */
static void describe_lane(const struct lane *lane, struct hold_evidence *e)
{
    const struct waitlist *deferred = lane->deferred.waitlist;
    LOCAL_ORDER_SET orders = order_set_for(deferred->count + lane->slots.count);
    int errors = 0;

    e->unfinished += (int64_t)deferred->count;
    for (const struct deferral *d = deferred->all.first; d; d = d->link.next) {
        int64_t failed_ms = state_is_pending(d->schedule.state) ? NOT_YET : d->schedule.since_ms;

        if (order_set_add(&orders, d->order_hash))
            e->all_failing_ms = MAX(e->all_failing_ms, failed_ms);
    }
    for (size_t i = 0; i < lane->slots.count; i++) {
        const struct slot *slot = slots_at(&lane->slots, i);
        int64_t failed_ms = slot->error[0] ? slot->letter.first_failure_ms : NOT_YET;

        if (slot->state > SLOT_PARKED)
            continue;
        e->unfinished++;
        if (order_set_add(&orders, order_set_hash(slot)))
            e->all_failing_ms = MAX(e->all_failing_ms, failed_ms);
        if (slot->error[0] && errors++ < HOLD_FAULTS_MAX)
            hold_evidence_add_error(e, slot->error);
    }
}

void unfinished_describe(const struct consume *c, struct hold_evidence *e)
{
    const struct error_tally *causes = &c->env.deferred.causes;
    int64_t unread = count_unread(c);

    e->unfinished = unread;
    if (unread < 0)
        return;
    for (int i = 0; i < ERROR_TALLY_CAUSES; i++)
        if (causes->all[i].count > 0)
            hold_evidence_add_error(e, causes->all[i].error);
    for (size_t i = 0; i < c->lane_count; i++)
        describe_lane(c->lanes[i], e);
    e->knows_orders = e->unfinished > 0;
    if (unread > 0 || e->all_failing_ms == NOT_YET)
        e->all_failing_ms = 0;
}

/* ---- orders behind failing ones ---- */

struct blocked {
    const struct lane_env *env;
    struct order_set orders;
    int64_t since_ms;
};

static void note_wait(struct blocked *b, uint32_t order, int64_t since_ms)
{
    if (since_ms < b->env->success_wall_ms || b->env->wall_ms - since_ms < MINUTE_MS)
        return;
    if (b->orders.count < BLOCKED_MIN)
        order_set_add(&b->orders, order);
    b->since_ms = MIN(b->since_ms, since_ms);
}

/* A new run knows of no earlier success, so only its own failures count. */
static void look_behind_deferred(struct blocked *b, const struct deferral *first)
{
    int64_t failed_ms = lane_wall_ms(b->env, first->schedule.failed_ms);

    if (first->in[CHAIN_KEY].previous || first->schedule.failed_ms == 0)
        return;
    for (const struct deferral *d = first->in[CHAIN_KEY].next; d; d = d->in[CHAIN_KEY].next)
        if (d->order_hash != first->order_hash)
            note_wait(b, d->order_hash, MAX(d->schedule.since_ms, failed_ms));
}

int64_t unfinished_find_blocked(const struct consume *c)
{
    struct blocked b = {&c->env, order_set_for(BLOCKED_MIN), INT64_MAX};
    bool are_many;

    for (size_t i = 0; i < c->lane_count; i++) {
        const struct lane *lane = c->lanes[i];

        for (const struct deferral *d = lane->deferred.waitlist->all.first; d; d = d->link.next)
            look_behind_deferred(&b, d);
    }
    are_many = b.orders.count == BLOCKED_MIN;
    order_set_release(&b.orders);
    return are_many ? b.since_ms : 0;
}
