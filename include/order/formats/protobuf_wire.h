#pragma once

#include <stddef.h>
#include <stdint.h>

/* Protobuf's encoding, as far as it can be read without a schema: a message is a row of fields,
 * each with a number and either 64 bits or some bytes. Pure. */

enum wire_type {
    WIRE_VARINT = 0,
    WIRE_FIXED64 = 1,
    WIRE_BYTES = 2,
    WIRE_GROUP = 3, /* an older form of a message within a message */
    WIRE_GROUP_END = 4,
    WIRE_FIXED32 = 5,
};

/* The bytes that remain to be read. */
struct wire {
    const char *p;
    const char *end;
};

struct wire_field {
    uint32_t number;
    enum wire_type type;
    uint64_t bits;       /* of the three types of numbers, else 0 */
    struct wire content; /* of WIRE_BYTES and WIRE_GROUP, else empty */
};

static inline size_t wire_len(const struct wire *w)
{
    return w->p ? (size_t)(w->end - w->p) : 0;
}

/* Reads a number of one of the three types. Returns false if the bytes end before it does. */
bool wire_number(struct wire *w, enum wire_type type, uint64_t *bits);

/* Returns 1 with the next field, 0 at the end, or -1 if the bytes are no Protobuf. */
int wire_next(struct wire *w, struct wire_field *f);

/* Returns the last field with this number, or a zeroed one: Protobuf's default for each type. */
struct wire_field wire_find(struct wire w, uint32_t number);

/* True if the bytes are a row of fields, and nothing else. */
bool wire_is_message(struct wire w);
