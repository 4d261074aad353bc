/* Which row of the table `files` is which file. Names say nothing, because rotation renames and
 * compresses the files. Each round lists them, and gives each one a fate:
 *
 *   unchanged   It has the inode, size and time of a row, and is not opened for reading.
 *   touched     It has the inode and size of a row, and the bytes that were read. A write that
 *               fails on a full disk leaves the journal like this.
 *   continued   It has the first line of a row, and the last line that was read, in its old place.
 *               Reading goes on from there.
 *   new         It gets a row, and is read from its start.
 *   gone        A row has no file any more. All that came from the file leaves the store.
 *
 * For example, this is a night with logrotate:
 *
 *   row   before             after
 *    1    trace.events.2.gz                      gone
 *    2    trace.events.1     trace.events.2.gz   continued; unpacked once, to note its points
 *    3    trace.events       trace.events.1      continued, or unchanged
 *    4                       trace.events        new
 *
 * A tracker only appends, but a recovery or an editor may do anything. Such a file fits no row, so
 * it is both gone and new. A file that cannot be opened is gone, too, and the answers name it.
 *
 * A file that goes with open refusals or waiting records is a loss, unless newer lines have settled
 * them. So such a file keeps its rows for one more round, in which those lines are read. */

#include "history/store/load/store_loader.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/stable_hash.h"
#include "journal/folder/journal_folder.h"

#define HEAD_BYTES    4096
#define JUST_BEGUN_MS 10000
#define COMPARE_SHARE 20 /* comparing touched files takes a twentieth of the time at most */

/* A file of a journal as it is now. */
struct listed {
    struct store_file now; /* without what reading finds */
    bool has_row;
};
struct listing {
    struct listed *items;
    size_t count, capacity;
    bool compares;    /* otherwise a touched file counts as unchanged for now */
    bool may_wait;    /* the new files will be read, so a file that is gone may leave after that */
    bool has_counted; /* the losses */
};

void store_files_release(struct store *s)
{
    line_file_close(s->loader->text);
    line_file_close(s->loader->reader);
    s->loader->text = s->loader->reader = NULL;
    journal_files_release(&s->loader->listed);
    s->loader->files.count = 0;
    s->loader->is_in_round = false;
}

/* ---- rows ---- */

static void load_rows(struct store *s)
{
    struct db_rows rows =
        db_select(&s->db,
                  "SELECT n, journal, first_ms, head, stamp, shape, is_packed, is_read,"
                  " is_trace, read_to, mark_at, mark_len, mark, checksum, last_ms FROM files", );

    s->loader->files.count = 0;
    while (db_next(&rows)) {
        struct store_file *f = array_add(&s->loader->files);

        f->number = db_int(&rows);
        f->journal = db_int(&rows);
        f->first_ms = db_int(&rows);
        f->head = (uint64_t)db_int(&rows);
        f->stamp = (uint64_t)db_int(&rows);
        f->shape = (uint64_t)db_int(&rows);
        f->is_packed = db_int(&rows);
        f->is_read = db_int(&rows);
        f->is_trace = db_int(&rows);
        f->read_to = db_int(&rows);
        f->mark_at = db_int(&rows);
        f->mark_len = db_int(&rows) % (MARK_BYTES + 1);
        f->mark = (uint64_t)db_int(&rows);
        f->checksum = (uint32_t)db_int(&rows);
        f->last_ms = db_int(&rows);
    }
}

void store_files_save(struct store *s, const struct store_file *f)
{
    db_run(&s->db,
           "UPDATE files SET journal = ?, first_ms = ?, head = ?, stamp = ?, shape = ?,"
           " is_packed = ?, is_read = ?, is_trace = ?, read_to = ?, mark_at = ?,"
           " mark_len = ?, mark = ?, checksum = ?, last_ms = ? WHERE n = ?",
           DB_INT(f->journal), DB_INT(f->first_ms), DB_INT(f->head), DB_INT(f->stamp),
           DB_INT(f->shape), DB_INT(f->is_packed), DB_INT(f->is_read), DB_INT(f->is_trace),
           DB_INT(f->read_to), DB_INT(f->mark_at), DB_INT(f->mark_len), DB_INT(f->mark),
           DB_INT(f->checksum), DB_INT(f->last_ms), DB_INT(f->number));
}

