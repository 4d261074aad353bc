#include "base/disk.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"

#define BLOCK ((int64_t)256 << 10)

bool disk_is_full(int error)
{
    return error == ENOSPC || error == EDQUOT || error == EFBIG;
}

bool disk_is_same_file(const struct stat *a, const struct stat *b)
{
    return a->st_dev == b->st_dev && a->st_ino == b->st_ino;
}

const char *disk_file_name(const char *path)
{
    const char *slash = strrchr(path, '/');

    return slash ? slash + 1 : path;
}

bool disk_is_file_at(const char *path, const struct stat *file)
{
    struct stat st;

    return stat(path, &st) == 0 && disk_is_same_file(&st, file);
}

void disk_close(const int *fd)
{
    int error = errno;

    if (*fd >= 0)
        close(*fd);
    errno = error;
}

/* Gives `fd` the mode and the group of the file that it replaces: who could read that one can read
 * this one. A group that our user may not set stays as it is. */
static void inherit(int fd, const struct stat *former)
{
    (void)!fchown(fd, (uid_t)-1, former->st_gid);
    (void)!fchmod(fd, former->st_mode & 0777);
}

int disk_open(const char *path, int flags, int former)
{
    bool is_new = access(path, F_OK) < 0;
    int fd = open(path, flags | O_CREAT | O_CLOEXEC | O_NONBLOCK, FILE_MODE);
    struct stat st;

    if (fd >= 0 && is_new && former >= 0 && fstat(former, &st) == 0)
        inherit(fd, &st);
    return fd;
}

int disk_temporary(struct err *e)
{
    const char *folder = getenv("TMPDIR");
    LOCAL_STRBUF path = {0};
    int fd;

    strbuf_addf(&path, "%s/order-tracker.XXXXXX", folder && folder[0] ? folder : "/var/tmp");
    fd = mkostemp(path.data, O_CLOEXEC);
    if (fd < 0)
        err_set(e, ERR_RUNTIME, "no temporary file: %s: %s", path.data, strerror(errno));
    else
        unlink(path.data);
    return fd;
}

ssize_t disk_read(int fd, int64_t offset, size_t max, struct strbuf *out)
{
    ssize_t n;

    strbuf_reserve(out, max);
    do
        n = pread(fd, out->data + out->len, max, (off_t)offset);
    while (n < 0 && errno == EINTR);
    if (n > 0) {
        out->len += (size_t)n;
        out->data[out->len] = '\0';
    }
    return n;
}

int disk_read_range(int fd, int64_t from, int64_t to, struct strbuf *out)
{
    while (from < to) {
        ssize_t n = disk_read(fd, from, (size_t)(to - from), out);

        if (n <= 0)
            return (int)n;
        from += n;
    }
    return 0;
}

int64_t disk_find_row(int fd, int64_t size, int rows)
{
    LOCAL_STRBUF block = {0};
    int64_t from = size;
    int64_t found = 0;

    while (from > 0 && rows >= 0 && found >= 0) {
        size_t len = from < BLOCK ? (size_t)from : (size_t)BLOCK;

        from -= (int64_t)len;
        strbuf_reset(&block);
        if (disk_read(fd, from, len, &block) != (ssize_t)len)
            found = -1;
        for (size_t i = block.len; i > 0 && rows >= 0 && found >= 0; i--)
            if (block.data[i - 1] == '\n' && --rows < 0)
                found = from + (int64_t)i;
    }
    return found;
}

size_t disk_write(int fd, const char *bytes, size_t len)
{
    size_t done = 0;

    while (done < len) {
        ssize_t n = write(fd, bytes + done, len - done);

        if (n > 0)
            done += (size_t)n;
        else if (n == 0)
            errno = ENOSPC;
        if (n == 0 || (n < 0 && errno != EINTR))
            break;
    }
    return done;
}

int disk_replace(const char *path, const struct strbuf *text, mode_t mode)
{
    LOCAL_STRBUF next = {0};
    LOCAL_FD fd = -1;
    struct stat st;
    int error;

    strbuf_addf(&next, "%s.tmp", path);
    unlink(next.data); /* it may be a link */
    fd = open(next.data, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
    if (fd < 0)
        return -1;
    if (stat(path, &st) == 0)
        inherit(fd, &st);
    if (disk_write(fd, text->data, text->len) == text->len && fsync(fd) == 0 &&
        rename(next.data, path) == 0)
        return 0;
    error = errno;
    unlink(next.data);
    errno = error;
    return -1;
}

bool disk_folder_allows(const char *path, int mode)
{
    char *copy = mem_strdup(path);
    bool can = eaccess(dirname(copy), mode) == 0;

    free(copy);
    return can;
}

int disk_sync_folder(const char *path)
{
    char *real = realpath(path, NULL);
    char *copy = real ? real : mem_strdup(path);
    LOCAL_FD fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    free(copy);
    /* Folders that a virtual machine shares with its host refuse it. */
    return fd < 0 || (fsync(fd) < 0 && errno != EINVAL) ? -1 : 0;
}
