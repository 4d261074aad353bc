#include "base/uuid.h"

#include <string.h>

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

bool uuid_is_text(const char *text)
{
    for (int i = 0; i < UUID_SIZE - 1; i++) {
        bool is_dash = i == 8 || i == 13 || i == 18 || i == 23;

        if (!text[i] || !strchr(is_dash ? "-" : "0123456789abcdefABCDEF", text[i]))
            return false;
    }
    return !text[UUID_SIZE - 1];
}

bool uuid_traceparent(const char *uuid, char out[TRACEPARENT_SIZE])
{
    static const char form[] = "00-tttttttttttttttttttttttttttttttt-pppppppppppppppp-01";
    char *trace_id = out + 3;
    char *parent_id = trace_id + 33;
    size_t n = 0;

    memcpy(out, form, TRACEPARENT_SIZE);
    for (const char *c = uuid; *c && n < 32; c++) {
        if (*c == '-')
            continue;
        if (!((*c >= '0' && *c <= '9') || (*c >= 'a' && *c <= 'f')))
            return false;
        trace_id[n++] = *c;
    }
    if (n != 32)
        return false;
    memcpy(parent_id, trace_id + 16, 16);
    return memcmp(parent_id, "0000000000000000", 16) != 0;
}