/* The logs, and which topics can be read, follow from the newest lines. No summary has that. */
static bool needs_new_start(const struct store *s, const struct store_file *gone)
{
    ARRAY_EACH (f, &s->loader->files) {
        if (f != gone && f->journal == gone->journal && f->file && f->first_ms >= gone->first_ms)
            return false;
    }
    return gone->is_trace;
}

static void drop_rows(struct store *s, int64_t file)
{
    static const char *const steps[] = {
        "INSERT OR IGNORE INTO stale SELECT order_n FROM packs WHERE line >= ? AND line < ?",
        "DELETE FROM packs WHERE line >= ? AND line < ?",
        "DELETE FROM records WHERE line >= ? AND line < ?",
        "DELETE FROM failures WHERE line >= ? AND line < ?",
        "DELETE FROM guests WHERE line >= ? AND line < ?",
        "DELETE FROM clues WHERE line >= ? AND line < ?",
        "DELETE FROM by_value WHERE line >= ? AND line < ?",
        "DELETE FROM headings WHERE line >= ? AND line < ?",
        "DELETE FROM points WHERE line >= ? AND line < ?",
        "DELETE FROM digests WHERE line >= ? AND line < ?",
    };
    int64_t last_order = db_number(
        &s->db, "SELECT max(+order_n) FROM packs WHERE line >= ? AND line < ?", LINES_OF(file));

    if (last_order > store_state(&s->db, "last_dropped_order")) /* for store_erase.c */
        store_set_state(&s->db, "last_dropped_order", (uint64_t)last_order);
    for (size_t i = 0; i < sizeof(steps) / sizeof(*steps); i++)
        db_run(&s->db, steps[i], LINES_OF(file));
    db_run(&s->db, "DELETE FROM files WHERE n = ?", DB_INT(file));
    db_run(&s->db, "DELETE FROM extents WHERE file = ?", DB_INT(file));
    file_summaries_drop(s, file);
    db_script(&s->db, "INSERT OR IGNORE INTO unmatched SELECT kind, line FROM guests"
                      " CROSS JOIN packs USING (line) WHERE +order_n IN stale;"
                      "DELETE FROM watched WHERE order_n IN stale");
}

void store_files_drop(struct store *s, struct store_file *f)
{
    store_save(s);
    if (needs_new_start(s, f)) {
        store_schema_clear(&s->db);
        store_doubt(s);
    } else {
        drop_rows(s, f->number);
    }
    store_set_state(&s->db, "dropped_file", (uint64_t)f->number);
    store_loader_reload(s);
}

/* ---- the files ---- */

static void read_head(struct store_file *f)
{
    struct line_file *text = line_file_open(dup(f->file->fd));
    const struct strbuf *head = &text->text.text;
    const char *end;

    line_file_read(text, HEAD_BYTES, NULL); /* reading it again will give the error */
    end = memchr(strbuf_text(head), '\n', head->len);
    f->head = stable_hash(0, strbuf_text(head), end ? (size_t)(end - head->data) : head->len);
    f->first_ms = journal_line_time(strbuf_text(head), head->len);
    f->is_packed = text->gzip != NULL;
    line_file_close(text);
}

static void add_listed(struct listing *out, int64_t journal, struct journal_file *file)
{
    const struct stat *st = &file->st;
    uint64_t shape = stable_hash_number(stable_hash_number(st->st_ino) + (uint64_t)st->st_size);
    uint64_t time = (uint64_t)st->st_mtim.tv_sec * 1000000000 + (uint64_t)st->st_mtim.tv_nsec;

    array_add(out)->now = (struct store_file){.journal = journal,
                                              .shape = shape,
                                              .stamp = stable_hash_number(shape + time),
                                              .file = file};
}

