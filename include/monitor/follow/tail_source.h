#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/line_reader.h"

/* One open file and how far it was read. */

struct file_line;
struct line_sink;

#define TAIL_MARK     64                 /* bytes */
#define TAIL_LINE_MAX ((size_t)16 << 20) /* longer lines are skipped and counted */

struct tail_source {
    int fd;
    struct stat file;         /* as it was when it was opened */
    uint32_t number;          /* see struct file_line */
    int64_t pos;              /* bytes read, those in `carry` included */
    struct line_reader carry; /* the unfinished last line */
    bool is_skipping;         /* within an oversized line */
    bool is_at_end;           /* the last read found no more bytes */
    bool was_held;            /* its writer's lock was seen */
    char mark[TAIL_MARK];     /* the last bytes before `carry`, to notice a truncation */
    size_t mark_len;
    char head[TAIL_MARK]; /* the file's first bytes, since lines of metrics can all end alike */
    bool has_head;
    int64_t retire_ms; /* monotonic: when to close it; 0 while it has the path */
};

/* One turn of reading: its limits, where the lines go, and what came. */
struct tail_turn {
    const struct clock *clock;
    int64_t until_ms;
    int64_t budget; /* bytes */
    const struct line_sink *sink;
    uint64_t oversized; /* lines skipped, see TAIL_LINE_MAX */
};

/* Opens a regular file. Returns NULL with errno when that fails, or it is not a regular file. */
struct tail_source *tail_source_open(const char *path);
void tail_source_free(struct tail_source *s);

/* Reads to the end or a limit of the turn, passes whole lines on. Returns 0, or -1 with errno. */
int tail_source_read(struct tail_source *s, struct tail_turn *turn);

/* Call it when nobody writes to the file any more: passes its unfinished line on as torn. */
void tail_source_end(const struct tail_source *s, struct tail_turn *turn);

/* True when the file was truncated, so that it has to be read from its start. If only the
 * unfinished line is gone, a writer has removed a torn end: reading continues at its start. */
bool tail_source_was_truncated(struct tail_source *s);

/* Checks whether `s` is the same file as `original`, or a copy. The first bytes must be equal, and
 * so must the bytes last read from `original`. Returns 1 if so, 0 if not, and -1 when `s` cannot
 * be read. */
int tail_source_has_mark_of(const struct tail_source *s, const struct tail_source *original);

/* Before the first reading: begins with the line at this offset. */
void tail_source_seek(struct tail_source *s, int64_t offset);

/* Goes past a whole line and returns true, if that is the next one. */
bool tail_source_pass(struct tail_source *s, const struct file_line *line);
