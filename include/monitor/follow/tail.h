#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/strbuf.h"
#include "history/files/file_line.h"
#include "monitor/counts/file_state.h"

/* Follows a file of lines to which another program appends, like `tail -F`. The file may not exist
 * yet, and may be renamed and created again, copied and truncated, or deleted. A line is passed on
 * once, when its newline has been written. */

struct tail;

/* Follows `path` (copied), which need not exist. Opens nothing before the first tail_poll, which
 * updates `status`, as all later ones do. `status` must exist as long as the tail. */
struct tail *tail_new(const char *path, struct reader *status);
void tail_free(struct tail *t);

/* Closes all files, and leaves the status as it is. No poll may follow. `t` may be NULL. */
void tail_close(struct tail *t);

/* Reads new lines, at most 16 MiB and for at most 20 ms, and passes them to `sink`. Returns 1 when
 * more is waiting (call again soon), 0 at the end. Failures are in the status. The path is tried
 * again every 500 ms. An unreadable file is dropped 12 s after another took its name. */
int tail_poll(struct tail *t, const struct clock *clock, const struct line_sink *sink);

/* Opens the file before the first tail_poll, to choose where to begin. Returns NULL if there is no
 * file yet. The source belongs to the tail. */
struct tail_source *tail_open(struct tail *t, const struct clock *clock);

/* Somebody else has read a rotated file up to `offset`. If its writer may not have noticed the
 * rotation yet, the tail follows it from there for a while, as if it had seen the rotation. */
void tail_take_renamed(struct tail *t, const char *path, const struct stat *file, int64_t offset,
                       const struct clock *clock);

/* Somebody else has read this whole line of `file`. If it is the tail's next line, the tail goes
 * past it, sets `line->file`, and returns true. */
bool tail_pass(struct tail *t, const struct stat *file, struct file_line *line);

/* Says that this other reader has come to the end of the file. If the tail has passed a line since
 * its last poll, the next poll leaves the newer lines to that reader. */
void tail_leave_to_other(struct tail *t);

/* Appends `len` bytes at `offset` of the file `number` (see struct file_line) to `out`. Returns 0,
 * or -1 when that file is no longer open or the bytes are gone. */
int tail_read_at(const struct tail *t, uint32_t number, int64_t offset, size_t len,
                 struct strbuf *out);

/* True if a tracker on this machine holds the lock of the journal at `path`. */
bool tail_has_writer(const char *path);
