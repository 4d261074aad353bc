#include "base/stable_hash.h"

#include <endian.h>
#include <string.h>

uint64_t stable_hash_number(uint64_t x)
{
    x += UINT64_C(0x9e3779b97f4a7c15);
    x = (x ^ (x >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    x = (x ^ (x >> 27)) * UINT64_C(0x94d049bb133111eb);
    return x ^ (x >> 31);
}

uint64_t stable_hash(uint64_t h, const char *bytes, size_t len)
{
    uint64_t part;
    size_t i = 0;

    for (; i + sizeof(part) <= len; i += sizeof(part)) {
        memcpy(&part, bytes + i, sizeof(part));
        h = (h ^ le64toh(part)) * UINT64_C(0x9e3779b97f4a7c15);
        h ^= h >> 32;
    }
    part = 0;
    for (size_t k = len; k > i; k--)
        part = part << 8 | (unsigned char)bytes[k - 1];
    return stable_hash_number(h ^ part ^ (uint64_t)len << 56);
}
