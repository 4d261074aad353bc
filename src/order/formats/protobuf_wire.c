#include "order/formats/protobuf_wire.h"

#include <endian.h>
#include <string.h>

#include "base/varint.h"

#define NUMBER_MAX      ((1U << 29) - 1)
#define GROUP_DEPTH_MAX 100

bool wire_number(struct wire *w, enum wire_type type, uint64_t *bits)
{
    size_t size = type == WIRE_FIXED64 ? 8 : 4;

    if (type == WIRE_VARINT)
        return varint_read(&w->p, w->end, bits);
    if (wire_len(w) < size)
        return false;
    *bits = 0;
    memcpy(bits, w->p, size);
    *bits = le64toh(*bits);
    w->p += size;
    return true;
}

/* Reads one field. Of a group, it reads only the beginning or the end. */
static inline bool read_flat(struct wire *w, struct wire_field *f)
{
    uint64_t tag, len;

    if (!varint_read(&w->p, w->end, &tag) || tag >> 3 == 0 || tag >> 3 > NUMBER_MAX ||
        (tag & 7) > WIRE_FIXED32)
        return false;
    *f = (struct wire_field){.number = (uint32_t)(tag >> 3), .type = (enum wire_type)(tag & 7)};
    if (f->type == WIRE_GROUP || f->type == WIRE_GROUP_END)
        return true;
    if (f->type != WIRE_BYTES)
        return wire_number(w, f->type, &f->bits);
    if (!varint_read(&w->p, w->end, &len) || len > wire_len(w))
        return false;
    f->content = (struct wire){w->p, w->p + len};
    w->p += len;
    return true;
}

/* A group has no length: it lasts until its end, and may hold further groups. */
static bool read_group(struct wire *w, struct wire_field *group)
{
    struct wire_field f = {0};

    group->content.p = w->p;
    for (int depth = 1; depth > 0; depth += (f.type == WIRE_GROUP) - (f.type == WIRE_GROUP_END)) {
        group->content.end = w->p;
        if (depth > GROUP_DEPTH_MAX || !read_flat(w, &f))
            return false;
    }
    return f.number == group->number;
}

int wire_next(struct wire *w, struct wire_field *f)
{
    if (w->p == w->end)
        return 0;
    if (!read_flat(w, f) || f->type == WIRE_GROUP_END)
        return -1;
    return f->type != WIRE_GROUP || read_group(w, f) ? 1 : -1;
}

struct wire_field wire_find(struct wire w, uint32_t number)
{
    struct wire_field found = {0}, f;

    while (wire_next(&w, &f) > 0)
        if (f.number == number)
            found = f;
    return found;
}

bool wire_is_message(struct wire w)
{
    struct wire_field f;
    int rc;

    do
        rc = wire_next(&w, &f);
    while (rc > 0);
    return rc == 0;
}
