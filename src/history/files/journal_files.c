#include "history/files/journal_files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "journal/folder/journal_folder.h"
#include "record/lines/journal_line.h"

#define SLICE_MS   20
#define HEAD_BYTES ((size_t)4 << 10) /* of a file, to know its place and whether it is a copy */
#define BLOCK      ((int64_t)1 << 20)

static const char gzip_end[] = ".gz";

static int add(struct journal_files *f, const char *journal, const char *path, struct err *e)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    const char *dot = strrchr(path, '.');
    bool is_gzip = dot && strcmp(dot, gzip_end) == 0;
    struct stat st;

    if (fd < 0 || fstat(fd, &st) < 0) {
        err_set(e, ERR_RUNTIME, "%s: %s", path, strerror(errno));
        if (fd >= 0)
            close(fd);
        return -1;
    }
    for (size_t i = 0; i < f->count; i++) {
        if (disk_is_same_file(&f->items[i].st, &st))
            return close(fd), 0;
    }
    f->items = mem_realloc_array(f->items, f->count + 1, sizeof(*f->items));
    f->items[f->count++] = (struct journal_file){.path = mem_strdup(path),
                                                 .journal = mem_strdup(journal),
                                                 .fd = fd,
                                                 .st = st,
                                                 .is_gzip = is_gzip};
    return 0;
}

void journal_files_begin_with(struct journal_files *f, const char *path, int fd, int64_t end)
{
    f->items = mem_realloc_array(f->items, f->count + 1, sizeof(*f->items));
    memmove(f->items + 1, f->items, f->count++ * sizeof(*f->items));
    f->items[0] = (struct journal_file){
        .path = mem_strdup(path), .journal = mem_strdup(path), .fd = fd, .end = end};
}

/* Returns a time after the last line of a file, or 0 if there is no such file: it may have lost its
 * name since the listing. */
static int64_t end_of(const char *path)
{
    struct stat st;

    if (lstat(path, &st) == 0)
        return (st.st_mtime + 1) * INT64_C(1000);
    return errno == ENOENT ? 0 : INT64_MAX;
}

/* A file that is there, but cannot be read. */
struct unread {
    const char *path, *text;
    int64_t end_ms;
};

/* What journal_files_add_rotated has come to. */
struct adding {
    struct journal_files *files;
    const char *journal;
    ARRAY(struct unread) unread;
    struct arena arena;
};

/* Returns false if the file is not there. */
static bool note_unread(struct adding *a, const char *path, const char *text)
{
    int64_t end_ms = end_of(path);

    if (end_ms > 0)
        *array_add(&a->unread) =
            (struct unread){arena_strdup(&a->arena, path), arena_strdup(&a->arena, text), end_ms};
    return end_ms > 0;
}

/* While a file is being compressed, the plain one is still there. */
static void note_packed(struct adding *a, const struct old_file *file)
{
    LOCAL_STRBUF text = {0};

    strbuf_addf(&text, "%s: is compressed and left out; unpack it first", file->path);
    if (end_of(file->path) > a->files->since_ms && access(file->plain, F_OK) < 0)
        note_unread(a, file->path, text.data);
}

/* Adds a file that rotation has renamed and perhaps compressed. While gzip is at work, the file
 * exists twice, and only the uncompressed one is whole. It may be deleted at any moment. */
static int add_rotated(struct adding *a, const char *plain, struct err *e)
{
    LOCAL_STRBUF packed = {0};

    if (add(a->files, a->journal, plain, e) == 0)
        return 0;
    if (note_unread(a, plain, e->text))
        return -1;
    strbuf_addf(&packed, "%s%s", plain, gzip_end);
    if (add(a->files, a->journal, packed.data, e) == 0)
        return 0;
    return note_unread(a, packed.data, e->text) ? -1 : 0;
}

bool journal_files_begin_after(const struct journal_files *f, const char *journal, const char *path)
{
    for (size_t i = 0; i < f->count; i++) {
        const struct journal_file *other = &f->items[i];

        if (strcmp(other->journal, journal) != 0 || journal_file_is_current(other))
            continue;
        if (strcmp(other->path, path) != 0 && !file_name_is_older(journal, path, other->path))
            return false;
    }
    return strcmp(path, journal) != 0;
}

int journal_files_add_rotated(struct journal_files *f, const char *journal, struct err *e)
{
    struct adding a = {.files = f, .journal = journal};
    struct err own = {0};
    LOCAL_OLD_FILES old = {0};
    int rc = 0;

    if (old_files_find(&old, journal, OLD_UNSORTED) < 0) {
        err_set(&own, ERR_RUNTIME, "folder of %s: %s", journal, strerror(errno));
        holes_add(&f->holes, INT64_MAX, "%s", own.text);
        rc = err_set(e, own.kind, "%s", own.text);
    }
    ARRAY_EACH (file, &old) {
        if (old_file_is_cut_off(&old, journal, file))
            continue;
        if (*file->packing && strcmp(file->packing, gzip_end) != 0)
            note_packed(&a, file);
        else if (add_rotated(&a, file->plain, &own) < 0)
            rc = err_set(e, own.kind, "%s", own.text);
    }
    ARRAY_EACH (u, &a.unread) {
        bool is_oldest = journal_files_begin_after(f, journal, u->path);

        holes_add(&f->holes, is_oldest ? HOLE_HIDES_NOTHING : u->end_ms, "%s", u->text);
    }
    free(a.unread.items);
    arena_release(&a.arena);
    return rc;
}

