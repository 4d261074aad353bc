/* The table `records`: which order lies at which offset. A commit is an offset, so this table says
 * what waits for a service.
 *
 * The offsets of a log are divided into spans. A row has records of one span, as they came in one
 * file. Several rows may belong to a span, and may repeat each other if a journal is there
 * twice. */

#include "history/store/tables/store_tables.h"

#include <stdlib.h>
#include <sys/param.h>

/* ---- adding ---- */

/* ---- reading ---- */

static int by_offset(const void *left, const void *right)
{
    const struct stored_record *a = left;
    const struct stored_record *b = right;

    return a->offset != b->offset ? COMPARE(a->offset, b->offset) : COMPARE(a->line_ms, b->line_ms);
}

static void load_row(struct record_cursor *c, struct db_rows *rows)
{
    size_t len;
    const void *bytes = db_blob(rows, &len);
    struct unpacker u = unpack_begin(bytes, len);
    struct stored_record r = {0};

    while (unpack_has_more(&u)) {
        int64_t both;

        r.offset += unpack_number(&u);
        r.order += unpack_number(&u);
        r.pack += unpack_number(&u);
        r.record_ms += unpack_number(&u);
        r.line_ms = r.record_ms + unpack_number(&u);
        both = unpack_number(&u);
        r.skipped = both / 2;
        r.is_live = both % 2;
        if (r.offset >= c->from && r.offset < c->to)
            *array_add(&c->loaded) = r;
    }
    if (u.is_damaged)
        db_fail(rows->db, DB_DAMAGED, "a saved record is invalid");
}

/* Loads the next span that has rows, and takes it out of the range. False if there is none. */
static bool load_span(struct record_cursor *c)
{
    struct db_rows rows = db_select(
        &c->store->db,
        c->is_backwards ? "SELECT span, packed FROM records WHERE log = ?1 AND span = (SELECT"
                          " max(span) FROM records WHERE log = ?1 AND span BETWEEN ?2 AND ?3)"
                        : "SELECT span, packed FROM records WHERE log = ?1 AND span = (SELECT"
                          " min(span) FROM records WHERE log = ?1 AND span BETWEEN ?2 AND ?3)",
        DB_INT(c->log), DB_INT(c->from / SPAN_OFFSETS), DB_INT((c->to - 1) / SPAN_OFFSETS));
    int64_t start = -1;

    c->loaded.count = c->taken = 0;
    while (db_next(&rows)) {
        start = db_int(&rows) * SPAN_OFFSETS;
        load_row(c, &rows);
    }
    if (start < 0)
        return false;
    array_sort(&c->loaded, by_offset);
    if (c->is_backwards)
        c->to = start;
    else
        c->from = c->to - start > SPAN_OFFSETS ? start + SPAN_OFFSETS : c->to;
    return true;
}

const struct stored_record *offset_index_next(struct record_cursor *c)
{
    for (;;) {
        const struct stored_record *r;

        while (c->taken == c->loaded.count)
            if (c->from >= c->to || !load_span(c))
                return NULL;
        r = &c->loaded.items[c->is_backwards ? c->loaded.count - ++c->taken : c->taken++];
        if (r->record_ms < c->since_ms)
            continue;
        if (c->has_repeats || r == c->loaded.items || r[-1].offset != r->offset)
            return r;
    }
}

void offset_index_release(struct record_cursor *c)
{
    free(c->loaded.items);
}

int64_t offset_index_order(struct store *s, const struct stored_record *r)
{
    return r->order
               ? r->order
               : db_number(&s->db, "SELECT order_n FROM packs WHERE line = ?", DB_INT(r->pack));
}
