#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/types.h>

#include "base/err.h"
#include "base/strbuf.h"

/* What the system's calls on files lack. */

static_assert(sizeof(off_t) >= sizeof(int64_t), "a journal may have more than 2 GiB");

/* True for the errors that end once there is room again. */
bool disk_is_full(int error);

bool disk_is_same_file(const struct stat *a, const struct stat *b);

/* True when `path` leads to `file`. */
bool disk_is_file_at(const char *path, const struct stat *file);

/* Returns the part of `path` after its last slash. basename differs between C libraries. */
const char *disk_file_name(const char *path);

/* ---- opening and closing ---- */

/* The type of a local descriptor that is closed when its block ends: LOCAL_FD fd = open(...); */
#define LOCAL_FD [[gnu::cleanup(disk_close)]] int

/* Closes `*fd` unless it is -1. errno stays as it is. */
void disk_close(const int *fd);

/* The mode of a file without a predecessor: it holds customers' data. */
#define FILE_MODE 0640

/* Opens the file, or creates it as the successor of the open file `former` (-1: none). */
int disk_open(const char *path, int flags, int former);

/* Opens a file without a name, which disappears when it is closed, in $TMPDIR or /var/tmp. Returns
 * -1 with `e` on failure. */
int disk_temporary(struct err *e);

/* ---- reading ---- */

/* Appends up to `max` bytes of the file, from `offset` on, to `out`. Returns what pread returns,
 * but is not interrupted by signals. */
ssize_t disk_read(int fd, int64_t offset, size_t max, struct strbuf *out);

/* Appends the bytes [from, to), or fewer if the file ends before. Returns 0, or -1 with errno. */
int disk_read_range(int fd, int64_t from, int64_t to, struct strbuf *out);

/* Returns the offset at which the last `rows` whole lines of a file of `size` bytes begin. With
 * `rows` 0: the end of the last one. Returns 0 if there are fewer, or -1 with errno. */
int64_t disk_find_row(int fd, int64_t size, int rows);

/* ---- writing ---- */

/* Writes all bytes. Returns how many were written; if less than `len`, errno says why. */
size_t disk_write(int fd, const char *bytes, size_t len);

/* Replaces the file atomically, through `path`.tmp, which is synced before. Who could read the
 * former file can read the new one; without one it gets `mode`. Returns 0, or -1 with errno. */
int disk_replace(const char *path, const struct strbuf *text, mode_t mode);

/* True if the folder of the file is there and allows this, as access(2) names it: W_OK for files to
 * be made there. */
bool disk_folder_allows(const char *path, int mode);

/* Syncs the folder of the file to which `path` leads, also by symbolic links, so that the name of a
 * new file survives power loss. Returns 0, or -1 with errno. */
int disk_sync_folder(const char *path);
