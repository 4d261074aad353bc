/* The journal is rotated, and the files beside it have locks with other meanings. So each lock is
 * on one byte of the folder, which a hash selects: below 2^31 for a redrive, above it for a mark. A
 * folder takes only shared locks, and another program can ask whether there is one. */
#include "journal/redrive_lock.h"

#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/stable_hash.h"

static uint64_t name_hash(const char *journal)
{
    const char *name = disk_file_name(journal);

    return stable_hash(0, name, strlen(name));
}

static off_t redrive_byte(const char *journal)
{
    return (off_t)(name_hash(journal) % INT32_MAX);
}

static off_t mark_byte(const char *journal, const char *place)
{
    return INT32_MAX + (off_t)(stable_hash(name_hash(journal), place, strlen(place)) >> 2);
}

static int open_folder(const char *journal)
{
    char *copy = mem_strdup(journal);
    const int fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    free(copy);
    return fd;
}

static bool set_lock(int fd, off_t byte, short type)
{
    const struct flock lock = {.l_type = type, .l_start = byte, .l_len = 1};

    return fd >= 0 && fcntl(fd, F_OFD_SETLK, &lock) == 0;
}

static bool is_locked_by_other(int fd, off_t byte)
{
    struct flock other = {.l_type = F_WRLCK, .l_start = byte, .l_len = 1};

    return fd >= 0 && fcntl(fd, F_OFD_GETLK, &other) == 0 && other.l_type != F_UNLCK;
}

/* Each redrive sets its own lock, and then looks for that of another one. */
bool redrive_lock_take(const char *journal, int *fd)
{
    bool is_set;

    *fd = open_folder(journal);
    is_set = set_lock(*fd, redrive_byte(journal), F_RDLCK);
    if (is_set && !is_locked_by_other(*fd, redrive_byte(journal)))
        return true;
    disk_close(fd);
    *fd = -1;
    return !is_set;
}

void redrive_lock_mark(int fd, const char *journal, const char *place, bool is_on_its_way)
{
    set_lock(fd, mark_byte(journal, place), is_on_its_way ? F_RDLCK : F_UNLCK);
}

int redrive_lock_open_marks(const char *journal)
{
    const int fd = open_folder(journal);

    if (is_locked_by_other(fd, redrive_byte(journal)))
        return fd;
    disk_close(&fd);
    return -1;
}

bool redrive_lock_has_mark(int fd, const char *journal, const char *place)
{
    return is_locked_by_other(fd, mark_byte(journal, place));
}
