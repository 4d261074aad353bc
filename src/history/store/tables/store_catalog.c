/* The small tables, which the store also keeps in memory: journals, topics, logs, groups and
 * statuses. Their rows are numbered without gaps, so adding them in that order gives the catalog
 * the same numbers. */

#include "history/store/tables/store_tables.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/stable_hash.h"

void store_catalog_reset(struct store *s)
{
    const struct store_options *options = &s->options;
    struct catalog *c = catalog_new();

    c->topics.settings = options->trace;
    c->statuses.final_statuses = options->final_statuses;
    c->statuses.done = options->done;
    c->statuses.failed = options->failed;
    c->statuses.overdue_after = options->waits.overdue_after;
    c->dismissals = &s->dismissals;
    c->actions = &s->actions;
    c->fields = options->fields;
    c->kind_field = store_kind_field(options);
    catalog_drop(s->catalog);
    s->catalog = c;
    s->journal_rows.count = 0;
}

/* ---- structs as bytes ---- */

/* Structs are saved as they are, with a hash that shows whether they have come back whole. */
static struct db_value pack(struct strbuf *out, const void *bytes, size_t len)
{
    uint64_t hash = stable_hash(0, bytes, len);

    strbuf_add(out, (const char *)&hash, sizeof(hash));
    if (len > 0)
        strbuf_add(out, bytes, len);
    return DB_BLOB(out->data, out->len);
}

/* Returns a copy of the structs in the next column, which the caller frees, and their number. */
static void *unpack(struct db_rows *rows, size_t size, size_t *count)
{
    size_t len;
    const char *bytes = db_blob(rows, &len);
    uint64_t hash =
        len < sizeof(hash) ? 0 : stable_hash(0, bytes + sizeof(hash), len - sizeof(hash));

    *count = 0;
    if (len < sizeof(hash) || memcmp(&hash, bytes, sizeof(hash)) != 0 ||
        (len - sizeof(hash)) % size != 0) {
        db_fail(rows->db, DB_DAMAGED, "a saved row has a wrong checksum or size");
        return NULL;
    }
    *count = (len - sizeof(hash)) / size;
    return *count ? mem_strndup(bytes + sizeof(hash), *count * size) : NULL;
}

static void unpack_one(struct db_rows *rows, void *out, size_t size)
{
    size_t count;
    void *bytes = unpack(rows, size, &count);

    if (bytes)
        memcpy(out, bytes, size);
    free(bytes);
}

#define PACK_ARRAY(out, a) pack(out, (a)->items, (a)->count * sizeof(*(a)->items))
#define UNPACK_ARRAY(rows, a) \
    ((a)->items = unpack(rows, sizeof(*(a)->items), &(a)->count), (a)->capacity = (a)->count)

/* ---- loading ---- */

static bool expect(struct store *s, bool is_right)
{
    if (!is_right)
        db_fail(&s->db, DB_DAMAGED, "a row of the catalog is missing");
    return is_right;
}

static void load_journals(struct store *s)
{
    struct db_rows rows = db_select(&s->db, "SELECT path, service FROM journals ORDER BY n", );

    s->journal_rows.count = 0;
    while (db_next(&rows)) {
        const char *path = db_text(&rows);
        struct journal_row row = {.group = db_keep(&rows, &s->catalog->journal_groups)};

        for (size_t i = 0; path && i < s->journals.count; i++)
            if (strcmp(s->journals.items[i].absolute, path) == 0)
                row.number = (int)i;
        *array_add(&s->journal_rows) = row;
    }
}

static struct topic *topic_at(const struct store *s, int64_t n)
{
    const struct topics *t = &s->catalog->topics;

    return n >= 0 && (uint64_t)n < t->all.count ? t->all.items[n] : NULL;
}

