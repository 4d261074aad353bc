#include "record/commits/word_number.h"

#include <string.h>

#define DIGIT_BITS 5
#define MORE       (1U << DIGIT_BITS) /* in a digit: another digit follows */
#define DIGITS_MAX 13

static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

void word_number_add(struct strbuf *out, uint64_t n)
{
    for (; n >= MORE; n >>= DIGIT_BITS)
        strbuf_addc(out, digits[MORE | (n & (MORE - 1))]);
    strbuf_addc(out, digits[n]);
}

bool word_number_read(const char **at, const char *end, uint64_t *n)
{
    *n = 0;
    for (unsigned i = 0; i < DIGITS_MAX && *at < end; i++) {
        const char *digit = memchr(digits, *(*at)++, sizeof(digits) - 1);
        uint64_t bits = digit ? (uint64_t)(digit - digits) : 0;

        if (!digit || (bits & (MORE - 1)) > UINT64_MAX >> (i * DIGIT_BITS))
            return false;
        *n |= (bits & (MORE - 1)) << (i * DIGIT_BITS);
        if (bits < MORE)
            return true;
    }
    return false;
}
