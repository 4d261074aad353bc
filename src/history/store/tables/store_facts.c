/* The table `packs`: a journal line goes in, and comes out as a fact of a story.
 *
 * A row costs SQLite several times as much as reading its line. So the new facts wait in memory
 * until store_facts_save, and those of one order and one file share a row. A fact that must be
 * found or moved by itself, such as a dead letter, has a row of its own. */

#include "history/store/store_internal.h"

#include <stdlib.h>
#include <string.h>

#include "history/store/tables/fact_pack.h"

#define PACK_FACTS_MAX    32 /* a pack is unpacked whole to find one of its facts */
#define PACK_BYTES_USUAL  300
#define UNSAVED_PACKS_MAX 50000

struct unsaved_pack {
    int64_t line; /* of its first fact */
    int64_t order;
    struct fact_pack facts;
};

/* An order that has had a line since the last store_facts_save. */
struct recent_order {
    int64_t n;
    struct unsaved_pack *pack; /* that takes its next fact; or NULL */
};

/* ---- which order ---- */

/* A new order becomes stale in store_facts_save, together with the others. */
static int64_t find_or_add_order(struct store *s, const char *key)
{
    int64_t known;

    if (!s->last_order)
        s->last_order = s->last_saved_order = db_number(&s->db, "SELECT max(n) FROM ids", );
    db_run(&s->db, "INSERT OR IGNORE INTO ids VALUES (?, ?)", DB_INT(s->last_order + SHOPS_MAX),
           DB_TEXT(key));
    if (db_has_changed(&s->db)) {
        store_join_note_order(s, key);
        return s->last_order += SHOPS_MAX;
    }
    known = db_number(&s->db, "SELECT n FROM ids WHERE key = ?", DB_TEXT(key));
    db_run(&s->db, "INSERT OR IGNORE INTO stale VALUES (?)", DB_INT(known));
    return known;
}

static struct recent_order *get_order(struct store *s, const char *key)
{
    struct recent_order *o = hash_table_get(&s->recent_orders, key, strlen(key), sizeof(*o));

    if (!o->n)
        o->n = find_or_add_order(s, key);
    return o;
}

int64_t store_facts_order(struct store *s, const char *key)
{
    return get_order(s, key)->n;
}

/* ---- adding ---- */

static struct unsaved_pack *add_pack(struct store *s, int64_t order, int64_t line)
{
    struct unsaved_pack *pack = arena_alloc(&s->recent_orders.arena, sizeof(*pack));

    *pack = (struct unsaved_pack){.line = line, .order = order};
    strbuf_reserve(&pack->facts.bytes, PACK_BYTES_USUAL);
    return *array_add(&s->unsaved_packs) = pack;
}

static struct unsaved_pack *shared_pack(struct store *s, struct recent_order *o, int64_t line)
{
    if (!o->pack || o->pack->facts.count == PACK_FACTS_MAX ||
        LINE_FILE(o->pack->line) != LINE_FILE(line))
        o->pack = add_pack(s, o->n, line);
    return o->pack;
}

static void add_failure(struct store *s, const struct fact *f)
{
    struct record_place own = fact_place(f);
    struct record_place named = f->detail->other;
    char letter[DISMISSAL_PLACE_SIZE];
    char record[DISMISSAL_PLACE_SIZE];
    bool is_copy = f->kind == FACT_COPY;

    named.topic = named.topic ? named.topic : f->detail->source;
    db_run(&s->db, "INSERT INTO failures VALUES (?, ?, ?, ?, ?, ?)", DB_INT(f->line),
           DB_INT(f->line_ms), DB_TEXT(record_place_text(letter, is_copy ? own : named)),
           DB_TEXT(record_place_text(record, is_copy ? named : own)), DB_INT(f->kind),
           DB_INT(f->value));
}

void store_facts_add(struct store *s, const struct store_file *file, int64_t offset,
                     const struct journal_line *line)
{
    char key[ORDER_ID_SIZE];
    struct recent_order *order;
    struct unsaved_pack *pack;
    enum match_role role;
    struct fact f;

    fact_read(&f, key, line, &s->catalog, &s->story.arena);
    f.line = LINE_NUMBER(file->number, offset);
    f.journal = (int)file->journal;
    order = get_order(s, key);
    role = store_join_note(s, &f, key);
    pack = role == MATCH_NONE && !f.detail ? shared_pack(s, order, f.line)
                                           : add_pack(s, order->n, f.line);
    fact_pack_add(&pack->facts, &f);
    if (f.kind == FACT_RECORD)
        offset_index_add(s, &f, line->skipped, pack->line, role == MATCH_GUEST ? 0 : order->n);
    if (fact_is(&f, FACT_IS_REFUSAL))
        add_failure(s, &f);
    file_summary_add_fact(s, &f, line);
    if (s->unsaved_packs.count >= UNSAVED_PACKS_MAX)
        store_facts_save(s);
}

void store_facts_save(struct store *s)
{
    struct db_batch rows = {.start = "INSERT OR FAIL INTO packs"};

    ARRAY_EACH (each, &s->unsaved_packs) {
        struct strbuf *bytes = &(*each)->facts.bytes;
        const struct db_value row[] = {DB_INT((*each)->line), DB_INT((*each)->order),
                                       DB_BLOB(bytes->data, bytes->len)};

        db_batch_add(&s->db, &rows, row, sizeof(row) / sizeof(*row));
        strbuf_release(bytes);
    }
    db_batch_end(&s->db, &rows);
    for (size_t i = 0; s->has_values && i < s->unsaved_packs.count; i++)
        store_join_note_pack(s, s->unsaved_packs.items[i]->line);
    s->unsaved_packs.count = 0;
    if (s->last_order > s->last_saved_order)
        db_run(&s->db, "INSERT OR IGNORE INTO stale SELECT n FROM ids WHERE n > ?",
               DB_INT(s->last_saved_order));
    s->last_order = 0;
    hash_table_release(&s->recent_orders);
    offset_index_save(s);
}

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

    if (fact_pack_next(&r->bytes, &s->catalog, &r->last, r->arena)) {
        if (r->last.journal >= 1 && (size_t)r->last.journal <= s->journal_rows.count)
            return true;
        r->bytes.is_damaged = true;
    }
    if (r->bytes.is_damaged)
        db_fail(&s->db, DB_DAMAGED, "a saved fact makes no sense");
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

    story->catalog = &s->catalog;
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
