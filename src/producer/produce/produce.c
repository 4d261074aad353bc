#include "producer/produce/produce.h"

#include <stdio.h>
#include <string.h>

#include "base/uuid.h"
#include "order/order.h"

#define MAX_SLEEP_MS   200
#define INPUT_SLEEP_MS 20   /* the input has no order now */
#define FULL_SLEEP_MS  10   /* the sink has no room; a report wakes the caller earlier */
#define BURST          1000 /* max. orders sent in a turn */
#define MAX_ID_BYTES   63   /* a longer key is not used as the id of the event */

void produce_init(struct produce *p, const struct produce_policy *policy,
                  const struct produce_input *input, const struct sink *sink, int64_t now_ms)
{
    *p = (struct produce){.policy = *policy, .input = input, .sink = sink, .due_ms = now_ms};
}

void produce_stop(struct produce *p)
{
    p->is_ended = true;
}

static uint64_t earlier(uint64_t a, uint64_t b)
{
    return a == 0 || (b != 0 && b < a) ? b : a;
}

static void fail_one(struct produce *p, uint64_t position, const char *why)
{
    p->counts.failed++;
    p->counts.first_failed = earlier(p->counts.first_failed, position);
    snprintf(p->counts.last_failure, sizeof(p->counts.last_failure), "%s", why);
}

static void take_reports(struct produce *p)
{
    struct sink_report r;

    while (p->sink->next_report(p->sink->self, &r)) {
        if (r.status == SINK_OK)
            p->counts.acknowledged++;
        else
            fail_one(p, r.tag, r.text);
    }
}

static const char created[] = "order.created";

#define LITERAL(text) text, sizeof(text) - 1

/* The headers are those of CloudEvents 1.0, Kafka protocol binding, binary mode. Orders of other
 * formats get no such attributes: what event they are is not known. */
static enum send_result send_item(struct produce *p, struct sink_report *failure)
{
    const struct produce_item *item = &p->item;
    bool is_ours = p->policy.kind == ORDER_BUILTIN;
    bool has_id = item->key && item->key_len <= MAX_ID_BYTES;
    const char *type = item->event_type && *item->event_type ? item->event_type : created;
    char id[2 * MAX_ID_BYTES + 2]; /* of a later event of the order */
    bool is_later = has_id && strcmp(type, created) != 0;
    char trace[TRACEPARENT_SIZE];
    struct header headers[] = {
        {"content-type", LITERAL("application/json")},
        {"ce_specversion", LITERAL("1.0")},
        {"ce_id", item->key, item->key_len},
        {"ce_source", LITERAL("producer-service")},
        {"ce_type", type, strlen(type)},
        {"ce_time", rfc3339_text(&p->time, item->timestamp_ms), RFC3339_SIZE - 1},
        {NULL, NULL, 0}, /* room for the two that may follow */
        {NULL, NULL, 0},
    };
    struct message out = {
        .topic = p->policy.topic,
        .partition = -1,
        .key = item->key,
        .key_len = item->key_len,
        .value = item->value,
        .value_len = item->value_len,
        .headers = headers,
        .header_count = is_ours && has_id ? 6 : p->policy.kind != ORDER_BYTES,
    };

    if (is_later) {
        snprintf(id, sizeof(id), "%.*s/%.*s", (int)item->key_len, item->key, MAX_ID_BYTES, type);
        headers[2] = (struct header){"ce_id", id, strlen(id)};
    }
    if (item->correlation_id && uuid_traceparent(item->correlation_id, trace))
        headers[out.header_count++] = (struct header){"traceparent", trace, TRACEPARENT_SIZE - 1};
    if (item->is_broken)
        headers[out.header_count++] = (struct header){HEADER_BROKEN_ON_PURPOSE, LITERAL("true")};
    return p->sink->send(p->sink->self, &out, item->position, failure);
}

/* Takes the next order from the input, unless there is one already. Returns 1 with an order, 0 if
 * there is none now, or -1 if the input failed. */
static int take_item(struct produce *p, int64_t wall_ms, struct err *e)
{
    if (p->has_item)
        return 1;
    switch (p->input->next(p->input->self, wall_ms, &p->item, e)) {
    case PRODUCE_ITEM:
        p->has_item = true;
        return 1;
    case PRODUCE_NOTHING_YET:
        return 0;
    case PRODUCE_END:
        p->is_complete = true;
        produce_stop(p);
        return 0;
    case PRODUCE_FAILED:
        produce_stop(p);
        break;
    }
    return -1;
}

/* Returns true if the sink took the order or refused it for good, false if it has no room now. */
static bool hand_over(struct produce *p)
{
    struct sink_report failure;

    switch (send_item(p, &failure)) {
    case SEND_FULL:
        return false;
    case SEND_TAKEN:
        p->counts.sent++;
        break;
    case SEND_FAILED:
        fail_one(p, p->item.position, failure.text);
        break;
    }
    p->handed_over++;
    p->has_item = false;
    return true;
}

int produce_turn(struct produce *p, int64_t now_ms, int64_t wall_ms, struct err *e)
{
    take_reports(p);
    for (int i = 0; i < BURST && !p->is_ended; i++) {
        int64_t wait_ms = p->due_ms - now_ms;
        int rc;

        if (wait_ms > 0)
            return wait_ms < MAX_SLEEP_MS ? (int)wait_ms : MAX_SLEEP_MS;
        rc = take_item(p, wall_ms, e);
        if (rc < 0)
            return -1;
        if (rc == 0)
            return p->is_ended ? 0 : INPUT_SLEEP_MS;
        if (!hand_over(p))
            return FULL_SLEEP_MS;
        p->due_ms = now_ms + p->policy.interval_ms;
        if (p->policy.count > 0 && p->handed_over >= p->policy.count) {
            p->is_complete = true;
            produce_stop(p);
        }
    }
    return p->is_ended ? MAX_SLEEP_MS : 0;
}

bool produce_is_done(const struct produce *p)
{
    return p->is_ended && p->sink->in_flight(p->sink->self) == 0;
}

bool produce_was_cut_short(const struct produce *p)
{
    return p->is_ended && !p->is_complete;
}

uint64_t produce_first_open(const struct produce *p)
{
    uint64_t in_flight = p->sink->in_flight(p->sink->self) ? p->sink->first_tag(p->sink->self) : 0;

    return earlier(earlier(p->counts.first_failed, in_flight), p->has_item ? p->item.position : 0);
}
