#pragma once

#include <stdint.h>

/* Numbers as Protobuf, Avro and base/packing.h write them. Each byte has seven bits of the number,
 * the lowest first, and its eighth bit says that another byte follows. Pure. Inline, because a
 * question to the store may read millions of them. */

#define VARINT_MAX_BYTES 10

/* Reads the number at `*at`, which moves on. Returns false if it does not end before `end`, or
 * within VARINT_MAX_BYTES. */
static inline bool varint_read(const char **at, const char *end, uint64_t *bits)
{
    if (*at != end && (unsigned char)**at < 0x80) { /* most numbers have one byte */
        *bits = (unsigned char)*(*at)++;
        return true;
    }
    *bits = 0;
    for (int shift = 0; shift < 7 * VARINT_MAX_BYTES && *at != end; shift += 7) {
        unsigned char c = (unsigned char)*(*at)++;

        *bits |= (uint64_t)(c & 0x7f) << shift;
        if (c < 0x80)
            return true;
    }
    return false;
}

/* Undoes the "ZigZag" encoding of a signed number, in which the lowest bit is the sign. */
static inline int64_t varint_signed(uint64_t bits)
{
    return (int64_t)(bits >> 1) ^ -(int64_t)(bits & 1);
}
