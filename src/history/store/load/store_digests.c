/* The table `digests`, from which health counts the lines that the store has read: see digest.h.
 * Health counts only the journal itself, so a file loses its digests when it is rotated. A row has
 * the lines of one block, and the rows of a file have no gaps between them. */

#include "history/store/load/store_loader.h"

#include "base/disk.h"

static int64_t end_of_digests(struct store *s, const struct store_file *f)
{
    return db_number(&s->db,
                     "SELECT read_to FROM digests WHERE line >= ? AND line < ? ORDER BY line DESC",
                     LINES_OF(f->number));
}

bool store_digests_want(struct store *s, const struct store_file *f)
{
    return journal_file_is_current(f->file) && !f->is_packed && !s->options.since_ms &&
           end_of_digests(s, f) == f->read_to;
}

void store_digests_add(struct store *s, const struct store_file *f, int64_t from,
                       const struct digest *d)
{
    if (from < f->read_to)
        db_run(&s->db, "INSERT INTO digests VALUES (?, ?, ?)", DB_INT(LINE_NUMBER(f->number, from)),
               DB_INT(f->read_to), DB_BLOB(d->bytes.data, d->bytes.len));
}

void store_digests_drop_rotated(struct store *s)
{
    ARRAY_EACH (f, &s->loader->files) {
        if (f->file && !journal_file_is_current(f->file) && end_of_digests(s, f) > 0)
            db_run(&s->db, "DELETE FROM digests WHERE line >= ? AND line < ?", LINES_OF(f->number));
    }
}

/* ---- for health ---- */

static const struct store_file *find_file(const struct store *s, const struct stat *file)
{
    ARRAY_EACH (f, &s->loader->files) {
        if (f->file && disk_is_same_file(&f->file->st, file))
            return f;
    }
    return NULL;
}

static int64_t known_to(void *self, const struct stat *file)
{
    const struct store_file *f = find_file(self, file);

    return f ? end_of_digests(self, f) : 0;
}

static int64_t recall(void *self, const struct stat *file, int64_t from,
                      const struct digest_sink *sink)
{
    struct store *s = self;
    const struct store_file *f = find_file(s, file);
    int64_t to = 0;
    struct db_rows rows;

    if (!f || !db_begin(&s->db, false))
        return 0;
    rows = db_select(
        &s->db, "SELECT read_to, packed FROM digests WHERE line BETWEEN ? AND ? ORDER BY line DESC",
        DB_INT(LINE_NUMBER(f->number, 0)), DB_INT(LINE_NUMBER(f->number, from)));
    if (db_next(&rows)) {
        const void *bytes;
        size_t len;

        to = db_int(&rows);
        bytes = db_blob(&rows, &len);
        if (!digest_read(bytes, len, sink))
            db_fail(&s->db, DB_DAMAGED, "a saved summary of journal lines is invalid");
    }
    if (!db_end(&s->db))
        return 0;
    db_run(&s->db, "PRAGMA shrink_memory", ); /* nobody reads a digest twice */
    return to;
}

struct digest_source store_digest_source(struct store *s)
{
    return (struct digest_source){known_to, recall, s};
}
