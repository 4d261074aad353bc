#include "monitor/health/stake.h"

#include <math.h>
#include <string.h>

#include "base/hash_table.h"
#include "history/incidents/incident_words.h"
#include "history/summary/common_values.h"
#include "record/filters/order_names.h"
#include "story/story_names.h"

#define CURRENCIES_MAX 3
#define REASON_ORDERS  500 /* of more, the newest are counted */

void stake_release(struct stake *s)
{
    strbuf_release(&s->money);
    strbuf_release(&s->reason);
    strbuf_release(&s->common);
}

static void ask(const struct figures *f, const struct list_spec *q, struct order_list *out)
{
    f->flow->answers->list(f->flow->answers->self, q, out);
}

/* ---- money ---- */

void stake_of_value(const struct money_sum *value, int64_t orders, struct stake *out)
{
    LOCAL_STRBUF amounts = {0};
    int64_t counted = 0;
    int currencies = 0;

    MONEY_EACH (m, value) {
        if (currencies++ == CURRENCIES_MAX)
            break;
        strbuf_addf(&amounts, "%s%s", amounts.len ? " and " : "",
                    money_text(money_total(m), m->currency).text);
        counted += m->orders;
    }
    if (counted == 0)
        return;
    /* A number without a currency would pass for a count of orders. */
    strbuf_addf(&out->money, "%s%s%s affected",
                *money_sum_first(value)->currency ? "" : "a value of ",
                counted < orders ? "at least " : "", amounts.data);
}

void stake_of_orders(const struct figures *f, const struct selection *orders, struct stake *out)
{
    struct order_list list;

    ask(f, &(struct list_spec){.selection = *orders, .needs_sums = true}, &list);
    stake_of_value(&list.value, (int64_t)list.count, out);
    order_list_release(&list);
}

static void estimate_missing(const struct money *usual_order, const struct incident *i,
                             struct stake *out)
{
    int64_t missing = llround(i->expected) - i->count;
    double total = round((double)missing * money_total(usual_order));

    if (usual_order->orders > 0 && missing > 0)
        strbuf_addf(&out->money, "about %.0f%s%.11s less than on an ordinary day", total,
                    *usual_order->currency ? " " : " in value", usual_order->currency);
}

void stake_of_incident(const struct figures *f, const struct incident *i, struct stake *out)
{
    struct incident_selection orders;

    if (!incident_has_orders(i)) {
        estimate_missing(&f->incidents->usual_order, i, out);
        return;
    }
    incident_select(i, &orders);
    stake_of_orders(f, &orders.selection, out);
}

/* ---- what the orders have in common ---- */

void stake_name_common(const struct common_values *common, struct stake *out)
{
    for (size_t i = 0; i < common->count && out->common.len == 0; i++)
        if (common->items[i].is_impersonal)
            common_value_add_text(&common->items[i], common->is_sample, &out->common);
}

/* ---- the reason ----
 *
 * The common values of an incident lack a reason that other failed orders have too, or that no
 * other order nearby has. So it is counted here, with the same rule about customers' values. */

struct reason_count {
    int orders;
    const char *customer; /* of the first order */
    bool has_several_customers;
};

struct reasons {
    int orders; /* those that have one */
    size_t values;
    char top[ORDER_ID_SIZE]; /* the most frequent value */
    int top_orders;
    bool is_top_of_one_customer;
    size_t of; /* all orders that were counted */
    bool is_sample;
};

static void count_reason(struct reasons *all, struct hash_table *counts, const struct list_row *row,
                         const char *value)
{
    struct reason_count *n = hash_table_get(counts, value, strlen(value), sizeof(*n));

    if (n->orders++ == 0)
        n->customer = row->customer;
    n->has_several_customers |= strcmp(n->customer, row->customer) != 0;
    all->orders++;
    if (n->orders <= all->top_orders)
        return;
    memcpy(all->top, value, strlen(value) + 1);
    all->top_orders = n->orders;
    all->is_top_of_one_customer = *n->customer && !n->has_several_customers;
}

static struct reasons count_reasons(const struct figures *f, const struct selection *orders,
                                    int field)
{
    const struct list_spec newest = {
        .selection = *orders, .sort = SORT_SINCE, .is_descending = true, .max_rows = REASON_ORDERS};
    struct hash_table counts = {0};
    struct reasons all = {0};
    struct order_list list;
    char value[ORDER_ID_SIZE];

    ask(f, &newest, &list);
    ARRAY_EACH (row, &list.rows) {
        if (order_names_find(row->names, NAME_FIELD + field, value))
            count_reason(&all, &counts, row, value);
    }
    all.values = counts.count;
    all.of = list.rows.count;
    all.is_sample = all.of == REASON_ORDERS;
    hash_table_release(&counts);
    order_list_release(&list);
    return all;
}

/* A free text may quote a customer. The failures before the incident show whether the field is one,
 * since one guest may have made all orders of the incident. */
static bool is_category(const struct figures *f, const struct incident *i, int field,
                        const struct reasons *own)
{
    const char *began = rfc3339_text(&(struct rfc3339_text){0}, i->began_ms);
    const struct list_spec before = {LIST_WHERE(SELECT_STATUS, i->status),
                                     LIST_WHERE(SELECT_BEFORE, began)};
    struct reasons earlier = count_reasons(f, &before.selection, field);
    const struct reasons *judged = earlier.orders > 0 ? &earlier : own;

    return (size_t)judged->orders >= COMMON_SHARED_BY * judged->values;
}

void stake_find_reason(const struct figures *f, const struct incident *i, struct stake *out)
{
    int field = f->inbox->fields ? story_reason_field(f->inbox->fields) : -1;
    struct incident_selection orders;
    struct reasons own;

    if (field < 0 || i->kind != INCIDENT_FAILURES)
        return;
    incident_select(i, &orders);
    own = count_reasons(f, &orders.selection, field);
    if (own.top_orders < COMMON_ORDERS_MIN || own.is_top_of_one_customer)
        return;
    if (strchr(own.top, '@') || !is_category(f, i, field, &own))
        return;
    strbuf_addf(&out->reason, "%s (%d of %s%zu)", own.top, own.top_orders,
                own.is_sample ? "the last " : "", own.of);
}
