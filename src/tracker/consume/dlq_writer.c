#include "tracker/consume/dlq_writer.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "record/letters/booked.h"
#include "record/log/log_event.h"
#include "record/record_id.h"
#include "tracker/consume/cut_short.h"

#define RESEND_FIRST_MS 500
#define RESEND_MAX_MS   10000

/* The line has nothing of the order that the journal lacks with `tracker.events_payload: none`. */
static void log_refusal(const struct slot *slot, const struct lane_env *env,
                        enum log_event_id event)
{
    log_with(env->log, event, slot->error, LOG_TEXT_IF_ANY("order_id", slot->order.id),
             LOG_INT("partition", slot->message.partition), LOG_INT("offset", slot->message.offset),
             LOG_TEXT("reason", record_reason_name(slot->line.reason)),
             LOG_INT("attempts", slot->line.attempts));
}

/* The dead letter was not delivered. It is sent again without a limit, until the topic takes it. */
static void block(struct lane *lane, struct slot *slot, struct lane_env *env, const char *why)
{
    int64_t delay_ms = (int64_t)fmin(RESEND_FIRST_MS * pow(2, slot->sends - 1), RESEND_MAX_MS);

    log_with(env->log, EVENT_DEAD_LETTER_REFUSED, why, LOG_INT("partition", lane->partition),
             LOG_INT("offset", slot->message.offset), LOG_TEXT("topic", env->policy->dlq_topic),
             LOG_INT("sends", slot->sends));
    slots_sleep(&lane->slots, slot, SLOT_BLOCKED, env->now_ms + delay_ms);
}

/* Sends a dead letter that is too large in the next smaller form. If even the smallest is refused,
 * it waits until somebody raises the limit, and starts again with the whole record. */
static void take_refusal(struct lane *lane, struct slot *slot, struct lane_env *env,
                         const struct sink_report *report)
{
    char why[512];

    if (report->status != SINK_TOO_LARGE) {
        block(lane, slot, env, report->text);
    } else if (slot->letter.form == DEAD_LETTER_WITHOUT_KEY) {
        snprintf(why, sizeof(why),
                 "too large even without value, headers and key: raise max.message.bytes of the "
                 "topic %s, or the property message.max.bytes if it is set",
                 env->policy->dlq_topic);
        slot->letter.form = DEAD_LETTER_WHOLE;
        block(lane, slot, env, why);
    } else {
        slot->letter.form++;
        dlq_writer_send(lane, slot, env);
    }
}

void dlq_writer_send(struct lane *lane, struct slot *slot, struct lane_env *env)
{
    struct message original = slot->message;
    struct message out;
    struct arena arena = {0};
    struct sink_report report;
    struct record_id id;

    /* A simulation has not read them. */
    lane_read_headers(env, &original, &arena);
    id = record_id_of(&original); /* by these, the monitor knows a record that has failed again */
    slot->line.first_timestamp_ms = id.first_timestamp_ms;
    slot->line.first_partition = id.first_partition;
    slot->line.first_offset = id.first_offset;
    slot->letter.group = env->policy->group;
    slot->letter.error = slot->line.error ? slot->line.error : slot->error;
    slot->letter.summary = slot->line.explanation.summary;
    slot->letter.may_be_booked = slot->line.explanation.may_be_booked;
    slot->letter.is_unconfirmed = slot->line.explanation.is_unconfirmed;
    slot->letter.order_id = slot->order.id;
    slot->letter.closed_ms = cut_short_closed_ms(slot, env);
    slot->letter.reason = slot->line.reason;
    slot->letter.attempts = slot->line.attempts;
    dead_letter_build(&original, &slot->letter, env->policy->dlq_topic, &arena, &out);
    if (slot->sends++ == 0)
        slot->sending_since_ms = env->now_ms;
    switch (env->sink->send(env->sink->self, &out, lane_tag(lane, slot), &report)) {
    case SEND_TAKEN:
        slots_set(&lane->slots, slot, SLOT_SENDING);
        break;
    case SEND_FULL:
        slots_sleep(&lane->slots, slot, SLOT_BLOCKED, env->now_ms + RESEND_FIRST_MS);
        break;
    case SEND_FAILED:
        take_refusal(lane, slot, env, &report);
        break;
    }
    arena_release(&arena);
}

