#pragma once

#include <stdint.h>

#include "base/clock.h"
#include "base/disk.h"
#include "base/err.h"
#include "base/file_watch.h"
#include "base/strbuf.h"

/* The file of the journal. It is locked, so that only one tracker writes to it, and readers only
 * ever see whole lines grow in it. Not thread-safe. */
struct written_file {
    char *path;
    int fd;
    int64_t saved; /* how many of its bytes are durable lines, or others wrote before */
    const struct clock *clock;
    struct file_watch watch;
};

/* Opens or creates the file at `path` and locks it. Returns 0, or -1 with `e` when it cannot be
 * opened, is not a regular file, or another tracker has locked it. Release `f` with
 * journal_file_close in any case. */
int journal_file_open(struct written_file *f, const char *path, const struct clock *clock,
                      struct err *e);

/* Switches to the file that the path names now, and creates it if there is none. A torn line at its
 * end is moved to another file, whose name is appended to `moved_to`. `lines` is NULL unless the
 * old file was deleted or replaced: then the lines that the new one lacks are appended to it, and
 * the caller writes them first. Returns 1; 0 when the path still names the same file; -1 with `e`
 * when the file cannot be used: then the old one stays open. */
int journal_file_reopen(struct written_file *f, struct strbuf *lines, struct strbuf *moved_to,
                        struct err *e);

/* The end of a journal that is not trusted is kept, but out of the way of readers. Moves the bytes
 * [from, to), the end of the open journal at `path`, to a new file, <path>.torn-<time>. Returns 0
 * and appends that file's name to `moved_to`, or -1 with `e`. With ERR_FULL nothing has changed. */
int journal_file_move_end(const char *path, int fd, int64_t from, int64_t to,
                          struct strbuf *moved_to, struct err *e);

/* True when `other` names the journal at `path`, also by a link, its state file or a torn end. */
bool journal_file_owns(const char *path, const char *other);

/* Closes. Accepts a zeroed struct. */
void journal_file_close(struct written_file *f);

/* ---- the lock ---- */

/* A tracker locks its journal, so that no other one writes to it. The lock belongs to the open
 * file: it ends when that is closed, or when the process ends in any way. Unlike flock, it can be
 * checked by readers without taking it. */

/* Locks a file open for writing. Returns 0, or -1 with errno: EWOULDBLOCK when it is locked. */
int journal_lock_take(int fd);

/* Returns 1 when the file is locked through another open file, 0 when no lock is known to this
 * machine, -1 with errno when that cannot be found out. `fd` need only be open for reading. */
int journal_lock_is_held(int fd);

/* Fills `e` after journal_lock_take failed, by errno. For EWOULDBLOCK the text has the pid of the
 * process that holds the lock, if it can be found: that takes the same user or root. Returns -1. */
int journal_lock_refuse(int fd, struct err *e);
