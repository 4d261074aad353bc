/* Decides which deferred lines a record gets, and remembers in its deferral what they have said. */

#include "tracker/consume/deferred/deferred_line.h"

#include <sys/param.h>

#include "record/log/log_event.h"
#include "tracker/consume/deferred/watching.h"
#include "tracker/consume/lane_lines.h"
#include "record/letters/fault.h"

#define REPEATS_MAX 10   /* of a line with an error */
#define LASTING_MS  1000 /* a shorter wait for a response or a dead letter gets no line */

/* ---- errors ---- */

static void log_deferred(const struct slot *slot, const struct lane_env *env)
{
    int64_t left_ms = schedule_until_ms(&env->schedule, &slot->schedule) - env->wall_ms;

    log_with(env->log, EVENT_RECORD_DEFERRED, slot->error,
             LOG_TEXT_IF_ANY("order_id", slot->order.id),
             LOG_INT("partition", slot->message.partition), LOG_INT("offset", slot->message.offset),
             LOG_INT("attempts", slot->line.attempts), LOG_INT("left_ms", MAX(left_ms, 0)));
}

static uint32_t cause_of(const struct slot *slot)
{
    return (uint32_t)fault_of_error(slot->error);
}

static void count_error(struct lane *lane, const struct slot *slot, struct deferral *d,
                        struct lane_env *env)
{
    waitlist_note_error(lane->deferred.waitlist, d, slot->error);
    error_tally_note_lead(&env->deferred.causes, d->cause, slot->lead);
}

static void note_error_line(struct lane *lane, const struct slot *slot, struct deferral *d,
                            const struct lane_env *env)
{
    if (d->error_lines == 0 && !env->policy->watches)
        log_deferred(slot, env);
    if (d->error_lines == 0 || !d->wants_line)
        d->error_lines++;
    d->wants_line = false;
    d->line_cause = cause_of(slot);
    waitlist_keep_real_error(lane->deferred.waitlist, d, slot->line.error);
}

static bool has_new_error(const struct slot *slot, const struct deferral *d,
                          const struct lane_env *env)
{
    if (d->error_lines == 0 || d->wants_line)
        return true;
    if (d->error_lines > REPEATS_MAX)
        return false;
    return cause_of(slot) != d->line_cause || schedule_is_wait_long(&slot->schedule, env->now_ms);
}

/* ---- doubts ---- */

bool deferred_line_is_cut_off(const struct lane *lane, const struct slot *slot,
                              const struct lane_env *env)
{
    int64_t end_ms = lane->deferred.clear_by_ms;

    return slot->state == SLOT_ATTEMPTING && end_ms > 0 && env->now_ms >= end_ms &&
           env->policy->processor;
}

static bool is_in_doubt(const struct slot *slot)
{
    return slot->may_be_booked || slot->line.may_be_booked; /* the latter: watched */
}

/* Takes what is known about the record besides the answers to its attempts. */
static void take_news(struct lane *lane, struct slot *slot, const struct lane_env *env)
{
    if (env->policy->watches)
        watching_take_error(lane, slot, env);
    if (!slot->may_be_booked && deferred_line_is_cut_off(lane, slot, env))
        slot->may_be_booked = "";
}

/* ---- lines ---- */

static bool has_new_reason(const struct slot *slot, const struct lane_env *env)
{
    enum pending_reason reason = lane_lines_pending(slot, env);

    if (reason == slot->deferral->line_pending)
        return false;
    if (reason == PENDING_RESPONSE)
        return env->now_ms - slot->started_ms > LASTING_MS;
    return reason != PENDING_LETTER || env->now_ms - slot->sending_since_ms > LASTING_MS;
}

static void note_line(const struct slot *slot, struct deferral *d, const struct lane_env *env)
{
    d->line_pending = (uint8_t)lane_lines_pending(slot, env);
    d->has_warned = is_in_doubt(slot);
}

struct deferral *deferred_line_write_first(struct lane *lane, struct slot *slot,
                                           struct lane_env *env)
{
    struct deferral *d;

    take_news(lane, slot, env);
    lane_lines_write_deferred(lane, slot, env);
    d = deferral_new(slot);
    note_line(slot, d, env);
    if (slot->error[0] && slot_has_failed(slot)) {
        count_error(lane, slot, d, env);
        note_error_line(lane, slot, d, env);
    }
    return d;
}

/* A retrying record that waits for its dead letter gets its last error with its outcome. */
void deferred_line_update(struct lane *lane, struct slot *slot, struct lane_env *env)
{
    struct deferral *d = slot->deferral;
    bool has_error;

    if (slot->state == SLOT_WAITING || !env->policy->watches)
        take_news(lane, slot, env);
    has_error = slot->state == SLOT_WAITING && slot->error[0];
    if (has_error)
        count_error(lane, slot, d, env);
    if (slot_waits_for_letter(slot) && !state_is_pending(slot->schedule.state))
        return;
    if ((has_error && has_new_error(slot, d, env)) || (is_in_doubt(slot) && !d->has_warned) ||
        has_new_reason(slot, env)) {
        lane_lines_write_deferred(lane, slot, env);
        note_line(slot, d, env);
        if (has_error)
            note_error_line(lane, slot, d, env);
    }
}
