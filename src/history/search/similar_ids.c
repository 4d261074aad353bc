#include "history/search/similar_ids.h"

#include <string.h>

#include "base/array.h"
#include "base/utf8.h"

void similar_ids_add(struct similar_ids *s, const struct typed_id *typed, const char *id,
                     bool is_customer)
{
    enum id_meaning meaning = typed_id_means(typed, id);

    if (meaning == ID_NOT_MEANT || meaning < s->meaning)
        return;
    if (meaning > s->meaning)
        s->count = 0;
    s->meaning = meaning;
    if (s->count == SIMILAR_IDS_MAX)
        return;
    for (int i = 0; i < s->count; i++)
        if (strcmp(s->items[i].id, id) == 0)
            return;
    utf8_copy(s->items[s->count].id, ORDER_ID_SIZE, id);
    s->items[s->count++].is_customer = is_customer;
}

static int by_id(const void *left, const void *right)
{
    const struct similar_id *a = left;
    const struct similar_id *b = right;

    return a->is_customer != b->is_customer ? a->is_customer - b->is_customer
                                            : strcmp(a->id, b->id);
}

void similar_ids_sort(struct similar_ids *s)
{
    array_sort_items(s->items, (size_t)s->count, sizeof(*s->items), by_id);
}
