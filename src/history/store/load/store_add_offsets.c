/* Writes the table `records`, which tables/offset_index.c describes. */

#include "history/store/load/store_loader.h"

#include <stdlib.h>
#include <sys/param.h>

#define ROW_BYTES_USUAL 3000

static void save_row(struct store *s, struct unsaved_records *row)
{
    if (row->bytes.len > 0)
        db_run(&s->db, "INSERT INTO records VALUES (?, ?, ?, ?)", DB_INT(row->line),
               DB_INT(row - s->loader->unsaved_records.items),
               DB_INT(row->last.offset / SPAN_OFFSETS), DB_BLOB(row->bytes.data, row->bytes.len));
    strbuf_release(&row->bytes);
    *row = (struct unsaved_records){0};
}

void offset_index_add(struct store *s, const struct fact *f, int64_t skipped, int64_t pack,
                      int64_t order)
{
    struct stored_record r = {.offset = f->offset,
                              .order = order,
                              .pack = pack,
                              .record_ms = f->record_ms,
                              .line_ms = f->line_ms,
                              .skipped = MIN(MAX(skipped, 0), INT64_MAX / 2),
                              .is_live = fact_is(f, FACT_IS_LIVE)};
    struct unsaved_records *row;

    while (s->loader->unsaved_records.count <= (size_t)f->log->number)
        array_add(&s->loader->unsaved_records)->line = 0;
    row = &s->loader->unsaved_records.items[f->log->number];
    if (LINE_FILE(row->line) != LINE_FILE(f->line) ||
        row->last.offset / SPAN_OFFSETS != r.offset / SPAN_OFFSETS) {
        save_row(s, row);
        row->line = f->line;
        strbuf_reserve(&row->bytes, ROW_BYTES_USUAL);
    }
    PACK_NUMBERS(&row->bytes, r.offset - row->last.offset, r.order - row->last.order,
                 r.pack - row->last.pack, r.record_ms - row->last.record_ms,
                 r.line_ms - r.record_ms, 2 * r.skipped + r.is_live);
    row->last = r;
}

void offset_index_save(struct store *s)
{
    ARRAY_EACH (row, &s->loader->unsaved_records)
        save_row(s, row);
}
