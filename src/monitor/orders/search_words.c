#include "monitor/orders/search_words.h"

#include <string.h>
#include <sys/param.h>

#define DIGITS       "0123456789"
#define PHONE_DIGITS 7 /* a phone number has at least so many without its country */

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* Returns the word after this one, or the end of the text. */
static const char *next_word(const char *word)
{
    word = strchrnul(word, ' ');
    return word + (*word == ' ');
}

/* A code has no words: it is an e-mail address, or a phone, tracking or other number. */
static bool is_code(const char *text, size_t len)
{
    size_t digits = 0;
    size_t blanks = 0;

    if (memchr(text, '@', len))
        return true;
    for (size_t i = 0; i < len; i++) {
        digits += is_digit(text[i]);
        blanks += text[i] == ' ';
    }
    return digits > 0 && (blanks == 0 || 2 * digits >= len - blanks);
}

/* Some shops know their customers by name or by e-mail address. */
static bool is_value(const struct order_name *name)
{
    return order_name_is_field(name) ||
           (name->kind == NAME_CUSTOMER &&
            (memchr(name->text, '@', name->len) || !is_code(name->text, name->len)));
}

/* ---- filing ---- */

struct search_word search_word(enum word_kind kind, const char *folded, size_t len)
{
    struct search_word word = {{(char)kind}};
    size_t kept = MIN(len, sizeof(word.text) - 2);

    for (size_t i = 0; i < kept; i++)
        word.text[i + 1] = folded[kind == WORD_BACKWARDS ? len - 1 - i : i];
    return word;
}

struct search_word search_word_of_id(enum word_kind kind, const char *id)
{
    struct folded words, compact;

    fold(&words, id, strlen(id));
    fold_compact(&compact, &words);
    return search_word(kind, compact.text, compact.len);
}

struct search_word search_word_of_value(const char *value)
{
    struct folded words;

    if (is_code(value, strlen(value)))
        return search_word_of_id(WORD_OF_VALUE, value);
    fold(&words, value, strlen(value));
    return search_word(WORD_OF_VALUE, words.text, words.len);
}

static void file_name(const struct order_name *name, void (*take)(void *self, const char *word),
                      void *self)
{
    bool is_field = order_name_is_field(name);
    struct folded words, compact;
    const char *word = words.text;

    fold(&words, name->text, name->len);
    fold_compact(&compact, &words);
    if (!is_field)
        take(self, search_word(WORD_OF_ID, compact.text, compact.len).text);
    if (is_field ? compact.len > 0 && is_digit(compact.text[compact.len - 1])
                 : name->kind != NAME_PART)
        take(self, search_word(WORD_BACKWARDS, compact.text, compact.len).text);
    if (!is_value(name))
        return;
    if (is_code(name->text, name->len)) {
        take(self, search_word(WORD_OF_VALUE, compact.text, compact.len).text);
        return;
    }
    do
        take(self, search_word(WORD_OF_VALUE, word, strlen(word)).text);
    while (*(word = next_word(word)));
}

void search_words_each(const char *names, void (*take)(void *self, const char *word), void *self)
{
    struct order_name name;

    if (!order_names_next(&names, &name) || name.kind != NAME_ID)
        return;
    do
        file_name(&name, take, self);
    while (order_names_next(&names, &name));
}

/* ---- what was typed ---- */

/* Writes the digits at the end of a text, without the 0 of "+49 (0)171". Returns their number. */
static size_t last_digits(char out[FOLDED_SIZE], const char *text, size_t len)
{
    const char *zero = memmem(text, len, "(0)", 3);
    const char *rest = zero ? zero + 3 : text;
    struct folded parts[2];
    size_t count = 0;

    fold(&parts[0], text, zero ? (size_t)(zero - text) : 0);
    fold(&parts[1], rest, len - (size_t)(rest - text));
    for (size_t i = 0; i < 2; i++) {
        for (const char *c = parts[i].text; *c && count < FOLDED_SIZE - 1; c++) {
            if (is_digit(*c))
                out[count++] = *c;
            else if (*c != ' ')
                count = 0;
        }
    }
    out[count] = '\0';
    return count;
}

