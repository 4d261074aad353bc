/* The log is never synced. After a power failure, the blocks that had not reached the disk read as
 * NUL bytes, and later blocks may have reached it. So whole lines can follow the damage:
 *
 *   {"a":1}\n{"b"\0\0\0\0:3}\n{"d":4}\n{"e\0\0\0\0
 *            ^^^^^^^^^^^^^^^^^         ^^^^^^^^^^^
 *            becomes spaces            is cut off
 *
 * JSON allows spaces before a value. No whole line moves, so a repair that is interrupted loses
 * none, and a running monitor keeps its position. */

#include "journal/log_repair.h"

#include <fcntl.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/json_doc.h"
#include "base/strbuf.h"

/* Far more than the tracker logs in the half minute after which Linux writes its cache. */
#define CHECKED_BYTES ((int64_t)1 << 20)

/* The last lines of the file, without the NUL bytes that follow them. */
struct log_end {
    int64_t offset; /* of `text` in the file */
    int64_t file_size;
    struct strbuf text;
};

/* Returns the offset after the last byte that is not NUL, or -1 with errno. */
static int64_t find_end_of_text(int fd, int64_t size)
{
    LOCAL_STRBUF block = {0};

    for (int64_t to = size; to > 0; to -= CHECKED_BYTES) {
        int64_t from = MAX(0, to - CHECKED_BYTES);

        strbuf_reset(&block);
        if (disk_read_range(fd, from, to, &block) < 0)
            return -1;
        for (size_t len = block.len; len > 0; len--)
            if (block.data[len - 1] != '\0')
                return from + (int64_t)len;
    }
    return 0;
}

static int read_end(const char *path, struct log_end *end)
{
    LOCAL_FD fd = open(path, O_RDONLY | O_CLOEXEC);
    struct stat st;
    int64_t to;

    if (fd < 0 || fstat(fd, &st) < 0)
        return -1;
    end->file_size = st.st_size;
    to = find_end_of_text(fd, st.st_size);
    if (to < 0)
        return -1;
    end->offset = disk_find_row(fd, MAX(0, to - CHECKED_BYTES), 0);
    if (end->offset < 0)
        return -1;
    return disk_read_range(fd, end->offset, to, &end->text);
}

/* True if the `len` bytes at `at`, which contain neither NUL nor a newline, are a whole line. Next
 * to damage, only their content can tell. */
static bool is_whole_line(const char *text, size_t at, size_t len)
{
    bool has_start = at == 0 || text[at - 1] == '\n';
    bool has_end = text[at + len] == '\n';
    cJSON *line;
    bool is_object;

    if (has_start && has_end)
        return true;
    if (len == 0)
        return false;
    line = json_doc_read(text + at, len);
    is_object = cJSON_IsObject(line);
    cJSON_Delete(line);
    return is_object;
}

/* Adds the whole lines of `text` to `out`, each at its former position and with a newline. Returns
 * their number of bytes, without the spaces between them and without the added newlines. */
static int64_t keep_whole_lines(const struct strbuf *text, struct strbuf *out)
{
    int64_t kept = 0;
    size_t len;

    for (size_t at = 0; at < text->len; at += len + 1) {
        len = strcspn(text->data + at, "\n");
        if (!is_whole_line(text->data, at, len))
            continue;
        while (out->len < at)
            strbuf_addc(out, ' ');
        strbuf_add(out, text->data + at, len);
        strbuf_addc(out, '\n');
        kept += (int64_t)len;
        if (text->data[at + len] == '\n')
            kept++;
    }
    return kept;
}

/* Writes only from the first difference on, and leaves an undamaged file alone. */
static int replace_end(const char *path, const struct log_end *end, const struct strbuf *repaired)
{
    int64_t size = end->offset + (int64_t)repaired->len;
    size_t same = 0;
    size_t rest;
    LOCAL_FD fd = -1;

    while (same < MIN(repaired->len, end->text.len) && repaired->data[same] == end->text.data[same])
        same++;
    rest = repaired->len - same;
    if (rest == 0 && size == end->file_size)
        return 0;
    fd = open(path, O_WRONLY | O_CLOEXEC);
    if (fd < 0 || lseek(fd, end->offset + (int64_t)same, SEEK_SET) < 0)
        return -1;
    if (disk_write(fd, strbuf_text(repaired) + same, rest) < rest)
        return -1;
    return ftruncate(fd, size);
}

int64_t log_repair(const char *path)
{
    struct log_end end = {0};
    LOCAL_STRBUF repaired = {0};
    int64_t damaged = -1;

    if (read_end(path, &end) == 0) {
        int64_t kept = keep_whole_lines(&end.text, &repaired);

        if (replace_end(path, &end, &repaired) == 0)
            damaged = end.file_size - end.offset - kept;
    }
    strbuf_release(&end.text);
    return damaged;
}
