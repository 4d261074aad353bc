/* The bytes are a version (int16) and a count of topics (int32). Each topic has a name with its
 * length (int16), a count (int32), and that many partitions (int32). All are big-endian. */

#include "kafka/member/assignment.h"

#include <string.h>

struct cursor {
    const unsigned char *at; /* NULL: the bytes were too short */
    size_t left;
};

static uint32_t number_at(const unsigned char *at, size_t size)
{
    uint32_t number = 0;

    for (size_t i = 0; at && i < size; i++)
        number = number << 8 | at[i];
    return number;
}

static const unsigned char *take(struct cursor *c, size_t count, size_t size)
{
    const unsigned char *begin = c->at;

    if (!begin || count > c->left / size) {
        c->at = NULL;
        return NULL;
    }
    c->at += count * size;
    c->left -= count * size;
    return begin;
}

static uint32_t take_number(struct cursor *c, size_t size)
{
    return number_at(take(c, 1, size), size);
}

bool assignment_read(struct assignment *a, const void *bytes, int size, const char *topic)
{
    struct cursor c = {bytes, size > 0 ? (size_t)size : 0};

    *a = (struct assignment){0};
    take_number(&c, 2);
    for (uint32_t topics = take_number(&c, 4); topics > 0 && c.at; topics--) {
        size_t len = take_number(&c, 2);
        const unsigned char *name = take(&c, len, 1);
        size_t count = take_number(&c, 4);
        const unsigned char *numbers = take(&c, count, 4);

        if (name && numbers && len == strlen(topic) && memcmp(name, topic, len) == 0)
            *a = (struct assignment){numbers, count};
    }
    return c.at != NULL;
}

uint32_t assignment_partition(const struct assignment *a, size_t i)
{
    return number_at(a->numbers + 4 * i, 4);
}