static void list_files(struct store *s, struct listing *out)
{
    journal_files_release(&s->loader->listed);
    s->loader->listed.since_ms = s->options.since_ms;
    s->status.journals = (struct err){0};
    out->count = 0;
    ARRAY_EACH (j, &s->journals) {
        struct err e = {0};

        if (journal_files_add(&s->loader->listed, j->path, &e) < 0 && !s->status.journals.kind)
            s->status.journals = e;
    }
    for (size_t i = 0; i < s->loader->listed.count; i++) {
        struct journal_file *file = &s->loader->listed.items[i];
        size_t j = 0;

        while (strcmp(s->journals.items[j].path, file->journal) != 0)
            j++;
        if (s->skips_history && !journal_file_is_current(file))
            continue;
        if (file->st.st_size > 0 && journal_file_is_since(file, s->options.since_ms))
            add_listed(out, store_catalog_journal(s, j), file);
    }
}

/* A file that was compressed since is checked while it is read. Nobody appends to a compressed
 * file, so one that has changed was edited. */
static bool continues(const struct store_file *row, const struct store_file *now)
{
    LOCAL_STRBUF bytes = {0};

    if (row->journal != now->journal || row->head != now->head || row->shape == now->shape)
        return false;
    if (now->is_packed)
        return !row->is_packed;
    if (row->mark_len <= 0)
        return true;
    disk_read_range(now->file->fd, row->mark_at - row->mark_len, row->mark_at, &bytes);
    return stable_hash(0, strbuf_text(&bytes), bytes.len) == row->mark &&
           now->file->st.st_size >= row->read_to;
}

/* Only the bytes show whether a new time comes from an edit. On a full disk the time changes again
 * and again, so there are pauses in which the file keeps the stamp of its row. */
static bool is_touched(struct store *s, const struct store_file *row, struct store_file *now,
                       bool compares)
{
    int64_t began_ms = clock_mono_ms(s->options.clock);
    int64_t len = row->is_packed ? now->file->st.st_size : row->read_to;
    bool is_same;

    if (row->journal != now->journal || row->head != now->head || row->shape != now->shape)
        return false;
    if (!compares) {
        now->stamp = row->stamp;
        return true;
    }
    is_same = line_file_checksum(now->file->fd, len) == row->checksum;
    s->loader->compare_ms = MAX(s->loader->compare_ms, began_ms) +
                            (clock_mono_ms(s->options.clock) - began_ms) * COMPARE_SHARE;
    return is_same;
}

static void pair(struct store_file *row, struct listed *l)
{
    row->file = l->now.file;
    l->has_row = true;
}

/* The stamp shows that a file is as it was, so this reads nothing. */
static void find_row_of_unchanged(struct store *s, struct listed *l)
{
    ARRAY_EACH (row, &s->loader->files) {
        if (!row->file && row->journal == l->now.journal && row->stamp == l->now.stamp) {
            pair(row, l);
            return;
        }
    }
}

static void find_row_of_changed(struct store *s, struct listed *l, bool compares)
{
    ARRAY_EACH (row, &s->loader->files) {
        if (row->file)
            continue;
        if (is_touched(s, row, &l->now, compares) || continues(row, &l->now)) {
            pair(row, l);
            return;
        }
    }
}

/* Gives each row its file. The surest evidence goes first, since a row takes only one file: while
 * gzip works, the plain file and its unfinished copy both begin with the row's first line. */
static void find_rows(struct store *s, struct listing *listing)
{
    ARRAY_EACH (l, listing)
        find_row_of_unchanged(s, l);
    ARRAY_EACH (l, listing) {
        if (!l->has_row)
            read_head(&l->now);
    }
    ARRAY_EACH (l, listing) {
        if (!l->has_row && !l->now.is_packed)
            find_row_of_changed(s, l, listing->compares);
    }
    ARRAY_EACH (l, listing) {
        if (!l->has_row && l->now.is_packed)
            find_row_of_changed(s, l, listing->compares);
    }
}

