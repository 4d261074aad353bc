#include "base/words.h"

#include <ctype.h>

static bool is_allowed(unsigned char c, unsigned allowed)
{
    if (c >= 0x80)
        return allowed & WORDS_NON_ASCII;
    if (isdigit(c))
        return allowed & WORDS_DIGITS;
    return isalpha(c);
}

bool words_is_boundary(const char *name, size_t at, unsigned allowed)
{
    unsigned char before = at > 0 ? (unsigned char)name[at - 1] : 0;
    unsigned char after = (unsigned char)name[at];

    if (!is_allowed(before, allowed) || !is_allowed(after, allowed))
        return true;
    return islower(before) && isupper(after);
}

bool words_next(const char **rest, unsigned allowed, const char **word, size_t *len)
{
    while (**rest && !is_allowed((unsigned char)**rest, allowed))
        ++*rest;
    if (!**rest)
        return false;
    *word = *rest;
    *len = 1;
    while (!words_is_boundary(*word, *len, allowed))
        ++*len;
    *rest += *len;
    return true;
}
