#include "tracker/preflight/key_survey.h"

#include <string.h>
#include <sys/param.h>

#include "base/stable_hash.h"

#define MANY_ORDERS 20

void key_survey_add(struct key_survey *s, const struct message *m, const struct order_facts *order)
{
    uint64_t pair[2];
    bool *is_counted;
    int *orders;

    if (!m->key || m->key_len == 0 || !order->id) /* an empty key joins no orders */
        return;
    pair[0] = stable_hash(0, m->key, m->key_len);
    pair[1] = stable_hash(0, order->id, strlen(order->id));
    is_counted = hash_table_get(&s->pairs, pair, sizeof(pair), sizeof(*is_counted));
    orders = hash_table_get(&s->counts, &pair[0], sizeof(pair[0]), sizeof(*orders));
    *orders += !*is_counted;
    *is_counted = true;
    s->most = MAX(s->most, *orders);
}

void key_survey_report(const struct key_survey *s, const struct config *cfg,
                       struct preflight_report *r)
{
    enum processor_kind kind = cfg->processor.kind;

    if (kind != PROCESSOR_COMMAND && kind != PROCESSOR_HTTP)
        return;
    if (s->most < MANY_ORDERS || cfg->processor.ordering != LANE_ORDER_KEY)
        return;
    preflight_say(r, PREFLIGHT_NOTE, "orders.shared_key", "processor.ordering",
                  "%d recent orders share one key, so one that fails holds up all later ones; let "
                  "the sender use the order's id as the key",
                  s->most);
}

void key_survey_release(struct key_survey *s)
{
    hash_table_release(&s->pairs);
    hash_table_release(&s->counts);
}
