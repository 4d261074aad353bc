#include "actions/new_lines.h"

#include <fcntl.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/disk.h"

#define POLL_BYTES (2 << 20)

static int open_file(const char *path)
{
    return path ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;
}

struct new_lines new_lines_open(const char *path)
{
    int fd = open_file(path);

    return (struct new_lines){path, fd, fd < 0 ? 0 : MAX(lseek(fd, 0, SEEK_END), 0), {{0}, 0, 0}};
}

void new_lines_close(struct new_lines *f)
{
    if (f->fd >= 0)
        close(f->fd);
    line_reader_release(&f->reader);
}

/* True if the file that was read has been rotated or truncated. */
static bool is_replaced(const struct new_lines *f)
{
    struct stat named, own;

    if (!f->path || stat(f->path, &named) < 0)
        return false;
    if (f->fd < 0 || fstat(f->fd, &own) < 0)
        return true;
    return named.st_ino != own.st_ino || own.st_size < f->offset;
}

bool new_lines_read(struct new_lines *f)
{
    bool was_replaced = is_replaced(f); /* asked first, so that its last lines are not missed */
    struct stat st;

    line_reader_drop(&f->reader);
    if (f->fd >= 0 && fstat(f->fd, &st) == 0 && st.st_size > f->offset) {
        int64_t end = MIN(st.st_size, f->offset + POLL_BYTES);

        if (disk_read_range(f->fd, f->offset, end, &f->reader.text) < 0)
            return false;
        f->offset = end;
        return end < st.st_size;
    }
    if (was_replaced) {
        new_lines_close(f);
        *f = (struct new_lines){.path = f->path, .fd = open_file(f->path)};
    }
    return was_replaced && f->fd >= 0;
}
