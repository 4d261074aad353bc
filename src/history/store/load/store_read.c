/* Reads the lines of the files: all new ones for the store, and single ones again for a story. A
 * compressed file can only be entered at its points, so these are noted on the way. */

#include "history/store/load/store_loader.h"

#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/stable_hash.h"
#include "history/files/file_end.h"

#define BLOCK_BYTES ((size_t)384 << 10) /* a search unpacks that in about a millisecond */
#define LINE_BYTES  ((size_t)16 << 10)

/* Takes over `fd`, and goes to the line at `offset` or before it. Sets `*at` to where that is. */
static struct line_file *open_at(struct store *s, const struct store_file *f, int fd,
                                 int64_t offset, int64_t *at)
{
    struct line_file *text = line_file_open(fd);
    struct line_point point = {.offset = offset};
    struct db_rows rows =
        db_select(&s->db,
                  "SELECT line, bit, begun, window FROM points WHERE line BETWEEN ? AND ?"
                  " ORDER BY line DESC LIMIT 1",
                  DB_INT(LINE_NUMBER(f->number, 0)), DB_INT(LINE_NUMBER(f->number, offset)));

    if (text->gzip && db_next(&rows)) {
        size_t len;
        const char *window;

        point.offset = LINE_OFFSET(db_int(&rows));
        point.bit = db_int(&rows);
        point.begun = db_int(&rows);
        window = db_blob(&rows, &len);
        strbuf_add(&point.window, len ? window : "", len);
    }
    *at = line_file_seek(text, &point) == 0 ? point.offset : 0;
    strbuf_release(&point.window);
    return text;
}

/* ---- new lines ---- */

/* What the lines of one block add to their file. */
struct block {
    int64_t first_ms, bad_lines;
    bool had_others;
    bool has_digest;
    struct digest digest;
};

static void set_mark(struct store_file *f, const char *text, size_t len, int64_t offset)
{
    f->mark_len = (int64_t)MIN(len, MARK_BYTES);
    f->mark_at = offset + (int64_t)len;
    f->mark = stable_hash(0, text + len - f->mark_len, (size_t)f->mark_len);
}

/* Moves `read_to` on to this offset, which lies at `end` in the text that was read. */
static void advance(struct store_file *f, int64_t offset, const char *end)
{
    if (offset <= f->read_to)
        return;
    if (!f->is_packed)
        f->checksum = line_file_checksum_add(f->checksum, end - (offset - f->read_to),
                                             (size_t)(offset - f->read_to));
    f->read_to = offset;
}

/* Takes a line that the store has already, on the way to the new ones in a compressed file. Returns
 * false if the file does not end that part with the line that was read last. */
static bool is_as_before(const struct store_file *f, const char *text, size_t len, int64_t offset)
{
    struct store_file now = *f;

    if (offset + (int64_t)len < f->mark_at || offset >= f->mark_at)
        return true;
    set_mark(&now, text, len, offset);
    return now.mark_at == f->mark_at && now.mark == f->mark;
}

static void store_line(struct store *s, struct store_file *f, const struct fact_line *line,
                       int64_t offset, struct block *block)
{
    const struct journal_line *parsed = &line->parsed;

    f->is_trace |= parsed->trace != TRACE_NONE;
    f->last_ms = MAX(f->last_ms, parsed->timestamp_ms);
    if (parsed->kind != JOURNAL_STATE)
        store_holes_add_line(s, f, parsed);
    /* A line about a group holds until the next one, however old it is. */
    if (parsed->kind != JOURNAL_STATE && parsed->timestamp_ms < s->options.since_ms)
        return;
    block->first_ms = MIN(block->first_ms, MAX(parsed->timestamp_ms, s->options.since_ms));
    block->had_others |= parsed->elsewhere > 0;
    if (parsed->kind == JOURNAL_STATE)
        file_summary_add_state(s, f, offset, line);
    if (fact_is_in_line(parsed))
        store_facts_add(s, f, offset, parsed);
    arena_reset(&s->loader->story.arena);
}

void store_set_listener(struct store *s, struct store_listener listener)
{
    s->loader->listener = listener;
}

/* Parses the line at `text_offset` once, for the store and its listener. `is_whole`: a newline
 * follows it. Returns false if it cannot be parsed. */
