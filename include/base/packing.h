#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "base/varint.h"

/* Numbers and texts in few bytes, for a cache. A number near 0 takes one byte, so pack differences
 * where you can. Unpack the values in the order in which they were packed. Pure. */

void pack_numbers(struct strbuf *out, const int64_t *numbers, size_t count);
#define PACK_NUMBERS(out, ...)                        \
    pack_numbers(out, (const int64_t[]){__VA_ARGS__}, \
                 sizeof((const int64_t[]){__VA_ARGS__}) / sizeof(int64_t))

/* The text may be NULL. */
void pack_bytes(struct strbuf *out, const char *text, size_t len);
void pack_text(struct strbuf *out, const char *text);

/* Reading beyond the end gives zeros and NULL, and sets `is_damaged`. */
struct unpacker {
    const char *at, *end;
    bool is_damaged;
};

struct unpacker unpack_begin(const void *bytes, size_t len);

static inline bool unpack_has_more(const struct unpacker *u)
{
    return u->at != u->end && !u->is_damaged;
}

/* Inline, because a question may unpack millions of numbers. */
static inline int64_t unpack_number(struct unpacker *u)
{
    uint64_t bits;

    if (varint_read(&u->at, u->end, &bits))
        return varint_signed(bits);
    u->is_damaged = true;
    return 0;
}

/* Returns the text, which lies in the packed bytes and ends in a NUL. `len` may be NULL. */
const char *unpack_text(struct unpacker *u, size_t *len);

/* Copies bytes that strbuf_add has appended. */
void unpack_raw(struct unpacker *u, void *out, size_t size);
