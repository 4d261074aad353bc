#include "history/files/file_end.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/mem.h"
#include "record/lines/journal_line.h"

#define PROBE_BYTES ((size_t)64 << 10)

/* Binary search for `since_ms`. Returns the start of a line not far before that time. If no line
 * with a time starts within PROBE_BYTES, the search continues before it, which is harmless. */
static int64_t bisect(int fd, int64_t size, int64_t since_ms)
{
    char *block = mem_alloc(PROBE_BYTES);
    int64_t low = 0; /* the start of the file, or of a line before `since_ms` */
    int64_t high = size;

    while (high - low > (int64_t)PROBE_BYTES) {
        int64_t middle = low + (high - low) / 2;
        ssize_t n = pread(fd, block, PROBE_BYTES, middle);
        const char *newline = n > 0 ? memchr(block, '\n', (size_t)n) : NULL;
        int64_t start = newline ? middle + (newline + 1 - block) : high;
        int64_t time =
            start < high ? journal_line_time(newline + 1, (size_t)(middle + n - start)) : -1;

        if (time >= 0 && time < since_ms)
            low = start;
        else
            high = middle;
    }
    free(block);
    return low;
}

int64_t file_end_find(int fd, int64_t since_ms, int rows)
{
    struct stat st;
    int64_t by_time;
    int64_t by_rows;

    if (fstat(fd, &st) < 0 || st.st_size <= FILE_END_SMALL_BYTES)
        return 0;
    by_time = bisect(fd, st.st_size, since_ms);
    by_rows = disk_find_row(fd, st.st_size, rows);
    if (by_rows < 0)
        return 0;
    return by_time < by_rows ? by_time : by_rows;
}

int64_t file_end_find_recent(int fd, int64_t now_ms)
{
    return file_end_find(fd, now_ms - FILE_END_RECENT_MS, FILE_END_RECENT_ROWS);
}