static bool take_line(struct store *s, struct store_file *f, const char *text, size_t len,
                      bool is_whole, struct block *block)
{
    struct file_line raw = {.text = text, .len = len, .offset = s->loader->text_offset};
    const struct journal_line *parsed;
    struct fact_line line;

    if (!file_line_skip_hole(&raw))
        return true;
    line.text = raw.text;
    line.len = raw.len;
    parsed = journal_line_parse(&line.parsed, raw.text, raw.len) == 0 ? &line.parsed : NULL;
    if (parsed)
        store_line(s, f, &line, raw.offset, block);
    if (block->has_digest && (parsed || is_whole))
        digest_add(&block->digest, raw.offset, raw.len, parsed);
    if (s->loader->listener.line && is_whole && !f->is_packed)
        s->loader->listener.line(s->loader->listener.self, &f->file->st, &raw, parsed);
    return parsed != NULL;
}

/* Takes the whole lines of the block. Returns false if the file is not the one that its row
 * says. */
static bool take_lines(struct store *s, struct store_file *f, struct block *block)
{
    const char *text;
    const char *last = NULL;
    size_t len;
    size_t last_len = 0;
    int64_t last_offset = 0;

    for (; line_reader_next(&s->loader->text->text, &text, &len);
         s->loader->text_offset += (int64_t)len + 1) {
        if (s->loader->text_offset < f->read_to) {
            if (!is_as_before(f, text, len, s->loader->text_offset))
                return false;
            continue;
        }
        block->bad_lines += !take_line(s, f, text, len, true, block);
        if (len > 0) {
            last = text;
            last_len = len;
            last_offset = s->loader->text_offset;
        }
    }
    if (last)
        set_mark(f, last, last_len, last_offset);
    advance(f, s->loader->text_offset,
            strbuf_text(&s->loader->text->text.text) + s->loader->text->text.taken);
    return true;
}

/* An editor may save a file without its last newline. A line that a tracker is still writing cannot
 * be parsed, and is read again later. */
static void take_rest(struct store *s, struct store_file *f, struct block *block)
{
    const struct line_reader *r = &s->loader->text->text;
    size_t len = r->text.len - r->taken;

    if (len == 0 || s->loader->text_offset < f->read_to ||
        !take_line(s, f, r->text.data + r->taken, len, false, block))
        return;
    set_mark(f, r->text.data + r->taken, len, s->loader->text_offset);
    advance(f, f->mark_at, r->text.data + r->text.len);
}

/* Returns false if reading could not begin here. */
static bool note_point(struct store *s, const struct store_file *f)
{
    struct line_point point;
    bool is_point = line_file_point(s->loader->text, &point);

    if (is_point)
        db_run(&s->db, "REPLACE INTO points VALUES (?, ?, ?, ?)",
               DB_INT(LINE_NUMBER(f->number, point.offset)), DB_INT(point.bit), DB_INT(point.begun),
               DB_BLOB(point.window.data, point.window.len));
    strbuf_release(&point.window);
    return is_point;
}

/* Returns false if the file is not the one that its row says. */
static bool take_block(struct store *s, struct store_file *f, struct block *block)
{
    struct err e = {0};
    int64_t left;
    int rc;

    if (!s->loader->text) {
        s->loader->text = open_at(s, f, dup(f->file->fd), f->read_to, &s->loader->text_offset);
        s->loader->text_file = f->number;
    }
    left = f->file->st.st_size - line_file_position(s->loader->text);
    if (f->is_packed)
        rc = line_file_read_to_point(s->loader->text, BLOCK_BYTES, &e);
    else
        rc = left > 0 ? line_file_read(s->loader->text, (size_t)MIN(left, (int64_t)BLOCK_BYTES), &e)
                      : 0;
    if (!take_lines(s, f, block) || (rc <= 0 && s->loader->text->end < f->read_to))
        return false;
    s->loader->is_at_point = rc > 0 && f->is_packed && note_point(s, f);
    if (rc == 0)
        take_rest(s, f, block);
    f->is_read = rc <= 0;
    if (f->is_read && f->is_packed)
        f->checksum = (uint32_t)line_file_checksum(f->file->fd, f->file->st.st_size);
    store_files_save(s, f);
    db_run(
        &s->db,
        "UPDATE files SET oldest_ms = min(?1, ifnull(oldest_ms, ?1)), bad_lines = bad_lines + ?2,"
        " had_others = had_others OR ?3, problem = ?4 WHERE n = ?5",
        DB_INT(block->first_ms), DB_INT(block->bad_lines), DB_INT(block->had_others),
        DB_TEXT(rc < 0 ? e.text : NULL), DB_INT(f->number));
    return true;
}

