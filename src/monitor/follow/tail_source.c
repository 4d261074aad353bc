#include "monitor/follow/tail_source.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/mem.h"
#include "monitor/follow/tail.h"

#define BLOCK ((int64_t)256 << 10)

/* O_NONBLOCK: opening a named pipe must not wait for a writer. */
struct tail_source *tail_source_open(const char *path)
{
    struct tail_source *s;
    struct stat st = {0};
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);

    if (fd < 0)
        return NULL;
    if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode)) {
        close(fd);
        errno = S_ISDIR(st.st_mode) ? EISDIR : EINVAL;
        return NULL;
    }
    s = mem_alloc(sizeof(*s));
    s->fd = fd;
    s->file = st;
    return s;
}

void tail_source_free(struct tail_source *s)
{
    if (!s)
        return;
    close(s->fd);
    line_reader_release(&s->carry);
    free(s);
}

/* The offset of the first byte in the carry. */
static int64_t line_start(const struct tail_source *s)
{
    return s->pos - (int64_t)s->carry.text.len;
}

/* Passes a line in the carry on, unless it is empty. */
static void pass_on(const struct tail_source *s, struct tail_turn *turn, const char *text,
                    size_t len, bool is_torn)
{
    struct file_line line = {text, len, s->number, line_start(s) + (text - s->carry.text.data),
                             is_torn};

    if (file_line_skip_hole(&line))
        turn->sink->line(turn->sink->self, &line);
}

/* Only whole lines count, since a writer may remove an unfinished one. */
static void remember_head(struct tail_source *s)
{
    if (!s->has_head && s->mark_len == TAIL_MARK)
        s->has_head = pread(s->fd, s->head, TAIL_MARK, 0) == TAIL_MARK;
}

/* Updates the mark when `got` bytes, which end at `end`, leave the carry. */
static void remember_mark(struct tail_source *s, const char *end, size_t got)
{
    size_t keep = got < TAIL_MARK ? TAIL_MARK - got : 0;
    size_t fresh = got < TAIL_MARK ? got : TAIL_MARK;

    if (keep > s->mark_len)
        keep = s->mark_len;
    memmove(s->mark, s->mark + s->mark_len - keep, keep);
    memcpy(s->mark + keep, end - fresh, fresh);
    s->mark_len = keep + fresh;
    remember_head(s);
}

/* Removes the lines that were taken from the carry, and the unfinished one if it is too long. */
static void keep_rest(struct tail_source *s)
{
    struct line_reader *r = &s->carry;

    while (r->taken < r->text.len && r->text.data[r->taken] == '\0')
        r->taken++;
    s->is_skipping |= r->text.len - r->taken > TAIL_LINE_MAX;
    if (s->is_skipping)
        r->taken = r->text.len;
    remember_mark(s, r->text.data + r->taken, r->taken);
    line_reader_drop(r);
}

static void consume(struct tail_source *s, struct tail_turn *turn)
{
    const char *line;
    size_t len;

    while (line_reader_next(&s->carry, &line, &len)) {
        if (s->is_skipping || len > TAIL_LINE_MAX)
            turn->oversized++;
        else
            pass_on(s, turn, line, len, false);
        s->is_skipping = false;
    }
    keep_rest(s);
}

/* Returns 1 if the file has these bytes right before the offset `end`, 0 if not, -1 on an error. */
static int ends_with(const struct tail_source *s, int64_t end, const char *bytes, size_t len)
{
    char now[TAIL_MARK];
    ssize_t n = pread(s->fd, now, len, end - (int64_t)len);

    if (n < 0)
        return -1;
    return n == (ssize_t)len && memcmp(now, bytes, len) == 0;
}

/* The same as tail_source_has_mark_of, without the unfinished line. */
static int has_whole_lines_of(const struct tail_source *s, const struct tail_source *original)
{
    int has = ends_with(s, line_start(original), original->mark, original->mark_len);

    if (has <= 0 || !original->has_head)
        return has;
    return ends_with(s, TAIL_MARK, original->head, TAIL_MARK);
}

int tail_source_has_mark_of(const struct tail_source *s, const struct tail_source *original)
{
    const struct strbuf *carry = &original->carry.text;
    size_t len = carry->len < TAIL_MARK ? carry->len : TAIL_MARK;
    int has = has_whole_lines_of(s, original);

    if (has <= 0 || len == 0)
        return has;
    return ends_with(s, original->pos, carry->data + carry->len - len, len);
}

/* The file is truncated if it is shorter than what was read, or no longer has the bytes that were
 * read last. On an error it is not: reading will find it. */
bool tail_source_was_truncated(struct tail_source *s)
{
    struct stat st;

    if (fstat(s->fd, &st) < 0 || st.st_size == s->pos ||
        (st.st_size > s->pos && tail_source_has_mark_of(s, s) != 0))
        return false;
    if (s->carry.text.len == 0 || s->mark_len == 0 || has_whole_lines_of(s, s) <= 0)
        return true;
    s->pos = line_start(s); /* only the unfinished line is gone: a writer removes a torn end so */
    line_reader_reset(&s->carry);
    return false;
}

int tail_source_read(struct tail_source *s, struct tail_turn *turn)
{
    ssize_t n;

    s->is_at_end = false;
    while (turn->budget > 0 && clock_mono_ms(turn->clock) <= turn->until_ms) {
        n = disk_read(s->fd, s->pos, turn->budget < BLOCK ? (size_t)turn->budget : BLOCK,
                      &s->carry.text);
        if (n <= 0) {
            s->is_at_end = n == 0;
            return (int)n;
        }
        s->pos += n;
        turn->budget -= n;
        consume(s, turn);
    }
    return 0;
}

void tail_source_end(const struct tail_source *s, struct tail_turn *turn)
{
    if (s->carry.text.len > 0)
        pass_on(s, turn, s->carry.text.data, s->carry.text.len, true);
}

/* If the mark cannot be read, the file was truncated, and the first reading finds that. */
void tail_source_seek(struct tail_source *s, int64_t offset)
{
    size_t len = offset < TAIL_MARK ? (size_t)offset : TAIL_MARK;

    s->mark_len = pread(s->fd, s->mark, len, offset - (int64_t)len) == (ssize_t)len ? len : 0;
    s->pos = offset;
    remember_head(s);
}

bool tail_source_pass(struct tail_source *s, const struct file_line *line)
{
    if (line->offset != line_start(s) || s->is_skipping || line->len > TAIL_LINE_MAX)
        return false;
    line_reader_reset(&s->carry);
    remember_mark(s, line->text + line->len + 1, line->len + 1);
    s->pos = line->offset + (int64_t)line->len + 1;
    return true;
}
