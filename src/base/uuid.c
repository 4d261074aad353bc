#include "base/uuid.h"

void uuid_text(const void *bytes, char out[UUID_SIZE])
{
    static const char digits[] = "0123456789abcdef";
    const unsigned char *b = bytes;

    for (int i = 0; i < 16; i++) {
        if (i >= 4 && i <= 10 && i % 2 == 0)
            *out++ = '-';
        *out++ = digits[b[i] >> 4];
        *out++ = digits[b[i] & 15];
    }
    *out = '\0';
}
