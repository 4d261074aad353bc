#include "journal/action_feed.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/param.h>

#include "base/disk.h"
#include "base/line_reader.h"
#include "journal/action_file.h"
#include "record/log/log_event.h"

#define LOOK_MS     100
#define EDIT_MS     500 /* in which an editor has saved the file */
#define BLOCK_BYTES ((size_t)1 << 20)
#define TAIL_BYTES  4096

/* One reading of the file, or of its new part. */
struct reading {
    struct directives *directives;
    int64_t old_to_ms; /* see directives_add */
    size_t damaged;    /* lines */
};

void action_feed_release(struct action_feed *f)
{
    strbuf_release(&f->tail);
}

/* ---- lines ---- */

/* Returns how many of the lines are damaged. */
static size_t add_lines(const struct reading *r, const char *text, size_t len)
{
    struct actions all = {0};
    size_t damaged = actions_add(&all, FILE_OF_ACTIONS, text, len);

    ARRAY_EACH (a, &all.lines)
        directives_add(r->directives, *a, r->old_to_ms);
    actions_release(&all);
    return damaged;
}

/* Returns the length of the block's whole lines. */
static size_t add_block(struct reading *r, struct line_reader *block)
{
    LOCAL_STRBUF ours = {0};
    const char *line;
    size_t len, taken;

    while (line_reader_next(block, &line, &len)) {
        if (!action_may_be_for_tracker(line, len))
            continue;
        strbuf_add(&ours, line, len);
        strbuf_addc(&ours, '\n');
    }
    r->damaged += add_lines(r, strbuf_text(&ours), ours.len);
    taken = block->taken;
    line_reader_drop(block);
    return taken;
}

/* A last line without its newline is still being written, unless it is whole: then an editor has
 * left it so. Returns 0, or -1 with errno. */
static int read_to_end(struct action_feed *f, struct reading *r, int fd)
{
    struct line_reader block = {0};
    const struct strbuf *rest = &block.text;
    ssize_t n;

    while ((n = disk_read(fd, f->offset + (int64_t)rest->len, BLOCK_BYTES, &block.text)) > 0)
        f->offset += (int64_t)add_block(r, &block);
    if (n == 0 && rest->len > 0 && add_lines(r, rest->data, rest->len) == 0)
        f->offset += (int64_t)rest->len;
    line_reader_release(&block);
    return n < 0 ? -1 : 0;
}

/* ---- the file ---- */

static int read_tail(const struct action_feed *f, int fd, struct strbuf *out)
{
    strbuf_reset(out);
    return disk_read_range(fd, MAX(f->offset - TAIL_BYTES, 0), f->offset, out);
}

/* An edit that changes the length of a line moves all that follows. */
static bool has_only_grown(const struct action_feed *f, int fd, const struct stat *file)
{
    LOCAL_STRBUF tail = {0};

    if (!disk_is_same_file(file, &f->file) || file->st_size <= f->file.st_size)
        return false;
    if (read_tail(f, fd, &tail) < 0 || tail.len != f->tail.len)
        return false;
    return memcmp(strbuf_text(&tail), strbuf_text(&f->tail), tail.len) == 0;
}

/* While an editor saves the file, it is missing or empty, which must end no pause. So the first
 * call only notes the edit, and returns false. */
static bool begin_again(struct action_feed *f, struct reading *r)
{
    f->is_edited = !f->is_edited && f->offset > 0;
    if (f->is_edited)
        return false;
    r->old_to_ms = MAX(r->old_to_ms, r->directives->newest_retry_ms);
    directives_reset(r->directives);
    f->file = (struct stat){0};
    f->offset = 0;
    return true;
}

/* Returns NULL, or why the file cannot be read. */
static const char *read_file(struct action_feed *f, struct reading *r, const char *path)
{
    LOCAL_FD fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    LOCAL_STRBUF start = {0};
    struct stat file;

    if (fd < 0 && errno == ENOENT) {
        begin_again(f, r);
        return NULL;
    }
    if (fd < 0 || fstat(fd, &file) < 0)
        return strerror(errno);
    if (!S_ISREG(file.st_mode))
        return "this is no regular file";
    if (disk_read_range(fd, 0, 4, &start) < 0)
        return strerror(errno);
    if (action_file_is_utf16(&start))
        return "this is UTF-16; save it as UTF-8";
    if ((f->is_edited || !has_only_grown(f, fd, &file)) && !begin_again(f, r))
        return NULL;
    f->file = file;
    if (read_to_end(f, r, fd) < 0 || read_tail(f, fd, &f->tail) < 0)
        return strerror(errno);
    return NULL;
}

void action_feed_read(struct action_feed *f, struct directives *d, int64_t now_ms)
{
    struct reading r = {.directives = d, .old_to_ms = f->due_ms == 0 ? INT64_MAX : 0};
    LOCAL_STRBUF path = {0};
    const char *error;
    uint64_t version;

    if (now_ms < f->due_ms)
        return;
    f->due_ms = now_ms + LOOK_MS;
    version = action_file_version(f->journal, FILE_OF_ACTIONS);
    if (version == f->version && !f->has_failed && !f->is_edited)
        return;
    f->version = version;
    error = read_file(f, &r, action_file_path(f->journal, FILE_OF_ACTIONS, &path));
    if (f->log && ((error && !f->has_failed) || r.damaged > 0))
        log_with(f->log, EVENT_ACTIONS_SKIPPED, error, LOG_TEXT("path", path.data),
                 LOG_INT("lines", (int64_t)r.damaged));
    f->has_failed = error != NULL;
    if (f->is_edited)
        f->due_ms = now_ms + EDIT_MS;
}

bool action_feed_catch_up(struct action_feed *f, struct directives *d, int64_t now_ms)
{
    if (!f->is_edited)
        f->due_ms = MIN(f->due_ms, now_ms);
    action_feed_read(f, d, now_ms);
    return !f->is_edited && !f->has_failed;
}
