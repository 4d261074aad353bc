/* People know an order by its number, and the store by its id. */

#include <stdlib.h>
#include <string.h>

#include "history/store/ask/store_candidates.h"

struct ids {
    const char **items;
    size_t count, capacity;
};

static bool is_number_or_part(const char *names, const char *typed)
{
    for (struct order_name name; order_names_next(&names, &name);)
        if ((name.kind == NAME_NUMBER || name.kind == NAME_PART) && order_name_is(&name, typed))
            return true;
    return false;
}

static void add_ids(struct store *s, const char *typed, struct ids *ids, struct arena *arena)
{
    LOCAL_CANDIDATES c = {.store = s};
    size_t before = ids->count;
    char key[ORDER_ID_SIZE];

    fact_key_of(key, typed);
    if (!db_number(&s->db, ORDERS_OF_ID, DB_INT(store_ids_find(s, key)))) {
        store_candidates_ask(&c, search_word_of_id(WORD_OF_ID, key), WORD_IS);
        while (store_candidates_next(&c))
            if (is_number_or_part(c.names, key))
                *array_add(ids) = arena_strdup(arena, c.id);
    }
    if (ids->count == before)
        *array_add(ids) = typed;
}

void store_find_ids(struct store *s, struct selection *selection, struct arena *arena)
{
    struct selection_values *values = &selection->values[SELECT_ORDER];
    struct ids ids = {0};
    const char **kept;

    if (values->count == 0 || !store_begin(s, false))
        return;
    ARRAY_EACH (typed, values)
        add_ids(s, *typed, &ids, arena);
    db_end(&s->db);
    kept = arena_alloc(arena, ids.count * sizeof(*kept));
    for (size_t i = 0; i < ids.count; i++)
        kept[i] = ids.items[i];
    *values = (struct selection_values){kept, ids.count};
    free(ids.items);
}
