/* The table `lines`: a journal line goes in, and comes out as a fact of a story. */

#include "monitor/store/store_internal.h"

#include <string.h>
#include <strings.h>

#define RECENT_MAX 50000

_Static_assert(FACT_RECORD == 1 && FACT_COPY == 2 && FACT_IS_LIVE == 8,
               "the SQL has these numbers");

/* ---- which order ---- */

/* An order that this transaction has made stale already. */
struct recent_order {
    int64_t n;
    bool has_customer;
};

/* It is one order, wherever its events come from. But if two trackers' topics name two customers,
 * two shops use the same id. The topics of a trace belong to one shop, which may write its
 * customers in several ways. */
static int64_t find_order(struct store *s, const char *key, int topic, const char *customer)
{
    struct db_rows rows =
        db_select(&s->db, "SELECT n, topic, customer FROM ids WHERE key = ?", DB_TEXT(key));
    int64_t found = 0;

    while (db_next(&rows)) {
        int64_t n = db_int(&rows);
        bool is_same_topic = db_int(&rows) == topic;
        const char *other = db_text(&rows);

        if (other && is_same_topic)
            return n;
        if (other && customer ? strcasecmp(customer, other) == 0 : !found) /* e-mail addresses */
            found = n;
    }
    return found;
}

int64_t store_lines_order(struct store *s, const char *key, const struct fact *f)
{
    const char *customer = f->kind == FACT_OUTCOME ? f->customer : NULL;
    int topic = f->kind == FACT_OUTCOME ? f->log->topic->number : -1;
    size_t len = strnlen(key, ORDER_ID_SIZE);
    char name[sizeof(topic) + ORDER_ID_SIZE];
    struct recent_order *recent;

    if (s->recent_orders.count > RECENT_MAX)
        hash_table_release(&s->recent_orders);
    memcpy(name, &topic, sizeof(topic));
    memcpy(name + sizeof(topic), key, len);
    recent = hash_table_get(&s->recent_orders, name, sizeof(topic) + len, sizeof(*recent));
    if (recent->n && (recent->has_customer || !customer))
        return recent->n;
    recent->n = find_order(s, key, topic, customer);
    recent->has_customer = customer != NULL;
    if (!recent->n) {
        db_run(&s->db, "INSERT INTO ids VALUES (NULL, ?, ?, ?)", DB_TEXT(key), DB_INT(topic),
               DB_TEXT(customer));
        recent->n = db_inserted(&s->db);
        store_match_note_order(s, key);
    } else if (customer) {
        db_run(&s->db, "UPDATE ids SET topic = ?, customer = ? WHERE n = ? AND customer ISNULL",
               DB_INT(topic), DB_TEXT(customer), DB_INT(recent->n));
    }
    db_run(&s->db, "INSERT OR IGNORE INTO stale VALUES (?)", DB_INT(recent->n));
    return recent->n;
}

/* ---- adding ---- */

static void add_detail(struct store *s, const struct fact *f)
{
    const struct fact_detail *d = f->detail;
    struct record_place own = {f->log->topic->facts.name, f->log->partition, f->offset};
    struct record_place named = d->other;
    char letter[DISMISSAL_PLACE_SIZE];
    char record[DISMISSAL_PLACE_SIZE];
    bool is_refusal = fact_is(f, FACT_IS_REFUSAL);
    bool is_copy = f->kind == FACT_COPY;

    named.topic = named.topic ? named.topic : d->source;
    db_run(&s->db, "INSERT INTO details VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", DB_INT(f->line),
           DB_TEXT(d->error), DB_TEXT(d->error_class), DB_TEXT(d->other.topic),
           DB_INT(d->other.partition), DB_INT(d->other.offset), DB_TEXT(d->source),
           DB_TEXT(d->service),
           DB_TEXT(is_refusal ? record_place_text(letter, is_copy ? own : named) : NULL),
           DB_TEXT(is_refusal ? record_place_text(record, is_copy ? named : own) : NULL));
}

static void add_fact(struct store *s, const struct store_file *file, int64_t offset,
                     const struct journal_line *line)
{
    char key[ORDER_ID_SIZE];
    struct fact f;
    int64_t order;

    fact_read(&f, key, line, &s->catalog, &s->story.arena);
    f.line = LINE_NUMBER(file->number, offset);
    order = store_lines_order(s, key, &f);
    db_run(
        &s->db,
        "INSERT INTO lines VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?,"
        " ?)",
        DB_INT(f.line), DB_INT(order), DB_INT(f.kind), DB_INT(f.flags), DB_INT(file->journal),
        DB_INT(f.log->number), DB_INT(f.offset), DB_INT(f.line_ms - f.record_ms),
        DB_INT(f.record_ms), DB_INT(f.record_ms - f.own_ms), DB_INT(f.first_ms),
        DB_INT(f.first_partition), DB_INT(f.first_offset), DB_INT(f.value), DB_INT(f.key),
        DB_INT(status_number(f.status)), DB_TEXT(f.part), DB_TEXT(f.customer), DB_TEXT(f.currency),
        DB_REAL(f.total), DB_TEXT(f.names), DB_TEXT(f.group));
    if (f.detail)
        add_detail(s, &f);
    store_match_note(s, &f, key);
}

