#include "journal/action_cursor.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>

#include "base/disk.h"
#include "base/json_doc.h"
#include "base/stable_hash.h"
#include "base/utf8.h"
#include "journal/action_file.h"

#define BLOCK_BYTES ((int64_t)1 << 20)
#define TAIL_BYTES  4096

/* Appends a block of the file, or more if that ends no line. Returns 1 if the file goes on, 0, or
 * -1 with errno. Without the lock, it could see lines that a failed append takes back. */
static int read_block(const char *path, int64_t from, bool locks, struct strbuf *out)
{
    LOCAL_FD fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    struct stat file;

    if (fd < 0)
        return errno == ENOENT ? 0 : -1;
    if ((locks && flock(fd, LOCK_SH) < 0) || fstat(fd, &file) < 0)
        return -1;
    for (; from < file.st_size; from += BLOCK_BYTES) {
        if (out->len > TAIL_BYTES && memchr(out->data + TAIL_BYTES, '\n', out->len - TAIL_BYTES))
            return 1;
        if (disk_read_range(fd, from, MIN(from + BLOCK_BYTES, file.st_size), out) < 0)
            return -1;
    }
    return 0;
}

static uint64_t hash_before(const struct strbuf *text, size_t end)
{
    size_t len = MIN(end, TAIL_BYTES);

    return len > 0 ? stable_hash(0, text->data + end - len, len) : 0;
}

/* Returns true if the line is a whole action. */
static bool take_line(const struct action_reading *r, const char *text, size_t len)
{
    size_t mark = utf8_mark_len(text, len);
    struct cJSON *line;
    struct action a;
    bool is_action;
    int rc;

    if (r->is_for_tracker && !action_may_be_for_tracker(text, len))
        return false;
    line = json_doc_read(text + mark, len - mark);
    rc = action_read(line, &a);
    if (rc < 0 && r->errors && text[len] == '\n') /* else it is still being written */
        r->errors->damaged++;
    is_action = rc > 0 && action_file_of(a.kind) == r->file;
    if (is_action && (!r->is_for_tracker || action_is_for_tracker(a.kind)))
        r->take(r->ctx, &a);
    cJSON_Delete(line);
    return is_action;
}

/* Returns the end of what it has taken. An editor may leave the last line without a newline. */
static size_t take_lines(const struct action_reading *r, const struct strbuf *text, size_t at)
{
    while (at < text->len) {
        const char *line = text->data + at;
        const char *newline = memchr(line, '\n', text->len - at);

        if (!newline)
            return take_line(r, line, text->len - at) ? text->len : at;
        take_line(r, line, (size_t)(newline - line));
        at += (size_t)(newline - line) + 1;
    }
    return at;
}

enum action_cursor_step action_cursor_read(struct action_cursor *c, const struct action_reading *r,
                                           struct err *e)
{
    int64_t from = MAX(c->offset - TAIL_BYTES, 0);
    size_t at = (size_t)(c->offset - from);
    LOCAL_STRBUF path = {0}, text = {0};
    int more =
        read_block(action_file_path(r->journal, r->file, &path), from, !r->never_waits, &text);
    const char *why = more < 0 ? strerror(errno) : NULL;

    if (!why && from == 0 && action_file_is_utf16(&text))
        why = "this is UTF-16; save it as UTF-8";
    if (r->errors)
        r->errors->why = why;
    if (why) {
        err_set(e, ERR_USAGE, "%s: %s", path.data, why);
        return CURSOR_FAILED;
    }
    if (text.len < at || hash_before(&text, at) != c->tail_hash) {
        *c = (struct action_cursor){0};
        return CURSOR_EDITED;
    }
    at = take_lines(r, &text, at);
    *c = (struct action_cursor){from + (int64_t)at, hash_before(&text, at)};
    return more ? CURSOR_HAS_MORE : CURSOR_AT_END;
}
