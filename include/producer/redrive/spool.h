#pragma once

#include <stdint.h>

#include "base/arena.h"
#include "base/strbuf.h"
#include "record/message.h"

/* Keeps the key, the value and the headers of the records that a redrive has yet to send. These may
 * be more than the memory holds, so all but the newest go to a temporary file. If that file cannot
 * be written, they stay in memory. A zeroed struct is empty. */
struct spool {
    struct strbuf newest; /* the bytes after those in the file */
    int64_t file_bytes;
    int fd; /* valid if the file has bytes */
    bool stays_in_memory;
};

/* Where a record is in the spool. */
struct spooled {
    int64_t at;
    size_t len;
};

struct spooled spool_add(struct spool *s, const struct message *m);

/* Sets key, value and headers of `out` to copies in the arena. Returns 0, or -1 with `e`. */
int spool_read(const struct spool *s, struct spooled where, struct arena *arena,
               struct message *out, struct err *e);

void spool_release(struct spool *s);