/* Right after a rotation, the journal is missing. */
int journal_files_add(struct journal_files *f, const char *journal, struct err *e)
{
    bool is_missing = access(journal, F_OK) < 0 && side_file_exists(journal, SIDE_STATE);
    struct err own = {0};

    if (!is_missing && add(f, journal, journal, &own) < 0) {
        bool is_there = access(journal, F_OK) == 0 || errno != ENOENT;

        if (is_there && end_of(journal) > 0) /* else its tracker is yet to start */
            holes_add(&f->holes, end_of(journal), "%s", own.text);
        return err_set(e, own.kind, "%s", own.text);
    }
    return journal_files_add_rotated(f, journal, e);
}

static void close_file(struct journal_file *file)
{
    if (file->fd >= 0)
        close(file->fd);
    strbuf_release(&file->head);
    free(file->journal);
    free(file->path);
}

void journal_files_release(struct journal_files *f)
{
    line_file_close(f->text);
    for (size_t i = 0; i < f->count; i++)
        close_file(&f->items[i]);
    free(f->items);
    holes_release(&f->holes);
    *f = (struct journal_files){0};
}

/* ---- files that are needed again later ---- */

#define FIRST_BYTES 256 /* they have the time and the offset of the first line */

static uint64_t hash_first_bytes(int fd, int64_t size)
{
    char bytes[FIRST_BYTES];
    ssize_t len = pread(fd, bytes, (size_t)MIN(size, FIRST_BYTES), 0);

    return stable_hash(0, bytes, (size_t)MAX(len, 0));
}

void journal_file_put_aside(struct journal_file *file)
{
    if (file->fd < 0)
        return;
    file->first_bytes = hash_first_bytes(file->fd, file->st.st_size);
    close(file->fd);
    file->fd = -1;
}

/* A new file may get the inode of a deleted one. */
static int open_if_same(const struct journal_file *file, const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    struct stat st;

    if (fd >= 0 && fstat(fd, &st) == 0 && disk_is_same_file(&st, &file->st) &&
        hash_first_bytes(fd, file->st.st_size) == file->first_bytes)
        return fd;
    disk_close(&fd);
    return -1;
}

static int open_if_packed_copy(const struct journal_file *file, const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    struct line_file *copy = line_file_open(fd);
    const struct strbuf *text = &copy->text.text;
    bool is_copy = copy->gzip &&
                   line_file_read(copy, (size_t)MIN(file->st.st_size, FIRST_BYTES), NULL) > 0 &&
                   stable_hash(0, text->data, text->len) == file->first_bytes;

    fd = is_copy ? dup(fd) : -1;
    line_file_close(copy);
    return fd;
}

int journal_file_open_again(const struct journal_file *file, bool *is_packed_now)
{
    int fd = file->fd >= 0 ? dup(file->fd) : open_if_same(file, file->path);
    LOCAL_OLD_FILES old = {0};

    if (fd < 0)
        old_files_find(&old, file->journal, OLD_UNSORTED);
    for (size_t i = 0; fd < 0 && i < old.count; i++)
        fd = open_if_same(file, old.items[i].path);
    *is_packed_now = false;
    for (size_t i = 0; fd < 0 && i < old.count; i++) {
        fd = open_if_packed_copy(file, old.items[i].path);
        *is_packed_now = fd >= 0;
    }
    return fd;
}

/* ---- the order in which they are read ---- */

/* By the time of their lines. Of several copies, the journal comes first, then the longest. */
static int compare(const void *left, const void *right)
{
    const struct journal_file *a = left;
    const struct journal_file *b = right;

    if (a->first_ms != b->first_ms)
        return a->first_ms < b->first_ms ? -1 : 1;
    if (a->is_journal || b->is_journal)
        return a->is_journal ? -1 : 1;
    return (a->st.st_size < b->st.st_size) - (a->st.st_size > b->st.st_size);
}

/* A file without a first line is no copy of another. */
static bool is_copy(const struct journal_file *a, const struct journal_file *b)
{
    size_t len = a->head.len < b->head.len ? a->head.len : b->head.len;

    return a->first_ms >= 0 && a->first_ms == b->first_ms &&
           memcmp(a->head.data, b->head.data, len) == 0;
}

bool journal_file_is_current(const struct journal_file *file)
{
    return strcmp(file->path, file->journal) == 0;
}

bool journal_file_is_since(const struct journal_file *file, int64_t since_ms)
{
    return file->st.st_mtim.tv_sec * INT64_C(1000) + 999 >= since_ms;
}

