#include "journal/redrive_lock.h"

#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/stable_hash.h"

/* The journal is rotated, and the files beside it have locks with other meanings. So the lock is on
 * one byte of the folder, which the journal's name selects. A folder takes only shared locks: each
 * redrive sets its own, and then looks for that of another one. */
bool redrive_lock_take(const char *journal, int *fd)
{
    const char *slash = strrchr(journal, '/');
    const char *name = slash ? slash + 1 : journal;
    const struct flock own = {.l_type = F_RDLCK,
                              .l_start = (off_t)(stable_hash(0, name, strlen(name)) % INT32_MAX),
                              .l_len = 1};
    struct flock other = {.l_type = F_WRLCK, .l_start = own.l_start, .l_len = 1};
    char *copy = mem_strdup(journal);
    bool is_known;

    *fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    free(copy);
    is_known =
        *fd >= 0 && fcntl(*fd, F_OFD_SETLK, &own) == 0 && fcntl(*fd, F_OFD_GETLK, &other) == 0;
    if (is_known && other.l_type == F_UNLCK)
        return true;
    disk_close(fd);
    *fd = -1;
    return !is_known;
}
