#include "journal/journal_file.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/file_watch.h"
#include "base/mem.h"
#include "base/rfc3339.h"
#include "journal/folder/journal_folder.h"

#define RESCUE_BYTES ((int64_t)64 << 20) /* where the last line of an edited journal is searched */
#define COPY_BYTES   ((int64_t)1 << 20)  /* of a torn end, at a time */

/* ---- the lock ---- */

/* A lock on the whole file, however much it grows. */
static struct flock whole_file(short type)
{
    return (struct flock){.l_type = type, .l_whence = SEEK_SET};
}

int journal_lock_take(int fd)
{
    struct flock lock = whole_file(F_WRLCK);

    if (fcntl(fd, F_OFD_SETLK, &lock) == 0)
        return 0;
    if (errno == EACCES) /* POSIX allows either */
        errno = EWOULDBLOCK;
    return -1;
}

int journal_lock_is_held(int fd)
{
    struct flock lock = whole_file(F_RDLCK);

    if (fcntl(fd, F_OFD_GETLK, &lock) < 0)
        return -1;
    return lock.l_type != F_UNLCK;
}

/* True when `path`, which is /proc/PID/fdinfo/FD, lists a lock like ours. F_OFD_GETLK gives no pid,
 * because such a lock belongs to an open file and not to a process. */
static bool lists_lock(const char *path)
{
    FILE *f = fopen(path, "re");
    char line[256];
    bool lists = false;

    if (!f)
        return false;
    while (!lists && fgets(line, sizeof(line), f))
        lists = strstr(line, " OFDLCK ") && strstr(line, " WRITE ");
    fclose(f);
    return lists;
}

static long holder_of(int fd)
{
    glob_t open_files = {0};
    struct stat file;
    long holder = 0;

    if (fstat(fd, &file) == 0)
        glob("/proc/[1-9]*/fdinfo/*", GLOB_NOSORT, NULL, &open_files);
    for (size_t i = 0; i < open_files.gl_pathc && holder == 0; i++) {
        const char *info = open_files.gl_pathv[i];
        long pid = strtol(info + strlen("/proc/"), NULL, 10);
        char path[64];

        snprintf(path, sizeof(path), "/proc/%ld/fd/%.16s", pid, disk_file_name(info));
        if (lists_lock(info) && disk_is_file_at(path, &file))
            holder = pid;
    }
    globfree(&open_files);
    return holder;
}

int journal_lock_refuse(int fd, struct err *e)
{
    char who[32] = "";
    long pid;

    if (errno != EWOULDBLOCK)
        return err_set(e, ERR_RUNTIME, "%s", strerror(errno));
    pid = holder_of(fd);
    if (pid > 0)
        snprintf(who, sizeof(who), " (pid %ld)", pid);
    return err_set(e, ERR_IN_USE,
                   "another tracker writes to it%s; give each tracker its own tracker.events_file",
                   who);
}

/* ---- a journal that was deleted or replaced ---- */

/* Returns where the lines of `old` begin that follow `last`, or -1 without such a line. It is known
 * by its head, from the time to the offset: an editor may have changed the rest. */
static ssize_t find_after(const struct strbuf *old, const struct strbuf *last)
{
    static const char offset[] = "\"kafka_offset\":";
    const char *head = strbuf_text(last);
    const char *end = strstr(head, offset);

    if (end)
        end = strchr(end, ',');
    if (end)
        end = memmem(old->data, old->len, head, (size_t)(end - head));
    if (end)
        end = strchr(end, '\n');
    return end ? end + 1 - old->data : -1;
}

/* Appends to `lines` what `fresh`, the file that the path names now, lacks of the deleted file: the
 * lines after the last one of `fresh`, if an editor has put it there, or else those that the state
 * file does not describe yet. Returns 0, or -1 with `e`. */
static int rescue(const struct written_file *f, int fresh, struct strbuf *lines, struct err *e)
{
    int64_t size = lseek(f->fd, 0, SEEK_END);
    int64_t fresh_size = lseek(fresh, 0, SEEK_END);
    int64_t saved = f->saved <= size ? f->saved : 0; /* else it was truncated */
    int64_t from = saved < size - RESCUE_BYTES ? saved : size - RESCUE_BYTES;
    int64_t last_at = disk_find_row(fresh, fresh_size, 1);
    LOCAL_STRBUF last = {0};
    int rc = 0;

    from = from > 0 ? from : 0;
    if (last_at < 0 || disk_read_range(fresh, last_at, fresh_size, &last) < 0 ||
        disk_read_range(f->fd, from, size, lines) < 0) {
        rc = err_set(e, ERR_RUNTIME, "reading the deleted file: %s", strerror(errno));
    } else if (lines->len > 0) {
        ssize_t after = find_after(lines, &last);
        size_t drop = (size_t)(after < 0 ? saved - from : after);

        memmove(lines->data, lines->data + drop, lines->len - drop);
        strbuf_cut(lines, lines->len - drop);
    }
    return rc;
}

/* ---- torn ends ---- */

/* Appends an unused name. After a torn end of the same millisecond it waits for the next one. */
static void add_name(const char *path, struct strbuf *name)
{
    char now[RFC3339_SIZE];

    do {
        rfc3339_format(clock_wall_ms(clock_system()), now);
        strbuf_reset(name);
        side_file_path(path, SIDE_TORN, name);
        strbuf_adds(name, now);
    } while (access(name->data, F_OK) == 0);
}