static void load_topics(struct store *s)
{
    struct topics *t = &s->catalog->topics;
    struct db_rows rows = db_select(&s->db, "SELECT n, facts FROM topics ORDER BY n", );

    while (db_next(&rows)) {
        int64_t n = db_int(&rows);
        struct topic_facts facts = {.name = ""};
        struct topic *topic;

        unpack_one(&rows, &facts, sizeof(facts));
        topic = topics_get(t, facts.name);
        topic->facts = facts;
        topic->is_changed = !expect(s, topic->number == n);
    }
    rows = db_select(&s->db, "SELECT n, topic, part, epoch, first FROM logs ORDER BY n", );
    while (db_next(&rows)) {
        int64_t n = db_int(&rows);
        struct topic *topic = topic_at(s, db_int(&rows));
        int32_t partition = (int32_t)db_int(&rows);
        struct partition_log *log;

        if (!expect(s, topic))
            return;
        log = topics_get_log(t, topic, partition, (int32_t)db_int(&rows));
        log->first = db_int(&rows);
        log->is_changed = !expect(s, log->number == n);
    }
}

void store_catalog_load_groups(struct store *s, int64_t file, struct groups *out)
{
    struct db_rows rows =
        db_select(&s->db,
                  "SELECT name, facts, topics, positions, gaps, jumps, moves, deferred FROM groups"
                  " WHERE file = ?",
                  DB_INT(file));

    while (db_next(&rows)) {
        const char *name = db_text(&rows);
        struct group *g = groups_get(out, name ? name : "");

        if (!expect(s, g->facts.line_ms == 0))
            return;
        unpack_one(&rows, &g->facts, sizeof(g->facts));
        UNPACK_ARRAY(&rows, &g->topics);
        UNPACK_ARRAY(&rows, &g->positions);
        UNPACK_ARRAY(&rows, &g->gaps);
        UNPACK_ARRAY(&rows, &g->jumps);
        UNPACK_ARRAY(&rows, &g->moves);
        UNPACK_ARRAY(&rows, &g->deferred);
        ARRAY_EACH (t, &g->topics)
            expect(s, topic_at(s, t->topic));
    }
    if (s->db.error)
        groups_release(out);
}

static void load_statuses(struct store *s)
{
    struct db_rows rows = db_select(&s->db, "SELECT n, topic, name FROM statuses ORDER BY n", );

    while (db_next(&rows)) {
        int64_t n = db_int(&rows);
        const struct topic *topic = topic_at(s, db_int(&rows));
        const char *name = db_text(&rows);

        if (name)
            expect(s, status_number(statuses_get(&s->catalog->statuses, topic, name)) == n);
        else
            statuses_skip(&s->catalog->statuses);
    }
    s->saved_statuses = s->catalog->statuses.all.count;
}

void store_catalog_load(struct store *s)
{
    store_catalog_reset(s);
    load_journals(s);
    load_topics(s);
    store_catalog_load_groups(s, ALL_FILES, &s->catalog->groups);
    load_statuses(s);
    if (s->db.error)
        store_catalog_reset(s);
}

/* ---- saving ---- */

static void save_log(struct store *s, struct partition_log *log)
{
    if (log->is_changed)
        db_run(&s->db, "REPLACE INTO logs VALUES (?, ?, ?, ?, ?)", DB_INT(log->number),
               DB_INT(log->topic->number), DB_INT(log->partition), DB_INT(log->epoch),
               DB_INT(log->first));
    if (log->moved_from < log->moved_to)
        db_run(&s->db,
               "INSERT OR IGNORE INTO stale SELECT order_n FROM watched"
               " WHERE log = ? AND offset >= ? AND offset < ?",
               DB_INT(log->number), DB_INT(log->moved_from), DB_INT(log->moved_to));
    log->is_changed = false;
    log->moved_from = log->moved_to = 0;
}

/* The store may have later lines, so a record counts only if its line is older than the move. */
static int64_t find_waiting_since(void *store, const struct group_move *move)
{
    LOCAL_RECORDS records = {store, move->log, .from = move->from, .to = move->to};

    for (const struct stored_record *r; (r = offset_index_next(&records));)
        if (r->line_ms < move->at_ms)
            return stored_record_since_ms(r);
    return -1;
}