/* In one partition of the dead letter topic each dead letter has a larger offset than the one
 * before, unless somebody has deleted the topic: it is created again. */
static void check_dlq(struct lane_env *env, const struct sink_report *r)
{
    struct dlq_end *end = &env->dlq_ends[(uint32_t)r->partition % DLQ_ENDS];

    if (end->partition == r->partition && r->offset >= 0 && r->offset < end->next)
        log_with(env->log, EVENT_DEAD_LETTER_TOPIC_RECREATED, NULL,
                 LOG_INT("partition", r->partition), LOG_INT("from", 0), LOG_INT("to", end->next),
                 LOG_TEXT("remedy", "send the orders again from the journal, if it has them; see "
                                    "docs/guides/dead-letters.md#when-the-dead-letter-is-gone"));
    *end = (struct dlq_end){r->partition, r->offset + 1};
}

void dlq_writer_reported(struct lane *lane, struct lane_env *env, const struct sink_report *r)
{
    struct slot *slot = lane_find_slot(lane, r->tag);

    if (!slot || slot->state != SLOT_SENDING)
        return;
    if (r->status != SINK_OK) {
        take_refusal(lane, slot, env, r);
        return;
    }
    check_dlq(env, r);
    slot->line.dlq_partition = r->partition;
    slot->line.dlq_offset = r->offset;
    log_refusal(slot, env, EVENT_RECORD_DEAD_LETTERED);
    slots_settle(&lane->slots, slot, RECORD_DEAD_LETTERED, env->now_ms);
}

/* Returns NULL if one of the texts is NULL. */
static const char *join(struct slot *slot, const char *first, const char *second)
{
    LOCAL_STRBUF both = {0};

    if (!first || !second)
        return NULL;
    strbuf_addf(&both, "%s%s", first, second);
    return arena_strdup(&slot->arena, both.data);
}

/* Whoever repairs the cause and sends the order again has to know that it may be done already.
 * Lists and alarms cut a summary off, so there the warning comes first. */
static void add_warning(struct slot *slot)
{
    struct explanation *x = &slot->line.explanation;

    x->may_be_booked = slot->may_be_booked != NULL;
    if (!slot->may_be_booked || !*slot->may_be_booked)
        return;
    booked_copy_error(slot->error, sizeof(slot->error),
                      join(slot, slot->error, slot->may_be_booked));
    slot->line.error = join(slot, slot->line.error, slot->may_be_booked);
    if (x->summary == slot->error) /* see cut_short.c; it has the warning now */
        return;
    x->summary = join(slot, BOOKED_SUMMARY, x->summary);
    x->masked = join(slot, BOOKED_SUMMARY, x->masked);
}

static void drop(struct lane *lane, struct slot *slot, const struct lane_env *env)
{
    log_refusal(slot, env, EVENT_RECORD_DROPPED);
    slots_settle(&lane->slots, slot, RECORD_DROPPED, env->now_ms);
}

/* Invariant 4 of docs/reference/internals.md: each of these ends with a dead letter that Kafka
 * acknowledges, with the record's bytes in the journal, or with the tracker. A halt asks a person
 * to decide, so it is not for a record that a person has given up. */
void dlq_writer_give_up(struct lane *lane, struct slot *slot, struct lane_env *env)
{
    add_warning(slot);
    state_change(lane, slot, STATE_REFUSED);
    if (env->policy->halts && !slot->is_given_up)
        slots_set(&lane->slots, slot, SLOT_HALTED);
    else if (env->policy->dlq_topic)
        dlq_writer_send(lane, slot, env);
    else
        drop(lane, slot, env);
}
