#include "actions/similar_orders.h"

#include <string.h>

#include "base/utf8.h"

#define IDS_SEARCHED 5 /* a search for similar ids reads all ids */

static void add_similar(struct store *store, const char *id, const char *prefix, struct strbuf *out)
{
    LOCAL_STRBUF similar = {0};
    struct search found;

    store_search(store, id, 0, &found);
    if (found.orders.count == 0)
        search_add_similar_ids(&found, &similar);
    if (similar.len > 0)
        printable_add_line(out, "%sno journal has an order %s; similar: %s", prefix, id,
                           similar.data);
    search_release(&found);
}

void similar_orders_write(struct store *store, const struct selection *selection,
                          const struct selection_matches *matches, const char *prefix,
                          struct strbuf *out)
{
    int searched = 0;

    ARRAY_EACH (id, &selection->values[SELECT_ORDER]) {
        if (!hash_table_find(&matches->values, *id, strlen(*id)) && searched++ < IDS_SEARCHED)
            add_similar(store, *id, prefix, out);
    }
}
