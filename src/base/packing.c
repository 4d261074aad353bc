#include "base/packing.h"

#include <string.h>

void pack_numbers(struct strbuf *out, const int64_t *numbers, size_t count)
{
    char *to;

    strbuf_reserve(out, count * VARINT_MAX_BYTES);
    to = out->data + out->len;
    for (size_t i = 0; i < count; i++) {
        uint64_t n = (uint64_t)numbers[i] << 1 ^ (numbers[i] < 0 ? UINT64_MAX : 0);

        for (; n >= 0x80; n >>= 7)
            *to++ = (char)(n | 0x80);
        *to++ = (char)n;
    }
    *to = '\0';
    out->len = (size_t)(to - out->data);
}

void pack_bytes(struct strbuf *out, const char *text, size_t len)
{
    PACK_NUMBERS(out, text ? (int64_t)len : -1);
    if (!text)
        return;
    strbuf_add(out, text, len);
    strbuf_addc(out, '\0');
}

void pack_text(struct strbuf *out, const char *text)
{
    pack_bytes(out, text, text ? strlen(text) : 0);
}

struct unpacker unpack_begin(const void *bytes, size_t len)
{
    const char *start = bytes ? bytes : "";

    return (struct unpacker){.at = start, .end = start + len};
}

const char *unpack_text(struct unpacker *u, size_t *len)
{
    int64_t size = unpack_number(u);
    const char *text = u->at;

    u->is_damaged |= size >= 0 && (size >= u->end - u->at || text[size] != '\0');
    if (size < 0 || u->is_damaged)
        text = NULL;
    else
        u->at += size + 1;
    if (len)
        *len = text ? (size_t)size : 0;
    return text;
}

void unpack_raw(struct unpacker *u, void *out, size_t size)
{
    u->is_damaged |= size > (size_t)(u->end - u->at);
    if (u->is_damaged) {
        memset(out, 0, size);
        return;
    }
    memcpy(out, u->at, size);
    u->at += size;
}