/* A summary keeps its moves, since their waits also depend on the records of other files. */
void store_catalog_save_groups(struct store *s, int64_t file, const struct groups *groups)
{
    ARRAY_EACH (each, &groups->all) {
        LOCAL_STRBUF facts = {0}, topics = {0}, positions = {0}, gaps = {0}, jumps = {0},
                     moves = {0}, deferred = {0};
        struct group *g = *each;

        if (!g->is_changed)
            continue;
        if (file == ALL_FILES)
            group_learn_waits(g, find_waiting_since, s);
        else
            group_thin_moves(g, find_waiting_since, s);
        db_run(&s->db, "REPLACE INTO groups VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)", DB_INT(file),
               DB_TEXT(g->name), pack(&facts, &g->facts, sizeof(g->facts)),
               PACK_ARRAY(&topics, &g->topics), PACK_ARRAY(&positions, &g->positions),
               PACK_ARRAY(&gaps, &g->gaps), PACK_ARRAY(&jumps, &g->jumps),
               PACK_ARRAY(&moves, &g->moves), PACK_ARRAY(&deferred, &g->deferred));
        g->is_changed = false;
    }
}

void store_catalog_save(struct store *s)
{
    const struct catalog *c = s->catalog;

    ARRAY_EACH (each, &c->topics.all) {
        struct topic *t = *each;
        LOCAL_STRBUF facts = {0};

        if (t->is_changed)
            db_run(&s->db, "REPLACE INTO topics VALUES (?, ?, ?)", DB_INT(t->number),
                   DB_TEXT(t->facts.name), pack(&facts, &t->facts, sizeof(t->facts)));
        t->is_changed = false;
    }
    ARRAY_EACH (log, &c->topics.logs)
        save_log(s, *log);
    store_catalog_save_groups(s, ALL_FILES, &c->groups);
    for (; s->saved_statuses < c->statuses.all.count; s->saved_statuses++) {
        const struct status *status = c->statuses.all.items[s->saved_statuses];

        db_run(&s->db, "INSERT INTO statuses VALUES (?, ?, ?, NULL)", DB_INT(status->number),
               DB_INT(status->topic ? status->topic->number : -1), DB_TEXT(status->name));
    }
}

/* ---- journals ---- */

int64_t store_catalog_journal(struct store *s, size_t number)
{
    return db_number(&s->db, "SELECT n FROM journals WHERE path = ?",
                     DB_TEXT(s->journals.items[number].absolute));
}

/* The lines of a tracker take their group from the journal, and the group decides which of them are
 * repeats, and which one stands for a record. So with several journals, it concerns orders without
 * a failure, too. */
static void make_orders_stale(struct store *s, const struct store_journal *j)
{
    db_run(&s->db,
           "INSERT OR IGNORE INTO stale SELECT order_n FROM files CROSS JOIN packs"
           " ON line >= n << ?1 AND line < (n + 1) << ?1"
           " WHERE journal = (SELECT n FROM journals WHERE path = ?2)"
           " AND (SELECT count(*) FROM journals) > 1",
           DB_INT(LINE_BITS), DB_TEXT(j->absolute));
}

void store_catalog_add_journals(struct store *s)
{
    ARRAY_EACH (j, &s->journals) {
        db_run(&s->db, "INSERT OR IGNORE INTO journals (path) VALUES (?)", DB_TEXT(j->absolute));
        db_run(&s->db,
               "UPDATE journals SET service = ?1 WHERE path = ?2 AND ?1 != ''"
               " AND service IS NOT ?1",
               DB_TEXT(j->group), DB_TEXT(j->absolute));
        /* Two monitors with different logs may undo each other's group in every round. */
        if (db_has_changed(&s->db) && j->has_new_group)
            make_orders_stale(s, j);
        j->has_new_group = false;
    }
    arena_reset(&s->catalog->journal_groups);
    load_journals(s);
}
