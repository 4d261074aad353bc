#include "tracker/consume/decode.h"

#include "order/skip_list.h"
#include "tracker/consume/fate.h"

/* The built-in orders have their own time, so one that comes twice moves no order back. */
static bool may_have_event_header(const struct order_facts *order)
{
    return order->kind != ORDER_BUILTIN && order->status && !order->marks.id;
}

/* Returns RECORD_REASON_NONE, or why the record can never be processed, with `e`. */
static enum record_reason read_record(struct slot *slot, struct lane_env *env, struct err *e)
{
    const struct lane_policy *policy = env->policy;
    struct message *m = &slot->message;
    enum record_reason reason;

    /* The headers would take a tenth of the time of a simulated order. */
    if (policy->processor || policy->format.reads_headers)
        lane_read_headers(env, m, &slot->arena);
    if (policy->processor) {
        slot->id = arena_alloc(&slot->arena, sizeof(*slot->id));
        *slot->id = record_id_of(m);
        slot->line.first_timestamp_ms = slot->id->first_timestamp_ms;
        slot->line.first_partition = slot->id->first_partition;
        slot->line.first_offset = slot->id->first_offset;
    }
    if (m->value && m->value_len > policy->max_message_bytes) {
        slot->order = (struct order_facts){.kind = policy->format.kind, .time_ms = -1};
        err_set(e, ERR_RUNTIME, "value of %zu bytes is larger than tracker.max_message_bytes (%zu)",
                m->value_len, policy->max_message_bytes);
        return RECORD_TOO_LARGE;
    }
    reason = policy->format.read(&policy->format, m, &slot->arena, &slot->order, e);
    if (!m->headers && may_have_event_header(&slot->order))
        lane_read_headers(env, m, &slot->arena);
    return reason;
}

/* Whoever has set no format may not have meant to start a consumer at all. Then no invalid record
 * is taken for a broken order, unless our own producer has written it. */
static enum order_fit fit_of(struct slot *slot, const struct lane_env *env,
                             enum record_reason reason)
{
    const struct order_format *format = &env->policy->format;
    struct message *m = &slot->message;

    if (format->kind == ORDER_BUILTIN && reason != RECORD_REASON_NONE) {
        lane_read_headers(env, m, &slot->arena);
        if (!header_is(header_find(m->headers, m->header_count, "ce_source"), "producer-service"))
            return ORDER_IS_FOREIGN;
    }
    return order_format_fit(format, m, reason);
}

static bool is_skipped(const struct slot *slot, const struct lane_env *env)
{
    const char *list = env->policy->format.skip_statuses;

    return list && skip_list_matches(list, &slot->message, &slot->order);
}

/* The record says nothing about the handler or the settings. */
static void skip(struct lane *lane, struct slot *slot, const struct lane_env *env)
{
    /* Readers rely on the line of a built-in order to have a valid one. */
    if (slot->order.kind == ORDER_BUILTIN)
        slot->order.kind = ORDER_JSON;
    slot->order.is_decoded = true;
    slot->line.is_skipped = true;
    slot->line.attempts = 1;
    slots_settle(&lane->slots, slot, RECORD_PROCESSED, env->now_ms);
}

bool decode_order(struct lane *lane, struct slot *slot, struct lane_env *env)
{
    struct err why;
    enum record_reason reason = read_record(slot, env, &why);
    enum order_fit fit = ORDER_FITS;

    slots_count_order(&lane->slots, &env->pool, slot, env->window_bytes);
    slot->is_forgotten = false;
    if (is_skipped(slot, env)) {
        skip(lane, slot, env);
        return false;
    }
    if (env->is_first_contact)
        fit = fit_of(slot, env, reason);
    if (fit == ORDER_FITS || env->policy->watches)
        env->is_first_contact = false;
    if (reason == RECORD_REASON_NONE || env->policy->watches)
        return true;
    slot->line.attempts = 1;
    if (why.kind == ERR_USAGE)
        fate_halt(lane, slot, env, reason, why.text);
    else if (fit == ORDER_IS_FOREIGN)
        fate_park_unfit(lane, slot, env, reason, why.text);
    else
        fate_refuse(lane, slot, env, reason, why.text);
    return false;
}
