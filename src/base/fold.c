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

/* The narrow katakana of banks and older systems, from U+FF66 on. */
static const uint32_t narrow_kana[] =
    U"ヲァィゥェォャュョッーアイウエオカキクケコサシスセソタチツテト"
    U"ナニヌネノハヒフヘホマミムメモヤユヨラリルレロワン\u3099\u309a";

/* Syllables are numbered by first consonant, vowel and last consonant. */
#define HANGUL_FIRST  0xac00
#define HANGUL_COUNT  11172
#define HANGUL_VOWELS 21
#define HANGUL_ENDS   28 /* the first is none */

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
    if (code - 0xff66 < sizeof(narrow_kana) / sizeof(*narrow_kana) - 1)
        return narrow_kana[code - 0xff66];
    return code >= U'ぁ' && code <= U'ゖ' ? code + (U'ァ' - U'ぁ') : code;
}

/* macOS writes ゴ as コ with a mark, and a Korean syllable letter by letter. Returns the one
 * character for both, or 0. */
static uint32_t compose(uint32_t before, uint32_t code)
{
    bool is_ha = before >= U'ハ' && before <= U'ホ' && (before - U'ハ') % 3 == 0;
    bool is_ka = before >= U'カ' && before <= U'チ' && (before - U'カ') % 2 == 0;

    if (code == 0x3099 && before == U'ウ')
        return U'ヴ';
    if (code == 0x3099 && (is_ha || is_ka || before == U'ツ' || before == U'テ' || before == U'ト'))
        return before + 1;
    if (code == 0x309a && is_ha)
        return before + 2;
    if (before >= 0x1100 && before <= 0x1112 && code - 0x1161 < HANGUL_VOWELS)
        return HANGUL_FIRST + ((before - 0x1100) * HANGUL_VOWELS + code - 0x1161) * HANGUL_ENDS;
    if (before - HANGUL_FIRST < HANGUL_COUNT && (before - HANGUL_FIRST) % HANGUL_ENDS == 0 &&
        code - 0x11a8 < HANGUL_ENDS - 1)
        return before + 1 + code - 0x11a8;
    return 0;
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

static char *add_letter(const char *begin, char *end, uint32_t code)
{
    const size_t len = 3; /* of each character that takes part in a composition */
    uint32_t before = 0, both = 0;

    if ((size_t)(end - begin) >= len && utf8_decode(end - len, len, &before) == len)
        both = compose(before, code);
    if (both)
        return end - len + utf8_encode(both, end - len);
    return end + utf8_encode(code, end);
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
    code = code >> 8 == 0x06 ? plain_arabic(code) : without_accent(code);
    if (code == 0)
        return end;
    if (code < 0x80)
        return add_ascii(begin, end, code);
    if (code < 0xc0 || code >> 8 == 0x20 || code == 0x3000 || code == U'・' || code == U'･' ||
        !printable_is(code))
        return add_ascii(begin, end, ' '); /* signs, dashes and blanks */
    return add_letter(begin, end, as_katakana(code));
}

static char *add_spelled_out(const char *begin, char *end, uint32_t code)
{
    uint32_t small = utf8_lower(code);
    bool is_umlaut = small == U'ä' || small == U'ö' || small == U'ü' || small == U'ø';

    end = add_other(begin, end, code);
    if (is_umlaut || (code == 0x308 && end > begin && strchr("aou", end[-1])))
        *end++ = 'e';
    else if (small == U'å' || (code == 0x30a && end > begin && end[-1] == 'a'))
        *end++ = 'a';
    return end;
}

static inline void fold_with(struct folded *out, const char *text, size_t len,
                             char *(*add)(const char *begin, char *end, uint32_t code))
{
    char *end = out->text;

    for (size_t used; len > 0 && end < out->text + FOLDED_SIZE - 4; text += used, len -= used) {
        uint32_t code = (unsigned char)*text;

        used = code < 0x80 ? 1 : utf8_decode(text, len, &code);
        if (used > 1)
            end = add(out->text, end, code);
        else
            end = add_ascii(out->text, end, used ? code : ' ');
        used += used == 0;
    }
    end -= end > out->text && end[-1] == ' ';
    *end = '\0';
    out->len = (size_t)(end - out->text);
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
