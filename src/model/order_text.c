#include "model/order_text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/rfc3339.h"

#define NUMBER_LONGEST 48

/* Any larger exponent gives 0 or an overflow. The bound keeps sums with it from overflowing. */
#define EXPONENT_BOUND 1000000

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
    return !__builtin_mul_overflow(*v, 10, v) && !__builtin_add_overflow(*v, digit, v);
}

bool decimal_read(const char *text, int scale, int64_t *value, bool *exact)
{
    int sign = *text == '-' ? -1 : 1;
    const char *p = text + (*text == '-');
    int64_t wanted = digits_before_point(p) + scale; /* the result has the first `wanted` digits */
    int64_t i = 0;
    int64_t v = 0;
    bool round_up = false;

    *exact = true;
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
    return !__builtin_add_overflow(v, round_up ? sign : 0, value);
}

bool order_amount_is(const char *text, size_t len)
{
    bool has_point = false, ends_with_digit = false;

    for (size_t i = len > 0 && *text == '-'; i < len; i++) {
        bool is_point = text[i] == '.' && ends_with_digit && !has_point;

        if (!is_point && !is_digit(text[i]))
            return false;
        has_point |= is_point;
        ends_with_digit = !is_point;
    }
    return ends_with_digit;
}

/* Each unit has its range, so that the count tells the unit: seconds from 1979 to 2286,
 * milliseconds over the same years, and so on. Between them are dates without a zone, such as
 * 20261221 and 20261221101500. */
static int64_t read_count(const char *text)
{
    int64_t count, ms = 0;
    bool exact;

    if (!decimal_read(text, 0, &count, &exact))
        return -1;
    for (; count >= INT64_C(10000000000); count /= 1000)
        ms = count;
    if (count < 300000000)
        return -1;
    return ms > 0 || decimal_read(text, 3, &ms, &exact) ? ms : -1;
}

int64_t order_time_read(const char *text, size_t len)
{
    char count[NUMBER_LONGEST];
    int64_t ms;

    if (rfc3339_parse(text, len, &ms) == 0)
        return ms;
    if (len >= sizeof(count) || !order_amount_is(text, len))
        return -1;
    memcpy(count, text, len);
    count[len] = '\0';
    return read_count(count);
}

int currency_decimals(const char *currency)
{
    char code[] = "---"; /* in capitals: strcasestr is too slow for each line of a journal */

    for (size_t i = 0; strlen(currency) == 3 && i < 3; i++)
        code[i] = (char)toupper((unsigned char)currency[i]);
    if (strstr("BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF", code))
        return 0;
    return strstr("BHD IQD JOD KWD LYD OMR TND", code) ? 3 : 2;
}
