#include "monitor/orders/order_list.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

/* ---- sorting ---- */

static int compare_urgency(const struct list_row *x, const struct list_row *y,
                           const struct list_query *q)
{
    if (!x->refusal != !y->refusal)
        return x->refusal ? -1 : 1;
    if (x->is_overdue != y->is_overdue)
        return x->is_overdue ? -1 : 1;
    if (x->is_open != y->is_open)
        return x->is_open ? -1 : 1;
    return COMPARE(x->since_ms, y->since_ms) * (x->is_open && !q->of_refusals ? 1 : -1);
}

static int compare_column(const struct list_row *x, const struct list_row *y,
                          const struct list_query *q)
{
    int sign = q->is_descending ? -1 : 1;

    switch (q->sort) {
    case SORT_URGENCY:
        break;
    case SORT_ID:
        return sign * strverscmp(x->id, y->id); /* SO-9 comes before SO-10 */
    case SORT_STATUS:
        return q->is_descending ? strcmp(y->status, x->status) : strcmp(x->status, y->status);
    case SORT_CUSTOMER:
        return sign * strverscmp(x->customer, y->customer);
    case SORT_SINCE:
        return sign * COMPARE(x->since_ms, y->since_ms);
    case SORT_TOTAL: /* unknown ones come last in both directions */
        if (isnan(x->total) || isnan(y->total))
            return !isnan(y->total) - !isnan(x->total);
        return sign * COMPARE(x->total, y->total);
    }
    return compare_urgency(x, y, q);
}

/* No two rows are equal, or a row could be on two pages and another one on none. */
static int compare_rows(const void *a, const void *b, void *query)
{
    const struct list_row *x = a;
    const struct list_row *y = b;
    const struct list_query *q = query;
    int order = q->of_refusals ? y->is_open - x->is_open : 0;

    if (order == 0)
        order = compare_column(x, y, q);
    if (order == 0)
        order = strverscmp(x->id, y->id);
    if (order == 0 && q->of_refusals)
        order = strcmp(x->refusal->place, y->refusal->place);
    return order != 0 ? order : strcmp(x->customer, y->customer);
}

/* ---- keeping the first rows ---- */

struct choice {
    struct list_query query;
    struct order_list *list;
    const struct inbox_summary *inbox;
    size_t needed; /* the rows of the page and those before it */
    size_t capacity;
    bool is_full;      /* the first `needed` rows are sorted, and no later row is needed */
    uint64_t *waiting; /* sorted hashes of the orders that wait for the service */
    size_t waiting_count, waiting_capacity;
};

static void drop_surplus(struct choice *c)
{
    struct order_list *list = c->list;

    if (list->row_count > 1)
        qsort_r(list->rows, list->row_count, sizeof(*list->rows), compare_rows, &c->query);
    c->is_full = list->row_count >= c->needed;
    list->row_count = MIN(list->row_count, c->needed);
}

static void add_value(struct order_list *list, const struct list_row *row)
{
    size_t i = 0;

    while (i < list->value_count && strcmp(list->values[i].currency, row->currency) != 0)
        i++;
    if (i == list->value_count) /* the order table has no more currencies than there is room for */
        list->values[list->value_count++].currency = row->currency;
    list->values[i].total += row->total;
}

static bool has_id(const struct list_query *q, const char *id)
{
    for (size_t i = 0; i < q->id_count; i++)
        if (strcmp(q->ids[i], id) == 0)
            return true;
    return q->id_count == 0;
}

static bool is_meant(const struct list_query *q, const struct list_row *row)
{
    if (q->only_open && !row->is_open)
        return false;
    if (!has_id(q, row->id) || (q->customer && strcmp(q->customer, row->customer) != 0))
        return false;
    if ((q->from_ms && row->since_ms < q->from_ms) || (q->to_ms && row->since_ms >= q->to_ms))
        return false;
    return (isnan(q->min) || row->total >= q->min) && (isnan(q->max) || row->total <= q->max);
}

