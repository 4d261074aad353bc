#include "actions/begun_orders.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "record/actions/order_rule.h"
#include "record/actions/too_late.h"
#include "record/letters/booked.h"

struct watched_order {
    const char *id;
    int64_t rule_ms;
    enum lateness lateness;
};

void begun_orders_watch(struct begun_orders *b, const char *id, int64_t rule_ms)
{
    char key[ORDER_ID_SIZE];
    struct watched_order *order;

    order_id_key(key, id);
    order = hash_table_get(&b->by_key, key, strlen(key), sizeof(*order));
    order->id = arena_strdup(&b->by_key.arena, id);
    order->rule_ms = rule_ms;
    *array_add(&b->all) = order;
}

void begun_orders_release(struct begun_orders *b)
{
    free(b->all.items);
    hash_table_release(&b->by_key);
}

void begun_orders_take_log_line(struct begun_orders *b, const struct log_line *line)
{
    struct too_late said;

    if (line->event != EVENT_ACTIONS_READ && line->event != EVENT_RELAY_SENT)
        return;
    too_late_read(&said, line->metadata);
    ARRAY_EACH (each, &b->all) {
        struct watched_order *order = *each;
        enum lateness lateness = too_late_judge(&said, order_rules_hash(order->id), order->rule_ms);

        order->lateness = MAX(order->lateness, lateness);
    }
}

static bool may_have_booked(const struct journal_line *line)
{
    LOCAL_STRBUF error = {0};

    if (line->kind != JOURNAL_MESSAGE || line->is_skipped)
        return false;
    if (line->error.kind == JSON_STRING)
        strbuf_add(&error, line->error.text, line->error.len);
    return !line->is_failed || line->may_be_booked || booked_is_in(error.data);
}

/* The handler may have answered just before the tracker read the action. */
void begun_orders_take_journal_line(struct begun_orders *b, const struct journal_line *line)
{
    char id[ORDER_ID_SIZE], key[ORDER_ID_SIZE];
    struct watched_order *order;

    if (!journal_line_id(line, id))
        return;
    order_id_key(key, id);
    order = hash_table_find(&b->by_key, key, strlen(key));
    if (order && line->kafka_timestamp_ms <= order->rule_ms && may_have_booked(line))
        order->lateness = LATENESS_REPORTED;
}

bool begun_orders_has(const struct begun_orders *b, const char *id)
{
    char key[ORDER_ID_SIZE];
    const struct watched_order *order;

    order_id_key(key, id);
    order = hash_table_find(&b->by_key, key, strlen(key));
    return order && order->lateness != LATENESS_NONE;
}

void begun_orders_warn(const struct begun_orders *b, struct strbuf *out)
{
    ARRAY_EACH (order, &b->all) {
        if ((*order)->lateness == LATENESS_NONE)
            continue;
        strbuf_adds(out, "warning: order ");
        printable_adds(out, (*order)->id);
        strbuf_adds(out, " may be booked, since a request had already begun");
        if ((*order)->lateness == LATENESS_POSSIBLE)
            strbuf_adds(out, " for this order or for another one that was given up");
        strbuf_addc(out, '\n');
    }
}
