#include "base/fold.h"

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "base/utf8.h"

/* The base letters of Unicode's decompositions, as Romanian and Vietnamese need them. A dot stands
 * for a letter that has none. */
static const char from_01a0[] = "oo.............uu............................aaiioouuuuuuuuuu.aa"
                                "aa....ggkkoooo..j...gg..nnaa....aaaaeeeeiiiioooorrrruuuusstt..hh";
static const char from_1e00[] = "aabbbbbbccddddddddddeeeeeeeeeeffgghhhhhhhhhhiiiikkkkkkllllllllmm"
                                "mmmmnnnnnnnnoooooooopppprrrrrrrrssssssssssttttttttuuuuuuuuuuvvvv"
                                "wwwwwwwwwwxxxxyyzzzzzzhtwy......aaaaaaaaaaaaaaaaaaaaaaaaeeeeeeee"
                                "eeeeeeeeiiiioooooooooooooooooooooooouuuuuuuuuuuuuuyyyyyyyy......";

static const struct {
    uint32_t code;
    const char *plain;
} spellings[] = {
    {U'ß', "ss"}, {U'æ', "ae"}, {U'œ', "oe"}, {U'þ', "th"}, {U'ĳ', "ij"}, {U'ё', "е"}, {U'й', "и"},
    {U'ά', "α"},  {U'έ', "ε"},  {U'ή', "η"},  {U'ί', "ι"},  {U'ϊ', "ι"},  {U'ΐ', "ι"}, {U'ό', "ο"},
    {U'ύ', "υ"},  {U'ϋ', "υ"},  {U'ώ', "ω"},  {U'ς', "σ"},  {U'’', ""},   {U'´', ""},  {U'ʼ', ""},
};

static bool is_digit(uint32_t code)
{
    return code >= '0' && code <= '9';
}

static uint32_t without_accent(uint32_t code)
{
    char letter = '.';

    if (code - 0x1a0 < sizeof(from_01a0) - 1)
        letter = from_01a0[code - 0x1a0];
    else if (code - 0x1e00 < sizeof(from_1e00) - 1)
        letter = from_1e00[code - 0x1e00];
    return letter == '.' ? utf8_without_accent(code) : (unsigned char)letter;
}

/* The two functions that add a character write at `end`, and return the new end. */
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
    if (code > 0xff00 && code < 0xff5f) /* the wide characters of Japanese keyboards */
        return add_ascii(begin, end, code - 0xfee0);
    if (code >= 0x300 && code < 0x370) /* an accent after its letter, as macOS writes it */
        return end;
    code = utf8_lower(code);
    for (size_t i = 0; i < sizeof(spellings) / sizeof(*spellings); i++)
        if (spellings[i].code == code)
            return stpcpy(end, spellings[i].plain);
    code = without_accent(code);
    if (code < 0x80)
        return add_ascii(begin, end, code);
    if (code < 0xc0 || code >> 8 == 0x20 || code == 0x3000 || !printable_is(code))
        return add_ascii(begin, end, ' '); /* signs, dashes and blanks */
    return end + utf8_encode(code, end);
}

void fold(struct folded *out, const char *text, size_t len)
{
    char *end = out->text;

    for (size_t used; len > 0 && end < out->text + FOLDED_SIZE - 4; text += used, len -= used) {
        uint32_t code = (unsigned char)*text;

        used = code < 0x80 ? 1 : utf8_decode(text, len, &code);
        if (used > 1)
            end = add_other(out->text, end, code);
        else
            end = add_ascii(out->text, end, used ? code : ' ');
        used += used == 0;
    }
    end -= end > out->text && end[-1] == ' ';
    *end = '\0';
    out->len = (size_t)(end - out->text);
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
