/* Reads the table `packs`: its rows come out as the facts of a story. */

#include "history/store/tables/store_tables.h"

#include <stdlib.h>
#include <string.h>

#include "history/store/tables/fact_pack.h"

/* ---- which order ---- */

/* ---- adding ---- */

/* ---- loading ---- */

struct pack_reader store_facts_open(struct store *s, struct db_rows *rows, struct arena *arena)
{
    size_t len;
    const char *bytes = db_blob(rows, &len);

    return (struct pack_reader){
        .store = s, .arena = arena, .bytes = unpack_begin(arena_strndup(arena, bytes, len), len)};
}

static bool advance(struct pack_reader *r)
{
    struct store *s = r->store;

    if (fact_pack_next(&r->bytes, s->catalog, &r->last, r->arena)) {
        if (r->last.journal >= 1 && (size_t)r->last.journal <= s->journal_rows.count)
            return true;
        r->bytes.is_damaged = true;
    }
    if (r->bytes.is_damaged)
        db_fail(&s->db, DB_DAMAGED, "a saved event is invalid");
    return false;
}

struct fact *store_facts_next(struct pack_reader *r)
{
    struct fact *f;

    if (!advance(r))
        return NULL;
    f = memcpy(arena_alloc(r->arena, sizeof(*f)), &r->last, sizeof(*f));
    if (f->kind == FACT_OUTCOME && !f->group)
        f->group = r->store->journal_rows.items[f->journal - 1].group;
    return f;
}

struct fact *store_facts_fact(struct store *s, struct db_rows *rows, struct arena *arena)
{
    struct pack_reader pack = store_facts_open(s, rows, arena);

    return store_facts_next(&pack);
}

static void drop_older(struct story *story, int64_t since_ms)
{
    size_t kept = 0;

    ARRAY_EACH (f, &story->facts) {
        if ((*f)->own_ms >= since_ms)
            story->facts.items[kept++] = *f;
    }
    story->facts.count = kept;
}

void store_facts_load(struct db_rows rows, struct arena *arena, struct stored_packs *out)
{
    while (db_next(&rows)) {
        struct stored_pack *pack = array_add(out);

        pack->id = db_int(&rows);
        pack->key = db_keep(&rows, arena);
        pack->bytes = db_blob(&rows, &pack->len);
        pack->bytes = arena_strndup(arena, pack->bytes, pack->len);
    }
}

int store_facts_decide(struct store *s, const struct stored_packs *packs, int64_t order,
                       int64_t since_ms, struct story *story)
{
    int shops;

    story->catalog = s->catalog;
    story->key = packs->count > 0 ? packs->items[0].key : NULL;
    ARRAY_EACH (pack, packs) {
        struct pack_reader r = {s, &story->arena, .bytes = unpack_begin(pack->bytes, pack->len)};

        for (struct fact *f; (f = store_facts_next(&r));)
            *array_add(&story->facts) = f;
    }
    shops = id_collisions_keep_shop(story, (int)(order - ORDER_ID(order)));
    drop_older(story, since_ms);
    if (!story->key || story->facts.count == 0)
        return 0;
    story_decide(story);
    return shops;
}

int store_facts_story(struct store *s, int64_t order, int64_t since_ms, struct story *story)
{
    struct stored_packs packs = {0};
    int shops;

    store_facts_load(db_select(&s->db, STORED_PACKS " WHERE ids.n = ?", DB_INT(ORDER_ID(order))),
                     &story->arena, &packs);
    shops = store_facts_decide(s, &packs, order, since_ms, story);
    story_keep(story, s->catalog);
    free(packs.items);
    return shops;
}

/* ---- in SQL ---- */

static void list_facts(void *self, const void *bytes, size_t len, struct db_cells *out)
{
    struct arena arena = {0};
    struct pack_reader r = {.store = self, .arena = &arena, .bytes = unpack_begin(bytes, len)};
    const struct fact *f = &r.last;

    while (advance(&r))
        db_add_row(out, DB_INT(f->kind), DB_INT(f->flags), DB_TEXT(f->log->topic->facts.name),
                   DB_INT(f->log->partition), DB_INT(f->offset), DB_INT(f->record_ms),
                   DB_INT(f->value), DB_INT(status_number(f->status)),
                   DB_TEXT(f->status ? f->status->name : NULL), DB_TEXT(f->part));
    arena_release(&arena);
}

void store_facts_add_table(struct store *s)
{
    db_add_table(&s->db, "facts_in",
                 "kind INT, flags INT, topic TEXT, partition_n INT, offset INT, record_ms INT,"
                 " value INT, status_n INT, status TEXT, part TEXT",
                 list_facts, s);
}