/* Goes to where health begins in a large journal. A trace's first line has the rules of its topics,
 * so that line is taken. */
static void skip_history(struct store *s, struct store_file *f)
{
    const struct fact_line *first =
        store_read_line(s, LINE_NUMBER(f->number, 0), &s->loader->story.arena);

    f->read_to = file_end_find_recent(f->file->fd, s->loader->listed_ms);
    if (f->read_to > 0 && first && first->parsed.trace == TRACE_TOPICS)
        file_summary_add_state(s, f, 0, first);
}

/* Reads one block, and returns what take_block does. */
static bool read_block(struct store *s, struct store_file *f)
{
    struct block block = {.first_ms = INT64_MAX};
    int64_t from = f->read_to;
    bool is_same_file;

    file_summary_open(s, f);
    if (s->skips_history && from == 0 && !s->loader->text && !f->is_packed)
        skip_history(s, f);
    block.has_digest = store_digests_want(s, f);
    is_same_file = take_block(s, f, &block);
    if (block.has_digest)
        store_digests_add(s, f, from, &block.digest);
    digest_release(&block.digest);
    return is_same_file;
}

bool store_read(struct store *s)
{
    ARRAY_EACH (f, &s->loader->files) {
        while (f->file && !f->is_read) {
            int64_t from = f->read_to;

            if (s->db.error)
                return false;
            if (!read_block(s, f)) {
                store_files_drop(s, f);
                store_doubt(s);
                store_files_release(s);
                return false;
            }
            if (f->is_read) {
                line_file_close(s->loader->text);
                s->loader->text = NULL;
                journal_file_put_aside(f->file);
            }
            /* Without saved progress, monitors that take turns would each begin again. */
            if ((f->is_read || f->read_to > from || s->loader->is_at_point) && !store_has_time(s))
                return false;
        }
    }
    store_facts_save(s);
    return true;
}

/* ---- one line again ---- */

static bool find_in_buffer(struct store *s, int64_t offset, const char **text, size_t *len)
{
    while (line_reader_next(&s->loader->reader->text, text, len)) {
        s->loader->reader_offset += (int64_t)*len + 1;
        if (s->loader->reader_offset > offset)
            return true;
    }
    return false;
}

static bool find_in_file(struct store *s, int64_t offset, const char **text, size_t *len)
{
    const struct line_reader *r = &s->loader->reader->text;

    do {
        if (find_in_buffer(s, offset, text, len))
            return true;
    } while (line_file_read(s->loader->reader, LINE_BYTES, NULL) > 0);
    *len = r->text.len - r->taken;
    *text = strbuf_text(&r->text) + r->taken;
    s->loader->reader_offset = INT64_MAX;
    return *len > 0;
}

/* If the file has gone since the last round, the question must be asked again after the next. */
static bool find_line(struct store *s, const struct store_file *f, int64_t offset,
                      const char **text, size_t *len)
{
    struct store_loader *l = s->loader;
    bool is_near = l->reader && l->reader_file == f->number && offset >= l->reader_offset &&
                   offset - l->reader_offset <= (int64_t)BLOCK_BYTES;
    bool is_found, is_packed_now;
    int fd;

    if (is_near && find_in_buffer(s, offset, text, len))
        return true;
    fd = journal_file_open_again(f->file, &is_packed_now);
    if (fd < 0) {
        s->was_overtaken = true;
        return false;
    }
    if (is_near && (l->reader->gzip || !is_packed_now)) {
        line_file_set_fd(l->reader, fd);
    } else {
        line_file_close(l->reader);
        l->reader = open_at(s, f, fd, offset, &l->reader_offset);
        l->reader_file = f->number;
    }
    is_found = find_in_file(s, offset, text, len);
    line_file_set_fd(l->reader, -1);
    return is_found;
}

const struct fact_line *store_read_line(struct store *s, int64_t line, struct arena *arena)
{
    const struct store_file *f = NULL;
    int64_t offset = LINE_OFFSET(line);
    struct fact_line *found;
    const char *text;
    size_t len;

    ARRAY_EACH (each, &s->loader->files)
        f = each->number == LINE_FILE(line) && each->file ? each : f;
    if (!f || !find_line(s, f, offset, &text, &len))
        return NULL;
    for (; len > 0 && *text == '\0'; len--)
        text++;
    found = arena_alloc(arena, sizeof(*found));
    found->text = arena_strndup(arena, text, len);
    found->len = len;
    return journal_line_parse(&found->parsed, found->text, len) == 0 ? found : NULL;
}
