#pragma once

#include <stddef.h>

#include "base/err.h"

/* A growing byte string. A zeroed struct is an empty one. `data` is NULL or ends in a NUL that
 * `len` does not count. Check the size of untrusted input: no memory ends the program. */
struct strbuf {
    char *data;
    size_t len;
    size_t cap;
};

/* The type of a local string that is released when its block ends: LOCAL_STRBUF text = {0}; */
#define LOCAL_STRBUF [[gnu::cleanup(strbuf_release)]] struct strbuf

/* Makes room for `extra` more bytes, so that appending them does not move `data`. */
void strbuf_reserve(struct strbuf *sb, size_t extra);

void strbuf_add(struct strbuf *sb, const char *bytes, size_t len);
void strbuf_adds(struct strbuf *sb, const char *text);
void strbuf_addc(struct strbuf *sb, char c);
[[gnu::format(printf, 2, 3)]] void strbuf_addf(struct strbuf *sb, const char *fmt, ...);

/* Appends the shortest decimal form that is read as the same number: as a float, or a double. */
void strbuf_add_number(struct strbuf *sb, double number, bool is_float);

/* Appends the content of a file. Returns 0, or -1 with ERR_USAGE when it cannot be read, or is
 * larger than `max` bytes: "too large for <purpose>". The error does not name the file. */
int strbuf_add_file(struct strbuf *sb, const char *path, size_t max, const char *purpose,
                    struct err *e);

/* Shortens the string to `len` bytes. */
void strbuf_cut(struct strbuf *sb, size_t len);

/* Returns `data`, or "" if that is NULL; borrowed until the next change. */
const char *strbuf_text(const struct strbuf *sb);

/* Returns the bytes, which the caller frees, and leaves `sb` empty. Never NULL. */
char *strbuf_take(struct strbuf *sb);

/* Empties the string and keeps its memory. */
void strbuf_reset(struct strbuf *sb);

/* Frees the memory; `sb` is empty and usable again. */
void strbuf_release(struct strbuf *sb);