/* Another monitor with the same pattern may have found a journal that this one has not seen yet. */
static bool is_gone(struct store *s, const struct store_file *row)
{
    struct db_rows rows =
        db_select(&s->db, "SELECT path FROM journals WHERE n = ?", DB_INT(row->journal));
    const char *path = db_next(&rows) ? db_text(&rows) : NULL;

    ARRAY_EACH (j, &s->journals) {
        if (path && strcmp(j->absolute, path) == 0)
            return true;
    }
    return !path || (access(path, F_OK) < 0 && !side_file_exists(path, SIDE_STATE));
}

/* Of several, the oldest goes first. */
static struct store_file *find_gone(struct store *s)
{
    struct store_file *oldest = NULL;

    ARRAY_EACH (row, &s->loader->files) {
        if (!row->file && is_gone(s, row) && (!oldest || row->first_ms < oldest->first_ms))
            oldest = row;
    }
    return oldest;
}

/* A file that a rotation has just begun only continues the history. Any other new file has lines
 * that the answers should have had. */
static void add_row(struct store *s, struct store_file *f)
{
    db_run(&s->db, "INSERT INTO files DEFAULT VALUES", );
    f->number = db_inserted(&s->db);
    *array_add(&s->loader->files) = *f;
    store_files_save(s, f);
    store_set_state(&s->db, "summed_up", 0);
    if (f->first_ms < clock_wall_ms(s->options.clock) - JUST_BEGUN_MS)
        store_doubt(s);
}

static void take_file(struct store *s, struct listed *l)
{
    struct store_file *row = s->loader->files.items;

    if (!l->has_row) {
        add_row(s, &l->now);
        return;
    }
    while (row->file != l->now.file)
        row++;
    if (row->stamp == l->now.stamp)
        return;
    if (row->shape != l->now.shape || !row->is_packed) {
        db_run(&s->db, "DELETE FROM points WHERE line >= ? AND line < ?", LINES_OF(row->number));
        row->is_read = false;
    }
    row->stamp = l->now.stamp;
    row->shape = l->now.shape;
    row->is_packed = l->now.is_packed;
    store_files_save(s, row);
}

static int oldest_first(const void *left, const void *right)
{
    const struct store_file *a = left;
    const struct store_file *b = right;

    if (a->first_ms != b->first_ms || !a->file || !b->file)
        return COMPARE(a->first_ms, b->first_ms);
    return a->file->st.st_mtime != b->file->st.st_mtime
               ? COMPARE(a->file->st.st_mtime, b->file->st.st_mtime)
               : strverscmp(b->file->path, a->file->path);
}

static uint64_t hash_of_names(const struct journal_files *files)
{
    uint64_t sum = 1;

    for (const struct journal_file *f = files->items; f && f < files->items + files->count; f++)
        sum += stable_hash(f->st.st_ino, f->path, strlen(f->path));
    return sum;
}

/* True if a new file has lines from the time of this row: it may be the same file after an edit. */
static bool is_replaced(const struct listing *listing, const struct store_file *gone)
{
    ARRAY_EACH (l, listing) {
        if (!l->has_row && l->now.journal == gone->journal && l->now.first_ms <= gone->last_ms)
            return true;
    }
    return false;
}

static bool must_wait(struct store *s, const struct listing *listing)
{
    bool has_losses = false;

    ARRAY_EACH (row, &s->loader->files) {
        if (row->file || !is_gone(s, row))
            continue;
        if (is_replaced(listing, row) || needs_new_start(s, row))
            return false;
        has_losses = has_losses || store_losses_has_any(s, row);
    }
    return has_losses;
}

/* True if the file leaves a hole, and does not just shorten the history. */
static bool leaves_hole(const struct store *s, const struct store_file *gone)
{
    ARRAY_EACH (f, &s->loader->files) {
        if (f->file && f->journal == gone->journal && f->first_ms < gone->first_ms)
            return true;
    }
    return s->loader->listed.holes.texts.count > 0;
}

