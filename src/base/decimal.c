#include "base/decimal.h"

#include <stdckdint.h>
#include <stdlib.h>

/* Any larger exponent gives 0 or an overflow. The bound keeps sums with it from overflowing. */
#define EXPONENT_BOUND 1000000
#define SAFE_DIGITS    18 /* always fit into 64 bits */

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* How many digits come before the decimal point once the exponent is applied; may be negative. */
static int64_t digits_before_point(const char *p)
{
    int64_t count = 0;
    long exponent;

    for (; is_digit(*p); p++)
        count++;
    if (*p == '.')
        p++;
    while (is_digit(*p))
        p++;
    if (*p != 'e' && *p != 'E')
        return count;
    exponent = strtol(p + 1, NULL, 10);
    if (exponent > EXPONENT_BOUND || exponent < -EXPONENT_BOUND)
        exponent = exponent > 0 ? EXPONENT_BOUND : -EXPONENT_BOUND;
    return count + exponent;
}

/* `digit` has the sign of the number. */
static bool push_digit(int64_t *v, int digit)
{
    return !ckd_mul(v, *v, 10) && !ckd_add(v, *v, digit);
}

/* Reads what nearly all orders have: a short number without sign, exponent or surplus decimals.
 * Returns false for any other. */
static bool read_simple(const char *p, int scale, int64_t *value)
{
    const char *start = p;
    uint64_t v = 0;

    for (; is_digit(*p); p++)
        v = v * 10 + (uint64_t)(*p - '0');
    if (scale < 0 || p - start + scale > SAFE_DIGITS)
        return false;
    for (p += *p == '.'; scale > 0; scale--)
        v = v * 10 + (is_digit(*p) ? (uint64_t)(*p++ - '0') : 0);
    if (is_digit(*p) || *p == '-' || *p == 'e' || *p == 'E')
        return false;
    *value = (int64_t)v;
    return true;
}

static bool read_any(const char *text, int scale, int64_t *value, bool *exact)
{
    int sign = *text == '-' ? -1 : 1;
    const char *p = text + (*text == '-');
    int64_t wanted = digits_before_point(p) + scale; /* the result has the first `wanted` digits */
    int64_t i = 0;
    int64_t v = 0;
    bool round_up = false;

    for (; is_digit(*p) || *p == '.'; p++) {
        int digit = *p - '0';

        if (*p == '.')
            continue;
        if (i < wanted && !push_digit(&v, sign * digit))
            return false;
        if (i >= wanted && digit)
            *exact = false;
        if (i == wanted)
            round_up = digit >= 5;
        i++;
    }
    for (; v && i < wanted; i++)
        if (!push_digit(&v, 0))
            return false;
    return !ckd_add(value, v, round_up ? sign : 0);
}

bool decimal_read(const char *text, int scale, int64_t *value, bool *exact)
{
    *exact = true;
    return read_simple(text, scale, value) || read_any(text, scale, value, exact);
}
