/* Finds the order that has been in a status longest. Among orders with the same time, the
 * first id counts.
 *
 * A batch, or a date without a time, gives thousands of orders the same time. Reading all their ids
 * is slow, so the result is kept until that order leaves the status, or until an order with an
 * earlier id joins the batch. */

#include "history/store/tables/store_tables.h"

#include <string.h>

#include "base/utf8.h"

struct oldest {
    int64_t since_ms; /* 0: it is not known */
    int64_t order;
    char id[ORDER_ID_SIZE];
};

static bool is_still_there(struct store *s, int64_t status, const struct oldest *o)
{
    return db_number(
        &s->db,
        "SELECT count(*) FROM order_rows WHERE n = ? AND status = ? AND since_ms = ? AND id = ?",
        DB_INT(o->order), DB_INT(status), DB_INT(o->since_ms), DB_TEXT(o->id));
}

const char *store_oldest_find(struct store *s, int64_t status, int64_t *since_ms)
{
    struct oldest *known = hash_table_get(&s->oldest, &status, sizeof(status), sizeof(*known));
    struct db_rows rows;
    const char *id;

    *since_ms =
        db_number(&s->db, "SELECT min(since_ms) FROM order_rows WHERE status = ?", DB_INT(status));
    if (*since_ms == 0)
        return NULL;
    if (*since_ms == known->since_ms && is_still_there(s, status, known))
        return known->id;
    rows = db_select(&s->db, "SELECT min(id), n FROM order_rows WHERE status = ? AND since_ms = ?",
                     DB_INT(status), DB_INT(*since_ms));
    id = db_next(&rows) ? db_text(&rows) : NULL;
    if (!id)
        return NULL;
    utf8_copy(known->id, sizeof(known->id), id);
    known->order = db_int(&rows);
    known->since_ms = *since_ms;
    return known->id;
}

void store_oldest_note(struct store *s, int64_t status, int64_t since_ms, const char *id)
{
    struct oldest *known = hash_table_find(&s->oldest, &status, sizeof(status));

    if (known && id && since_ms == known->since_ms && strcmp(id, known->id) < 0)
        known->since_ms = 0;
}
