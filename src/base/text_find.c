#include "base/text_find.h"

#include <endian.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#define CASE_BIT 0x20

typedef char sixteen __attribute__((vector_size(16)));

/* Unlike tolower, this does not depend on the locale. */
static int lower(char c)
{
    return c >= 'A' && c <= 'Z' ? c | CASE_BIT : c;
}

static bool is_at(const char *text, const char *needle, size_t len)
{
    for (size_t i = 0; i < len; i++)
        if (text[i] != needle[i] && lower(text[i]) != lower(needle[i]))
            return false;
    return true;
}

/* Compares sixteen bytes with `c`. Some bytes that are no letters match wrongly. */
static sixteen may_be(const char *text, char c)
{
    sixteen bytes;

    memcpy(&bytes, text, sizeof(bytes));
    return (sixteen)((bytes | CASE_BIT) == (char)(c | CASE_BIT));
}

/* Only places at which the first, the middle and the last byte fit are compared with the needle. */
const char *text_find(const char *text, size_t len, const char *needle, size_t needle_len)
{
    const size_t middle = needle_len / 2;
    const size_t last = needle_len - 1;
    size_t at = 0;

    if (needle_len == 0)
        return text;
    for (; at + last + sizeof(sixteen) <= len; at += sizeof(sixteen)) {
        sixteen fits = may_be(text + at, needle[0]) & may_be(text + at + middle, needle[middle]) &
                       may_be(text + at + last, needle[last]);
        uint64_t halves[2];

        memcpy(halves, &fits, sizeof(fits));
        if (!(halves[0] | halves[1]))
            continue;
        for (size_t half = 0; half < 2; half++) {
            uint64_t marks = le64toh(halves[half]) & UINT64_C(0x0101010101010101);

            for (; marks; marks &= marks - 1) {
                const char *p = text + at + half * 8 + __builtin_ctzll(marks) / 8;

                if (is_at(p, needle, needle_len))
                    return p;
            }
        }
    }
    for (; at + last < len; at++)
        if (is_at(text + at, needle, needle_len))
            return text + at;
    return NULL;
}