static void offer(struct choice *c, const struct list_row *row)
{
    struct order_list *list = c->list;

    if (!is_meant(&c->query, row))
        return;
    list->count++;
    if (!c->query.of_refusals && isfinite(row->total))
        add_value(list, row);
    if (c->needed == 0 ||
        (c->is_full && compare_rows(row, &list->rows[c->needed - 1], &c->query) > 0))
        return;
    if (list->row_count == c->capacity) {
        c->capacity = 2 * c->capacity + 64;
        list->rows = mem_realloc_array(list->rows, c->capacity, sizeof(*list->rows));
    }
    list->rows[list->row_count++] = *row;
    if (list->row_count / 2 >= c->needed)
        drop_surplus(c);
}

/* ---- orders ---- */

static int compare_hashes(const void *a, const void *b)
{
    return COMPARE(*(const uint64_t *)a, *(const uint64_t *)b);
}

static void add_waiting(void *self, const struct listed_record *r)
{
    struct choice *c = self;

    if (c->waiting_count == c->waiting_capacity) {
        c->waiting_capacity = 2 * c->waiting_capacity + 64;
        c->waiting = mem_realloc_array(c->waiting, c->waiting_capacity, sizeof(*c->waiting));
    }
    c->waiting[c->waiting_count++] = r->order;
}

static void find_waiting(struct choice *c, const struct service_summary *services)
{
    for (size_t i = 0; services && i < services->count; i++)
        if (strcmp(services->services[i].name, c->query.waits_for) == 0)
            service_each_waiting(&services->services[i], add_waiting, c);
    if (c->waiting_count > 1)
        qsort(c->waiting, c->waiting_count, sizeof(*c->waiting), compare_hashes);
}

static bool is_waiting(const struct choice *c, const char *id)
{
    uint64_t hash = listed_order_hash(id);

    return c->waiting_count > 0 &&
           bsearch(&hash, c->waiting, c->waiting_count, sizeof(hash), compare_hashes);
}

static void offer_order(void *self, const struct listed_order *order, int status)
{
    struct choice *c = self;
    const struct list_query *q = &c->query;

    if ((q->has_statuses && !q->statuses[status]) || (q->only_overdue && !order->is_overdue))
        return;
    if (q->waits_for && !is_waiting(c, order->id))
        return;
    offer(c, &(struct list_row){.id = order->id,
                                .status = order->status->name,
                                .customer = order->customer,
                                .currency = order->currency,
                                .total = order->total,
                                .since_ms = order->since_ms,
                                .limit_ms = order->status->is_final ? 0 : order->status->limit_ms,
                                .is_open = !order->status->is_final,
                                .is_overdue = order->is_overdue,
                                .refusal = inbox_find_order(c->inbox, order->id)});
}

/* ---- refusals ---- */

static void offer_refusal(struct choice *c, const struct refusal *r,
                          const struct order_table *orders)
{
    const struct list_query *q = &c->query;
    struct listed_order order;

    if (!has_id(q, r->id ? r->id : "")) /* spares the search for the customer */
        return;
    if (q->cause && strcmp(q->cause, r->cause) != 0)
        return;
    if (q->service && strcmp(q->service, r->service ? r->service : "") != 0)
        return;
    offer(c, &(struct list_row){
                 .id = r->id ? r->id : "",
                 .status = r->status,
                 .customer = r->id && order_table_find(orders, r->id, &order) ? order.customer : "",
                 .currency = r->currency,
                 .total = r->total,
                 .since_ms = r->refused_ms,
                 .is_open = refusal_is_open(r),
                 .refusal = r});
}

/* ---- the list ---- */

void order_list_take(struct order_list *list, const struct list_query *q,
                     const struct order_table *orders, const struct inbox_summary *inbox,
                     const struct service_summary *services)
{
    struct choice c = {.query = *q, .list = list, .inbox = inbox, .needed = q->skip + q->max_rows};
    size_t skip;

    *list = (struct order_list){0};
    if (q->waits_for)
        find_waiting(&c, services);
    if (!q->of_refusals)
        order_table_each(orders, offer_order, &c);
    for (size_t i = 0; q->of_refusals && i < inbox->refusal_count; i++)
        offer_refusal(&c, inbox->refusals[i], orders);
    drop_surplus(&c);
    skip = MIN(q->skip, list->row_count);
    list->row_count -= skip;
    if (skip > 0)
        memmove(list->rows, list->rows + skip, list->row_count * sizeof(*list->rows));
    free(c.waiting);
}

void order_list_release(struct order_list *list)
{
    free(list->rows);
    *list = (struct order_list){0};
}
