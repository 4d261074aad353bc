#pragma once

#include <sys/stat.h>

#include "base/packing.h"
#include "record/lines/journal_line.h"

/* What health counts of some journal lines, in about 15 bytes for each. The store writes the digest
 * while it reads the current journal. A monitor that starts later counts from the digest, and so
 * does not read these lines again. Pure. */

/* A zeroed struct is empty. */
struct digest {
    struct strbuf bytes;
    int64_t end, time_ms, offset; /* of the last line */
    struct strbuf topics;         /* that were named so far, each with a newline after it */
};

/* Adds the line that has `len` bytes at `at` in its file. `line` is NULL if it cannot be parsed. */
void digest_add(struct digest *d, int64_t at, size_t len, const struct journal_line *line);
void digest_release(struct digest *d);

struct digest_sink {
    /* Gets what digest_add has got. Of the texts, the line has only topic, error and reason. */
    void (*line)(void *self, int64_t at, size_t len, const struct journal_line *line);
    void *self;
};

/* Passes the lines on. Returns false if the bytes are damaged. */
bool digest_read(const void *bytes, size_t len, const struct digest_sink *sink);

/* Where the digests of the journals are kept. */
struct digest_source {
    /* Returns the offset up to which the lines of the file have digests. */
    int64_t (*known_to)(void *self, const struct stat *file);

    /* Reads the digest that has the line at `offset`. Returns where it ends; 0 if there is none. */
    int64_t (*recall)(void *self, const struct stat *file, int64_t offset,
                      const struct digest_sink *sink);
    void *self; /* NULL: there are none */
};
