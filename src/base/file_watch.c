#include "base/file_watch.h"

#include <errno.h>
#include <sys/stat.h>

#include "base/disk.h"

void file_watch_begin(struct file_watch *w, int64_t now_ms)
{
    *w = (struct file_watch){.due_ms = now_ms + FILE_WATCH_MS, .renamed_ms = -1};
}

bool file_watch_is_deleted(int fd)
{
    struct stat st;

    return fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_nlink == 0;
}

/* False also when the path cannot be checked, for instance for lack of permission. */
static bool is_renamed(const char *path, int fd)
{
    struct stat ours;

    errno = 0;
    return fstat(fd, &ours) == 0 && S_ISREG(ours.st_mode) && !disk_is_file_at(path, &ours) &&
           (errno == 0 || errno == ENOENT || errno == ENOTDIR);
}

enum file_presence file_watch_check(struct file_watch *w, const char *path, int fd, int64_t now_ms)
{
    if (now_ms < w->due_ms)
        return FILE_IN_PLACE;
    w->due_ms = now_ms + FILE_WATCH_MS;
    if (file_watch_is_deleted(fd))
        return FILE_DELETED;
    if (!is_renamed(path, fd)) {
        w->renamed_ms = -1;
        return FILE_IN_PLACE;
    }
    if (w->renamed_ms < 0)
        w->renamed_ms = now_ms;
    if (now_ms - w->renamed_ms < FILE_RENAMED_MS)
        return FILE_IN_PLACE;
    w->renamed_ms = now_ms;
    return FILE_RENAMED;
}
