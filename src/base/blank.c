#include "base/blank.h"

#include "base/utf8.h"

/* Variation selectors are missing here, because they belong to the emoji before them. */
static const struct {
    uint32_t first, last;
} blanks[] = {
    {0x00a0, 0x00a0}, /* no-break space */
    {0x00ad, 0x00ad}, /* soft hyphen */
    {0x061c, 0x061c}, /* Arabic letter mark */
    {0x1680, 0x1680}, /* Ogham space */
    {0x180e, 0x180e}, /* Mongolian vowel separator */
    {0x2000, 0x200f}, /* spaces of fixed width or none, joiners, marks of direction */
    {0x2028, 0x202f}, /* separators, embeddings, narrow no-break space */
    {0x205f, 0x2069}, /* mathematical space, word joiner, invisible operators, isolates */
    {0x3000, 0x3000}, /* ideographic space */
    {0xfeff, 0xfeff}, /* byte order mark */
};

bool blank_is(uint32_t code)
{
    if (code < 0x80)
        return code == ' ';
    for (size_t i = 0; i < sizeof(blanks) / sizeof(*blanks); i++)
        if (code >= blanks[i].first && code <= blanks[i].last)
            return true;
    return false;
}

/* Returns the length of the first character if that is a blank, and otherwise 0. */
static size_t first_blank(const char *text, size_t len)
{
    uint32_t code = 0;
    size_t used;

    if (len == 0)
        return 0;
    if ((unsigned char)*text < 0x80)
        return *text == ' ';
    used = utf8_decode(text, len, &code);
    return blank_is(code) ? used : 0;
}

size_t blank_at_start(const char *text, size_t len)
{
    size_t at = 0;

    for (size_t used; (used = first_blank(text + at, len - at));)
        at += used;
    return at;
}

size_t blank_at_end(const char *text, size_t len)
{
    size_t end = len;

    while (end > 0) {
        size_t last = end - 1;

        while (last > 0 && ((unsigned char)text[last] & 0xc0) == 0x80) /* within a character */
            last--;
        if (first_blank(text + last, end - last) != end - last)
            break;
        end = last;
    }
    return len - end;
}

const char *blank_trim(const char *text, size_t *len)
{
    size_t start = blank_at_start(text, *len);

    *len -= start;
    *len -= blank_at_end(text + start, *len);
    return text + start;
}
