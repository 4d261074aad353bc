/* Gives each id its number in the table `ids`.
 *
 * Random ids would each go into another page of an index, which then costs a fifth of the whole
 * reading. So a new id first waits, and `id_hashes` gets all waiting ids at once, in its own order:
 *
 *   new --store_ids_get--> waiting: in `ids` and in memory --store_ids_index--> in `id_hashes`
 *
 * Ids may wait for several transactions, and the state `first_waiting_id` says which do. A monitor
 * that does not have them in memory, because the reader was killed or is another process, indexes
 * them before it looks for an id. */

#include "history/store/load/store_loader.h"

#include <stdlib.h>

#include "base/array.h"
#include "base/mem.h"
#include "base/stable_hash.h"

#define FIRST_SLOTS 1024
#define HASH_STEP   (INT64_C(1) << 32)
#define WAITING_MAX (1 << 19) /* they take 8 MB, and indexing them takes up to a second */

struct waiting_id {
    int32_t hash;
    uint32_t turn; /* 1 for the id with the number `first`; 0: the slot is free */
};

static size_t slot_of(const struct waiting_ids *w, int32_t hash)
{
    return stable_hash_number((uint32_t)hash) & (w->size - 1);
}

static void put(struct waiting_ids *w, struct waiting_id id)
{
    size_t at = slot_of(w, id.hash);

    while (w->slots[at].turn)
        at = (at + 1) & (w->size - 1);
    w->slots[at] = id;
}

static void grow(struct waiting_ids *w)
{
    struct waiting_id *old = w->slots;
    size_t old_size = w->size;

    w->size *= 2;
    w->slots = mem_alloc_array(w->size, sizeof(*w->slots));
    for (size_t i = 0; i < old_size; i++)
        if (old[i].turn)
            put(w, old[i]);
    free(old);
}

static int64_t number_of(const struct waiting_ids *w, uint32_t turn)
{
    return w->first + (int64_t)(turn - 1) * SHOPS_MAX;
}

static int64_t find_waiting(struct store *s, const char *key, int32_t hash)
{
    const struct waiting_ids *w = &s->loader->waiting_ids;

    for (size_t at = slot_of(w, hash); w->slots[at].turn; at = (at + 1) & (w->size - 1)) {
        int64_t n = number_of(w, w->slots[at].turn);

        if (w->slots[at].hash != hash)
            continue;
        if (db_number(&s->db, "SELECT 1 FROM ids WHERE n = ? AND key = ?", DB_INT(n), DB_TEXT(key)))
            return n;
    }
    return 0;
}

static int64_t add(struct store *s, const char *key, int32_t hash)
{
    struct waiting_ids *w = &s->loader->waiting_ids;
    int64_t n = number_of(w, ++w->count);
    const struct db_value row[] = {DB_INT(n), DB_TEXT(key), DB_INT(hash)};

    if (w->count == 1)
        store_set_state(&s->db, "first_waiting_id", (uint64_t)n);
    if (w->count > w->size / 2)
        grow(w);
    put(w, (struct waiting_id){hash, w->count});
    db_batch_add(&s->db, &w->rows, row, sizeof(row) / sizeof(*row));
    return n;
}

static void begin(struct store *s)
{
    store_ids_index(s);
    s->loader->waiting_ids = (struct waiting_ids){
        .slots = mem_alloc_array(FIRST_SLOTS, sizeof(struct waiting_id)),
        .size = FIRST_SLOTS,
        .first = db_number(&s->db, "SELECT max(n) FROM ids", ) + SHOPS_MAX,
        .rows.start = "INSERT OR FAIL INTO ids",
    };
}

int64_t store_ids_get(struct store *s, const char *key)
{
    const struct waiting_ids *w = &s->loader->waiting_ids;
    int32_t hash = store_ids_hash(key);
    int64_t n;

    if (!w->slots || w->count == WAITING_MAX)
        begin(s);
    n = find_waiting(s, key, hash);
    if (!n && w->first > SHOPS_MAX) /* otherwise all ids are waiting */
        n = store_ids_find(s, key);
    if (n) {
        db_run(&s->db, "INSERT OR IGNORE INTO stale VALUES (?)", DB_INT(n));
        return n;
    }
    store_join_note_order(s, key);
    return add(s, key, hash);
}

void store_ids_save(struct store *s)
{
    struct waiting_ids *w = &s->loader->waiting_ids;

    if (w->saved == w->count)
        return;
    db_batch_end(&s->db, &w->rows);
    db_run(&s->db, "INSERT OR IGNORE INTO stale SELECT n FROM ids WHERE n >= ?",
           DB_INT(number_of(w, w->saved + 1)));
    w->saved = w->count;
}

void store_ids_forget(struct store *s)
{
    free(s->loader->waiting_ids.slots);
    s->loader->waiting_ids = (struct waiting_ids){0};
}

/* ORDER BY would need 16 MB, twice what the waiting ids have just freed. So each id is sorted as
 * one number, which has its hash above its distance from `first`. */
static void index_from(struct store *s, int64_t first)
{
    struct db_rows rows = db_select(&s->db, "SELECT hash, n FROM ids WHERE n >= ?", DB_INT(first));
    struct db_batch batch = {.start = "INSERT OR FAIL INTO id_hashes"};
    ARRAY(int64_t) ids = {0};

    while (db_next(&rows)) {
        int64_t hash = db_int(&rows);
        int64_t distance = db_int(&rows) - first;

        *array_add(&ids) = hash * HASH_STEP + distance;
    }
    array_sort_numbers(ids.items, ids.count);
    for (size_t i = 0; i < ids.count; i++) {
        int64_t distance = ids.items[i] & (HASH_STEP - 1);
        int64_t hash = (ids.items[i] - distance) / HASH_STEP;
        const struct db_value row[] = {DB_INT(hash), DB_INT(first + distance)};

        db_batch_add(&s->db, &batch, row, sizeof(row) / sizeof(*row));
    }
    db_batch_end(&s->db, &batch);
    free(ids.items);
}

void store_ids_index(struct store *s)
{
    int64_t first = store_state(&s->db, "first_waiting_id");

    store_ids_save(s);
    store_ids_forget(s);
    if (!first)
        return;
    index_from(s, first);
    store_set_state(&s->db, "first_waiting_id", 0);
}

void store_ids_drop(struct store *s, int64_t n)
{
    db_run(&s->db,
           "DELETE FROM id_hashes WHERE n = ?1 AND hash = (SELECT hash FROM ids WHERE n = ?1)",
           DB_INT(n));
    db_run(&s->db, "DELETE FROM ids WHERE n = ?", DB_INT(n));
}
