#include "monitor/follow/rotated.h"

#include <endian.h>
#include <fcntl.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/time_units.h"
#include "history/files/file_end.h"
#include "monitor/counts/flow_summary.h"

#define HEAD_BYTES 64
#define END_BYTES  (64 << 10)
#define ROWS_BYTES (256 << 10) /* taken for 100 lines: a compressed file hides their number */

static bool reaches_back_to(int fd, int64_t since_ms)
{
    LOCAL_STRBUF head = {0};
    int64_t first_ms;

    if (fd < 0 || disk_read(fd, 0, HEAD_BYTES, &head) <= 0)
        return false;
    first_ms = journal_line_time(head.data, head.len);
    return first_ms >= 0 && first_ms < since_ms;
}

/* Returns the time of the last line about a record, or 0 if the end of the journal has none. */
static int64_t find_last_record(const char *journal)
{
    LOCAL_FD fd = open(journal, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    LOCAL_STRBUF text = {0};
    struct stat st;
    size_t end;

    if (fd < 0 || fstat(fd, &st) < 0)
        return 0;
    if (disk_read_range(fd, MAX(st.st_size - END_BYTES, 0), st.st_size, &text) < 0)
        return 0;
    for (end = text.len; end > 0;) {
        const char *newline = memrchr(text.data, '\n', end - 1);
        size_t begin = newline ? (size_t)(newline + 1 - text.data) : 0;
        struct journal_line line;

        if (journal_line_parse(&line, text.data + begin, end - 1 - begin) == 0 &&
            line.kind == JOURNAL_MESSAGE)
            return line.timestamp_ms;
        end = begin;
    }
    return 0;
}

static bool has_enough_rows(int fd)
{
    struct stat st;

    return fd >= 0 && fstat(fd, &st) == 0 && disk_find_row(fd, st.st_size, FLOW_SUMMARY_LAST) > 0;
}

/* Returns where the last FILE_END_SMALL_BYTES of a compressed file's text begin. gzip ends with the
 * size of that text. Beyond 4 GiB, or after several runs of gzip, that is too small, which only
 * costs time. All text before that place must be unpacked: about 0.1 s for 200,000 short lines. */
static int64_t find_packed_end(const struct journal_file *file)
{
    uint32_t size;

    if (pread(file->fd, &size, sizeof(size), file->st.st_size - 4) != sizeof(size))
        return 0;
    return MAX((int64_t)le32toh(size) - FILE_END_SMALL_BYTES, 0);
}

/* Keeps the newest files: those with lines since `since_ms`, and as many as give `bytes`. */
static void choose(struct journal_files *f, const char *path, int current, int64_t since_ms,
                   int64_t bytes)
{
    struct stat st;
    size_t first;

    journal_files_sort(f, path, 0);
    /* It may have been renamed since it was opened. */
    if (f->count > 0 && current >= 0 && fstat(current, &st) == 0 &&
        disk_is_same_file(&f->items[f->count - 1].st, &st))
        journal_files_keep(f, 0, f->count - 1);
    for (first = f->count; first > 0; first--) {
        const struct journal_file *file = &f->items[first - 1];

        if (bytes <= 0 && !journal_file_is_since(file, since_ms))
            break;
        bytes -= file->st.st_size;
    }
    journal_files_keep(f, first, f->count);
    if (f->count > 0 && f->items[0].is_gzip)
        f->items[0].last_part = find_packed_end(&f->items[0]);
    else if (f->count > 0)
        f->items[0].begin = file_end_find(f->items[0].fd, since_ms, FLOW_SUMMARY_LAST);
}

void rotated_open_journal(struct journal_files *out, const char *path, int current, int64_t now_ms)
{
    int64_t since_ms = now_ms - FILE_END_RECENT_MS;
    bool has_rows = has_enough_rows(current);

    if (has_rows && reaches_back_to(current, since_ms))
        return;
    journal_files_add(out, path, NULL); /* the store reports what cannot be read */
    /* The newest file is needed in any case, to see whether the offsets join. */
    choose(out, path, current, since_ms, has_rows ? 1 : ROWS_BYTES);
}

void rotated_open_log(struct journal_files *out, const char *path, int current, const char *journal,
                      int64_t asked_ms, int64_t now_ms)
{
    int64_t since_ms = MIN(find_last_record(journal), now_ms - FILE_END_RECENT_MS);

    since_ms = MAX(MIN(since_ms, asked_ms), now_ms - WEEK_MS);
    if (reaches_back_to(current, since_ms))
        return;
    if (journal_files_add(out, path, NULL) < 0) /* the tracker has not made the new log yet */
        journal_files_add_rotated(out, path, NULL);
    choose(out, path, current, since_ms, 0);
}

bool rotated_is_before_end(const struct journal_files *files, const struct file_line *line,
                           int64_t now_ms)
{
    if (line->offset >= files->items[files->at].last_part)
        return false;
    return journal_line_time(line->text, line->len) < now_ms - FILE_END_RECENT_MS;
}

bool rotated_is_outdated(const struct file_line *log_line, int64_t now_ms)
{
    static const char metrics[] = "\"event\":\"tracker.metrics\"";
    static const char of_record[] = "\"event\":\"record.";
    size_t len = MIN(log_line->len, 120); /* the event is the third member */

    if (journal_line_time(log_line->text, log_line->len) >= now_ms - FILE_END_RECENT_MS)
        return false;
    return memmem(log_line->text, len, metrics, strlen(metrics)) ||
           memmem(log_line->text, len, of_record, strlen(of_record));
}