void journal_files_sort(struct journal_files *f, const char *journal, int64_t since_ms)
{
    size_t kept = f->count;

    for (size_t i = 0; i < f->count; i++) {
        struct journal_file *file = &f->items[i];
        struct line_file *text = line_file_open(dup(file->fd));

        line_file_read(text, HEAD_BYTES, NULL); /* reading it again will give the error */
        strbuf_add(&file->head, strbuf_text(&text->text.text), text->text.text.len);
        file->first_ms = journal_line_time(strbuf_text(&file->head), file->head.len);
        file->is_journal = strcmp(file->path, journal) == 0;
        line_file_close(text);
    }
    if (f->count)
        qsort(f->items, f->count, sizeof(*f->items), compare);
    for (size_t i = f->count; i-- > 0;) {
        struct journal_file *file = &f->items[i];

        if (!file->is_journal && journal_file_is_since(file, since_ms) &&
            (i == 0 || !is_copy(file - 1, file)))
            continue;
        close_file(file);
        memmove(file, file + 1, (--kept - i) * sizeof(*file));
    }
    f->count = kept;
    for (size_t i = 0; i < f->count; i++)
        strbuf_release(&f->items[i].head);
}

int64_t journal_files_beginning(const char *journal)
{
    struct journal_files f = {0};
    int64_t begin_ms = 0;

    journal_files_add(&f, journal, &(struct err){0}); /* what cannot be read is no history */
    journal_files_sort(&f, "", 0);
    for (size_t i = 0; i < f.count && !begin_ms; i++)
        begin_ms = MAX(f.items[i].first_ms, 0);
    if (!begin_ms && f.count > 0) /* an idle tracker may have no line left */
        begin_ms = end_of(journal);
    journal_files_release(&f);
    return begin_ms;
}

int64_t journal_files_cut_ms(const char *journal)
{
    LOCAL_OLD_FILES old = {0};

    old_files_find(&old, journal, OLD_UNSORTED); /* journal_files_add reports a failure */
    return old_files_are_cut(&old) ? journal_files_beginning(journal) : 0;
}

void journal_files_keep(struct journal_files *f, size_t first, size_t end)
{
    for (size_t i = 0; i < f->count; i++) {
        if (i < first || i >= end)
            close_file(&f->items[i]);
        else
            f->items[i - first] = f->items[i];
    }
    f->count = end - first;
}

/* ---- reading ---- */

int64_t journal_files_position(const struct journal_files *f, int64_t *size)
{
    int64_t position = f->text ? line_file_position(f->text) : 0;
    int64_t sum = 0;

    for (size_t i = 0; i < f->count; i++) {
        position += i == f->at ? sum : 0;
        sum += f->items[i].end ? f->items[i].end : f->items[i].st.st_size;
    }
    if (size)
        *size = sum;
    return f->at == f->count ? sum : position;
}

static void pass_lines(struct journal_files *f, const struct line_sink *sink)
{
    struct file_line line = {0};

    while (line_reader_next(&f->text->text, &line.text, &line.len)) {
        line.offset = f->offset;
        f->offset += (int64_t)line.len + 1;
        if (file_line_skip_hole(&line))
            sink->line(sink->self, &line);
    }
}

/* An editor may save a file without its last newline. A line that a tracker is still writing cannot
 * be parsed, and is left out. */
static void pass_last_line(const struct journal_files *f, const struct line_sink *sink)
{
    const struct line_reader *r = &f->text->text;
    struct file_line line = {.offset = f->offset, .len = r->text.len - r->taken};
    struct journal_line parsed;

    if (line.len == 0)
        return;
    line.text = r->text.data + r->taken;
    if (journal_line_parse(&parsed, line.text, line.len) == 0)
        sink->line(sink->self, &line);
}

/* Returns 1, 0 if the file has ended, or -1 with `e`. */
static int read_block(struct journal_files *f, const struct line_sink *sink, struct err *e)
{
    const struct journal_file *file = &f->items[f->at];
    int64_t max = BLOCK;
    int rc;

    if (file->end)
        max = MIN(max, file->end - line_file_position(f->text));
    rc = max > 0 ? line_file_read(f->text, (size_t)max, e) : 0;
    pass_lines(f, sink);
    if (rc == 0 && !file->end)
        pass_last_line(f, sink);
    return rc;
}

bool journal_files_read(struct journal_files *f, const struct line_sink *sink)
{
    struct journal_file *file = &f->items[f->at];
    struct err e = {0};
    int rc;

    if (f->at == f->count)
        return false;
    if (!f->text) {
        f->text = line_file_open(file->fd);
        f->offset = 0;
        if (file->begin &&
            line_file_seek(f->text, &(struct line_point){.offset = file->begin}) == 0)
            f->offset = file->begin;
        file->fd = -1;
    }
    rc = read_block(f, sink, &e);
    if (rc > 0)
        return true;
    if (rc < 0)
        holes_add(&f->holes, end_of(file->path), "%s: %s", file->path, e.text);
    line_file_close(f->text);
    f->text = NULL;
    return ++f->at < f->count;
}

bool journal_files_poll(struct journal_files *f, const struct clock *clock,
                        const struct line_sink *sink)
{
    int64_t until = clock_mono_ms(clock) + SLICE_MS;

    while (journal_files_read(f, sink))
        if (clock_mono_ms(clock) > until)
            return true;
    return false;
}
