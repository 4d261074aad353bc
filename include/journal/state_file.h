#pragma once

#include "base/err.h"
#include "record/lines/checkpoint.h"

/* The file <journal>.state holds a checkpoint of the journal: how far each partition is journaled,
 * and which file that was. It is replaced as a whole: a crash leaves the old one or the new one.
 * `journal` is the path of the journal. */

/* Fills a zeroed `s`, which the caller releases in any case. Returns 1, 0 when there is no such
 * file, or -1 with `e` when it cannot be read or is not valid. */
int state_file_read(const char *journal, struct checkpoint *s, struct err *e);

/* Writes a temporary file, syncs it, renames it and syncs the folder. Where that is not allowed, it
 * writes over the file. Returns 0, -1 with `e`, or 1 with `e` if neither is allowed. */
int state_file_write(const char *journal, const struct checkpoint *s, struct err *e);

/* Fills `device`, `inode`, `length` and `tail_hash` from the file, and `boot_id`. Returns 0, or -1
 * with errno. */
int state_file_identify(int fd, struct checkpoint *state);

/* True when the state describes this file, or the file of which it is a copy. */
bool state_file_matches(int fd, const struct checkpoint *s);

/* True when a tracker has written this file since the system started, and did not stop in an
 * orderly way: it runs, or it was killed. */
bool state_file_is_in_use(const char *journal, int fd);

/* True when the system has started again since the state was saved, and no orderly stop ended the
 * tracker: then blocks of the journal after `length` may be lost, or have an earlier content. */
bool state_file_is_before_boot(const struct checkpoint *s);
