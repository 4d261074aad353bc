#include "history/summary/order_list.h"

#include <stdlib.h>

void order_list_release(struct order_list *list)
{
    free(list->rows.items);
    arena_release(&list->arena);
    *list = (struct order_list){0};
}