/* Drops a file, or returns false if that must wait. The losses of all files that are gone are
 * counted first, since dropping one may empty the store. */
static bool leave(struct store *s, struct listing *listing, struct store_file *gone)
{
    if (!listing->has_counted) {
        store_save(s);
        s->loader->has_leaving = listing->may_wait && must_wait(s, listing);
        if (s->loader->has_leaving)
            return false;
        ARRAY_EACH (row, &s->loader->files) {
            if (!row->file && is_gone(s, row))
                store_losses_note(s, row);
        }
        listing->has_counted = true;
    }
    if (leaves_hole(s, gone)) /* no rule may judge before the hole is known */
        store_doubt(s);
    store_files_drop(s, gone);
    return true;
}

/* A listing in the middle of a rotation may miss a file. So a file is gone only if two listings in
 * a row agree. */
static void drop_gone(struct store *s, struct listing *listing)
{
    uint64_t before = 0;

    listing->compares = clock_mono_ms(s->options.clock) >= s->loader->compare_ms;
    s->loader->has_leaving = false;
    store_files_release(s);
    while (!s->db.error) {
        struct store_file *gone;

        list_files(s, listing);
        load_rows(s);
        find_rows(s, listing);
        gone = find_gone(s);
        if (!gone)
            break;
        if (hash_of_names(&s->loader->listed) == before && !leave(s, listing, gone))
            break;
        before = hash_of_names(&s->loader->listed);
    }
}

void store_files_drop_gone(struct store *s)
{
    struct listing listing = {0};

    drop_gone(s, &listing);
    free(listing.items);
}

/* The history begins elsewhere only if a file has come or gone, or has got its first line. */
static void find_cut(struct store *s, const struct listing *listing)
{
    uint64_t names = hash_of_names(&s->loader->listed) + listing->count;

    if (names == s->loader->cut_names)
        return;
    s->loader->cut_names = names;
    s->status.cut_ms = 0;
    ARRAY_EACH (j, &s->journals) {
        int64_t cut_ms = journal_files_cut_ms(j->path);

        s->status.cut_ms = MAX(s->status.cut_ms, cut_ms);
    }
}

/* The program may wait for days after any update, so a file stays open only until it is read. */
static void put_aside_all_but_unread(struct store *s)
{
    ARRAY_EACH (file, &s->loader->listed) {
        bool is_unread = false;

        ARRAY_EACH (row, &s->loader->files)
            is_unread |= row->file == file && !row->is_read;
        if (!is_unread)
            journal_file_put_aside(file);
    }
}

void store_files_list(struct store *s)
{
    struct listing listing = {.may_wait = !s->loader->is_caught_up};

    drop_gone(s, &listing);
    s->loader->is_caught_up = false;
    ARRAY_EACH (l, &listing)
        take_file(s, l);
    array_sort(&s->loader->files, oldest_first);
    store_digests_drop_rotated(s);
    find_cut(s, &listing);
    put_aside_all_but_unread(s);
    free(listing.items);
}

int64_t store_files_unread(const struct store *s)
{
    int64_t bytes = 0;

    ARRAY_EACH (f, &s->loader->files) {
        /* A file that was compressed after it was read has nothing new. */
        if (!f->file || f->is_read || (f->is_packed && s->loader->as_of_ms))
            continue;
        bytes += f->file->st.st_size;
        if (s->loader->text && s->loader->text_file == f->number)
            bytes -= line_file_position(s->loader->text);
        else if (!f->is_packed)
            bytes -= f->read_to;
    }
    return bytes;
}

void store_add_paths(const struct store *s, struct strbuf *out)
{
    for (size_t i = 0; i < s->loader->listed.count; i++)
        strbuf_addf(out, "%s%s", i ? ", " : "", s->loader->listed.items[i].path);
}
