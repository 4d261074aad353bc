#include "monitor/orders/order_list.h"

#include <stdlib.h>

void order_list_release(struct order_list *list)
{
    free(list->rows.items);
    arena_release(&list->arena);
    *list = (struct order_list){0};
}

struct selection list_query_selection(const struct list_query *q)
{
    return (struct selection){.values = {[SELECT_ORDER] = {q->ids, q->id_count},
                                         [SELECT_FIELD] = {q->filters, q->filter_count},
                                         [SELECT_EXACT_CAUSE] = {q->causes, q->cause_count},
                                         [SELECT_SERVICE] = {q->services, q->service_count}},
                              .shape = q->shape,
                              .fields = q->fields,
                              .after_ms = q->from_ms,
                              .before_ms = q->to_ms};
}