/* Copies the bytes [from, to) to a new file of the same mode. Returns 0, or -1 with errno. */
static int copy_end(int fd, int64_t from, int64_t to, const char *name)
{
    LOCAL_FD copy = disk_open(name, O_WRONLY, fd);
    LOCAL_STRBUF block = {0};

    if (copy < 0)
        return -1;
    for (; from < to; from += COPY_BYTES) {
        int64_t end = to - from < COPY_BYTES ? to : from + COPY_BYTES;

        strbuf_reset(&block);
        if (disk_read_range(fd, from, end, &block) < 0 ||
            disk_write(copy, block.data, block.len) < block.len)
            return -1;
    }
    return fsync(copy);
}

int journal_file_move_end(const char *path, int fd, int64_t from, int64_t to,
                          struct strbuf *moved_to, struct err *e)
{
    LOCAL_STRBUF name = {0};

    add_name(path, &name);
    if (copy_end(fd, from, to, name.data) < 0 || disk_sync_folder(name.data) < 0 ||
        ftruncate(fd, (off_t)from) < 0) {
        int error = errno;

        unlink(name.data); /* otherwise each try would leave one more file */
        return err_set(e, disk_is_full(error) ? ERR_FULL : ERR_RUNTIME,
                       "moving the torn end of %s aside: %s", path, strerror(error));
    }
    if (fsync(fd) < 0)
        return err_set(e, ERR_RUNTIME, "fsync %s: %s", path, strerror(errno));
    strbuf_addf(moved_to, "%s%s", moved_to->len > 0 ? ", " : "", name.data);
    return 0;
}

/* Moves what follows the last newline, if anything. Returns what journal_file_move_end returns. */
static int move_torn_line(const char *path, int fd, struct strbuf *moved_to, struct err *e)
{
    struct stat st;
    int64_t whole = fstat(fd, &st) < 0 ? -1 : disk_find_row(fd, st.st_size, 0);

    if (whole < 0)
        return err_set(e, ERR_RUNTIME, "%s: %s", path, strerror(errno));
    return whole < st.st_size ? journal_file_move_end(path, fd, whole, st.st_size, moved_to, e) : 0;
}

/* ---- opening ---- */

/* Returns a descriptor of the locked file, or -1 with `e`. `former`: see disk_open. */
static int open_path(const char *path, int former, struct err *e)
{
    int fd = disk_open(path, O_RDWR | O_APPEND, former);
    struct stat st;

    if (fd < 0)
        return err_set(e, disk_is_full(errno) ? ERR_FULL : ERR_RUNTIME, "%s: %s", path,
                       strerror(errno));
    if (fstat(fd, &st) == 0 && !S_ISREG(st.st_mode)) {
        err_set(e, ERR_RUNTIME, "%s: not a regular file", path);
    } else if (journal_lock_take(fd) < 0) {
        journal_lock_refuse(fd, e);
        err_wrap(e, "%s", path);
    } else if (disk_sync_folder(path) < 0) {
        err_set(e, disk_is_full(errno) ? ERR_FULL : ERR_RUNTIME, "folder of %s: %s", path,
                strerror(errno));
    } else {
        return fd;
    }
    close(fd);
    return -1;
}

static void set_fd(struct written_file *f, int fd)
{
    disk_close(&f->fd);
    f->fd = fd;
    f->saved = lseek(fd, 0, SEEK_END);
    file_watch_begin(&f->watch, clock_mono_ms(f->clock));
}

int journal_file_open(struct written_file *f, const char *path, const struct clock *clock,
                      struct err *e)
{
    int fd = open_path(path, -1, e);

    *f = (struct written_file){.path = mem_strdup(path), .fd = -1, .clock = clock};
    if (fd < 0)
        return -1;
    set_fd(f, fd);
    return 0;
}

int journal_file_reopen(struct written_file *f, struct strbuf *lines, struct strbuf *moved_to,
                        struct err *e)
{
    struct stat ours;
    int fd;

    /* The same file must not be opened again: our own lock would refuse it. */
    if (fstat(f->fd, &ours) == 0 && disk_is_file_at(f->path, &ours))
        return lines
                   ? err_set(e, ERR_RUNTIME,
                             "%s still leads to the deleted file: start the tracker again, and if "
                             "the file itself is mounted, mount its folder instead",
                             f->path)
                   : 0;
    fd = open_path(f->path, f->fd, e);
    if (fd < 0)
        return -1;
    if (move_torn_line(f->path, fd, moved_to, e) < 0 || (lines && rescue(f, fd, lines, e) < 0)) {
        close(fd);
        return -1;
    }
    set_fd(f, fd);
    return 1;
}

void journal_file_close(struct written_file *f)
{
    if (f->path)
        disk_close(&f->fd);
    free(f->path);
    *f = (struct written_file){0};
}

/* ---- which files belong to it ---- */

bool journal_file_owns(const char *path, const char *other)
{
    char *real = realpath(other, NULL);
    const char *other_path = real ? real : other;
    const char *name = disk_file_name(path);
    const char *other_name = disk_file_name(other_path);
    LOCAL_STRBUF folder = {0};
    LOCAL_STRBUF other_folder = {0};
    struct stat st;
    bool owns;

    strbuf_addf(&folder, "%.*s.", (int)(name - path), path);
    strbuf_addf(&other_folder, "%.*s.", (int)(other_name - other_path), other_path);
    owns = (stat(path, &st) == 0 && disk_is_file_at(other_path, &st)) ||
           (strncmp(other_name, name, strlen(name)) == 0 && file_name_is_no_journal(other_name) &&
            stat(folder.data, &st) == 0 && disk_is_file_at(other_folder.data, &st));
    free(real);
    return owns;
}
