/* A journal line goes into the table `packs`.
 *
 * A row costs SQLite several times as much as reading its line. So the new facts wait in memory
 * until store_facts_save, and those of one order and one file share a row. A fact that must be
 * found or moved by itself, such as a dead letter, has a row of its own. */

#include "history/store/load/store_loader.h"

#include <stdlib.h>
#include <string.h>

#include "history/store/tables/fact_pack.h"

#define PACK_FACTS_MAX    32 /* a pack is unpacked whole to find one of its facts */
#define PACK_BYTES_USUAL  300
#define UNSAVED_PACKS_MAX 30000 /* they take about 600 bytes each */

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

static struct recent_order *get_order(struct store *s, const char *key)
{
    struct recent_order *o =
        hash_table_get(&s->loader->recent_orders, key, strlen(key), sizeof(*o));

    if (!o->n)
        o->n = store_ids_get(s, key);
    return o;
}

static struct unsaved_pack *add_pack(struct store *s, int64_t order, int64_t line)
{
    struct unsaved_pack *pack = arena_alloc(&s->loader->recent_orders.arena, sizeof(*pack));

    *pack = (struct unsaved_pack){.line = line, .order = order};
    strbuf_reserve(&pack->facts.bytes, PACK_BYTES_USUAL);
    return *array_add(&s->loader->unsaved_packs) = pack;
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

    fact_read(&f, key, line, s->catalog, &s->loader->story.arena);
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
    if (s->loader->unsaved_packs.count >= UNSAVED_PACKS_MAX)
        store_facts_save(s);
}

void store_facts_save(struct store *s)
{
    struct db_batch rows = {.start = "INSERT OR FAIL INTO packs"};

    ARRAY_EACH (each, &s->loader->unsaved_packs) {
        struct strbuf *bytes = &(*each)->facts.bytes;
        const struct db_value row[] = {DB_INT((*each)->line), DB_INT((*each)->order),
                                       DB_BLOB(bytes->data, bytes->len)};

        db_batch_add(&s->db, &rows, row, sizeof(row) / sizeof(*row));
        strbuf_release(bytes);
    }
    db_batch_end(&s->db, &rows);
    for (size_t i = 0; s->loader->has_values && i < s->loader->unsaved_packs.count; i++)
        store_join_note_pack(s, s->loader->unsaved_packs.items[i]->line);
    s->loader->unsaved_packs.count = 0;
    store_ids_save(s);
    hash_table_release(&s->loader->recent_orders);
    offset_index_save(s);
}
