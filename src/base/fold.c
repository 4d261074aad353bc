#include "base/fold.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"

static const struct {
    uint32_t code;
    const char *plain;
} spellings[] = {
    {U'ß', "ss"}, {U'æ', "ae"}, {U'œ', "oe"}, {U'þ', "th"}, {U'ς', "σ"}, {U'’', ""}, {U'ʼ', ""},
};

/* Writers leave out the hamza and the dots of a last letter, and the keyboards for Persian and Urdu
 * have their own codes for some letters. */
static const struct {
    uint32_t first, last;
    uint32_t plain; /* 0: nothing */
} arabic[] = {
    {0x60c, 0x60c, ' '},   /* comma */
    {0x622, 0x623, 0x627}, /* alef with madda, or with hamza above */
    {0x624, 0x624, 0x648}, /* waw with hamza */
    {0x625, 0x625, 0x627}, /* alef with hamza below */
    {0x626, 0x626, 0x64a}, /* yeh with hamza */
    {0x629, 0x629, 0x647}, /* teh marbuta */
    {0x640, 0x640, 0},     /* tatweel, which only stretches a word */
    {0x649, 0x649, 0x64a}, /* alef maksura */
    {0x64b, 0x65f, 0},     /* vowels and other marks */
    {0x670, 0x670, 0},     /* alef as a mark */
    {0x671, 0x673, 0x627}, /* alef with wasla, or with a wavy hamza */
    {0x6a9, 0x6aa, 0x643}, /* Persian kaf */
    {0x6be, 0x6be, 0x647}, /* heh of Urdu */
    {0x6c0, 0x6c3, 0x647}, /* heh of Persian and Urdu */
    {0x6cc, 0x6cc, 0x64a}, /* Persian yeh */
    {0x6d2, 0x6d3, 0x64a}, /* yeh of Urdu */
    {0x6d5, 0x6d5, 0x647}, /* heh as a vowel */
};

static bool is_digit(uint32_t code)
{
    return code >= '0' && code <= '9';
}

/* Returns 0 for a character that is left out. */
static uint32_t plain_arabic(uint32_t code)
{
    for (size_t i = 0; i < sizeof(arabic) / sizeof(*arabic); i++)
        if (code >= arabic[i].first && code <= arabic[i].last)
            return arabic[i].plain;
    return fold_digit(code);
}

/* Forms ask for the reading of a name in hiragana, or in wide or narrow katakana. Kanji are not
 * folded: they differ from kana, from their variants, and from their simplified forms. */
static uint32_t as_katakana(uint32_t code)
{
    return code >= U'ぁ' && code <= U'ゖ' ? code + (U'ァ' - U'ぁ') : code;
}

/* The functions that add a character write at `end`, and return the new end. */
static inline char *add_ascii(const char *begin, char *end, uint32_t code)
{
    if (is_digit(code) || ((code | 0x20) >= 'a' && (code | 0x20) <= 'z'))
        *end++ = (char)(code | 0x20);
    else if (code != '\'' && end > begin && end[-1] != ' ')
        *end++ = ' ';
    return end;
}

static char *add_other(const char *begin, char *end, uint32_t code)
{
    if (code == 0x301 && end > begin && end[-1] == ' ') /* ´ as an apostrophe */
        return end - 1;
    if (code >= 0x300 && code < 0x370) /* an accent that forms no letter */
        return end;
    for (size_t i = 0; i < sizeof(spellings) / sizeof(*spellings); i++)
        if (spellings[i].code == code)
            return stpcpy(end, spellings[i].plain);
    code = code >> 8 == 0x06 ? plain_arabic(code) : utf8_without_accent(code);
    if (code == 0)
        return end;
    if (code < 0x80)
        return add_ascii(begin, end, code);
    if (code < 0xc0 || code >> 8 == 0x20 || code == U'・' || code == 0xfffd || !printable_is(code))
        return add_ascii(begin, end, ' '); /* signs, dashes and blanks */
    return end + utf8_encode(as_katakana(code), end);
}

static char *add_spelled_out(const char *begin, char *end, uint32_t code)
{
    end = add_other(begin, end, code);
    if (code == U'ä' || code == U'ö' || code == U'ü' || code == U'ø')
        *end++ = 'e';
    else if (code == U'å')
        *end++ = 'a';
    return end;
}

static inline void fold_with(struct folded *out, const char *text, size_t len,
                             char *(*add)(const char *begin, char *end, uint32_t code))
{
    char *end = out->text, *normal = NULL;

    if (!utf8_is_ascii(text, len) && !(text = normal = utf8_normalize(text, len, &len)))
        mem_die();
    for (size_t used; len > 0 && end < out->text + FOLDED_SIZE - 4; text += used, len -= used) {
        uint32_t code = (unsigned char)*text;

        used = code < 0x80 ? 1 : utf8_decode(text, len, &code);
        if (used > 1)
            end = add(out->text, end, utf8_lower(code));
        else
            end = add_ascii(out->text, end, used ? code : ' ');
        used += used == 0;
    }
    end -= end > out->text && end[-1] == ' ';
    *end = '\0';
    out->len = (size_t)(end - out->text);
    free(normal);
}

void fold(struct folded *out, const char *text, size_t len)
{
    fold_with(out, text, len, add_other);
}

void fold_spelled_out(struct folded *out, const char *text, size_t len)
{
    fold_with(out, text, len, add_spelled_out);
}

void fold_compact(struct folded *out, const struct folded *words)
{
    bool is_in_number = false;
    size_t len = 0;

    for (const unsigned char *c = (const unsigned char *)words->text; *c; c++) {
        if (*c == ' ' || (*c == '0' && !is_in_number && is_digit(c[1 + (c[1] == ' ')])))
            continue;
        is_in_number = is_digit(*c);
        out->text[len++] = (char)*c;
    }
    out->text[len] = '\0';
    out->len = len;
}