void typed_text_init(struct typed_text *t, const char *typed)
{
    fold(&t->words, typed, strlen(typed));
    fold_compact(&t->compact, &t->words);
    if (last_digits(t->digits, typed, strlen(typed)) < TYPED_PART_MIN ||
        strspn(t->compact.text, DIGITS) < t->compact.len)
        *t->digits = '\0';
}

bool typed_text_respell(struct typed_text *t)
{
    char text[FOLDED_SIZE] = "";
    size_t len = 0;

    for (const char *c = t->words.text; *c; c++)
        if (*c != 'e' || len == 0 || !strchr("aou", c[-1]))
            text[len++] = *c;
    if (len == t->words.len || len < TYPED_PART_MIN)
        return false;
    typed_text_init(t, text);
    return true;
}

const char *typed_text_ending(const struct typed_text *t)
{
    size_t len = strlen(t->digits);

    return t->digits + len - MIN(len, PHONE_DIGITS);
}

/* ---- matching ---- */

static bool ends_with(const char *text, const char *end, size_t min)
{
    size_t len = strlen(end);

    return len >= min && len <= strlen(text) && strcmp(text + strlen(text) - len, end) == 0;
}

/* A phone number has either its country or a 0 in front, and the caller may say the other form. */
static bool matches_ending(const struct typed_text *t, const struct order_name *name)
{
    char digits[FOLDED_SIZE];

    if (!*t->digits || name->kind == NAME_PART || name->kind == NAME_CUSTOMER)
        return false;
    last_digits(digits, name->text, name->len);
    if (ends_with(digits, t->digits, 0))
        return true;
    return order_name_is_field(name) &&
           (ends_with(digits, t->digits + strspn(t->digits, "0"), PHONE_DIGITS) ||
            ends_with(t->digits, digits + strspn(digits, "0"), PHONE_DIGITS));
}

static bool matches_code(const struct typed_text *t, const struct order_name *name, bool is_whole)
{
    struct folded words, compact;

    if (is_value(name) ? !is_code(name->text, name->len)
                       : name->kind != NAME_NUMBER && name->kind != NAME_PART)
        return false;
    fold(&words, name->text, name->len);
    fold_compact(&compact, &words);
    return strncmp(compact.text, t->compact.text, t->compact.len + is_whole) == 0;
}

static bool has_word(const struct order_name *name, const char *wanted, bool is_whole)
{
    size_t len = strcspn(wanted, " ");
    struct folded words;

    if (!is_value(name) || is_code(name->text, name->len))
        return false;
    fold(&words, name->text, name->len);
    for (const char *word = words.text; *word; word = next_word(word))
        if (strncmp(word, wanted, len) == 0 && (!is_whole || strcspn(word, " ") == len))
            return true;
    return false;
}

/* The words may be in any order, and in different fields, such as first name and last name. */
static bool matches_words(const struct typed_text *t, const char *names, bool is_whole,
                          struct strbuf *matched)
{
    for (const char *word = t->words.text; *word; word = next_word(word)) {
        const char *rest = names;
        struct order_name name;

        do {
            if (!order_names_next(&rest, &name))
                return false;
        } while (!has_word(&name, word, is_whole));
        order_names_add(matched, name.kind, name.text, name.len);
    }
    return true;
}

bool typed_text_matches(const struct typed_text *t, const char *names, bool is_whole,
                        struct strbuf *matched)
{
    strbuf_reset(matched);
    if (t->words.len < (is_whole ? 1 : TYPED_PART_MIN))
        return false;
    if (matches_words(t, names, is_whole, matched))
        return true;
    strbuf_reset(matched);
    for (struct order_name name; matched->len == 0 && order_names_next(&names, &name);)
        if (matches_code(t, &name, is_whole) || (!is_whole && matches_ending(t, &name)))
            order_names_add(matched, name.kind, name.text, name.len);
    return matched->len > 0;
}