void store_lines_add(struct store *s, const struct store_file *f, int64_t offset,
                     const struct journal_line *line)
{
    const struct trace_settings *settings = s->options.trace;
    struct arena *arena = &s->story.arena;
    struct trace_line_topics topics;
    struct trace_group group;

    if (line->trace == TRACE_TOPICS) {
        trace_line_read_topics(line, arena, &topics);
        topics_add_list(&s->catalog.topics, &topics, (int)f->journal);
    } else if (line->trace == TRACE_GROUP) {
        if (trace_line_read_group(line, arena, &group) == 0 &&
            !(settings && trace_settings_ignores(settings, group.name)))
            groups_add(&s->catalog.groups, &s->catalog.topics, &group);
    } else if (line->kind == JOURNAL_MESSAGE) {
        add_fact(s, f, offset, line);
    }
    arena_reset(arena);
}

/* ---- loading ---- */

static const struct fact_detail *load_detail(struct store *s, int64_t line, struct arena *arena)
{
    struct db_rows rows = db_select(&s->db,
                                    "SELECT error, error_class, topic, part, offset, source, "
                                    "service FROM details WHERE line = ?",
                                    DB_INT(line));
    struct fact_detail *d;

    if (!db_next(&rows))
        return NULL;
    d = arena_alloc(arena, sizeof(*d));
    d->error = db_keep(&rows, arena);
    d->error_class = db_keep(&rows, arena);
    d->other.topic = db_keep(&rows, arena);
    d->other.partition = db_int(&rows);
    d->other.offset = db_int(&rows);
    d->source = db_keep(&rows, arena);
    d->service = db_keep(&rows, arena);
    return d;
}

struct fact *store_lines_fact(struct store *s, struct db_rows *rows, struct arena *arena)
{
    struct fact *f = memset(arena_alloc(arena, sizeof(*f)), 0, sizeof(*f));
    bool has_detail;
    uint64_t log;

    f->line = db_int(rows);
    f->kind = (enum fact_kind)db_int(rows);
    f->flags = (unsigned)db_int(rows);
    f->journal = (int)db_int(rows);
    log = (uint64_t)db_int(rows);
    f->offset = db_int(rows);
    f->line_ms = db_int(rows);
    f->record_ms = db_int(rows);
    f->line_ms += f->record_ms;
    f->own_ms = f->record_ms - db_int(rows);
    f->first_ms = db_int(rows);
    f->first_partition = db_int(rows);
    f->first_offset = db_int(rows);
    f->value = (uint64_t)db_int(rows);
    f->key = (uint64_t)db_int(rows);
    f->status = statuses_at(&s->catalog.statuses, db_int(rows));
    f->part = db_keep(rows, arena);
    f->customer = db_keep(rows, arena);
    f->currency = db_keep(rows, arena);
    f->total = db_real(rows);
    f->names = db_keep(rows, arena);
    f->group = db_keep(rows, arena);
    has_detail = f->kind == FACT_COPY || fact_is(f, FACT_IS_REFUSAL | FACT_IS_ASSUMED);
    f->detail = has_detail ? load_detail(s, f->line, arena) : NULL;
    if (log >= s->catalog.topics.logs.count || f->kind > FACT_COPY || f->journal < 1 ||
        (size_t)f->journal > s->journal_rows.count || (has_detail && !f->detail)) {
        db_fail(&s->db, DB_DAMAGED, "a line refers to a row that is missing");
        return NULL;
    }
    f->log = s->catalog.topics.logs.items[log];
    if (f->kind == FACT_OUTCOME && !f->group)
        f->group = s->journal_rows.items[f->journal - 1].group;
    return f;
}

bool store_lines_story(struct store *s, int64_t order, int64_t since_ms, struct story *story)
{
    struct db_rows rows = db_select(&s->db, "SELECT key FROM ids WHERE n = ?", DB_INT(order));

    story->catalog = &s->catalog;
    story->key = db_next(&rows) ? db_keep(&rows, &story->arena) : NULL;
    rows = db_select(&s->db, "SELECT " FACT_COLUMNS " FROM lines WHERE order_n = ?", DB_INT(order));
    while (story->key && db_next(&rows)) {
        struct fact *f = store_lines_fact(s, &rows, &story->arena);

        if (f && f->own_ms >= since_ms)
            *array_add(&story->facts) = f;
    }
    if (story->facts.count == 0)
        return false;
    story_decide(story);
    return true;
}
