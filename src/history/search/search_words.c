#include "history/search/search_words.h"

#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"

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

/* Chinese, Japanese and Korean names are written with or without a blank, so a word may begin at
 * any character. Returns the bytes of such a character at `text`, and otherwise 0. */
static size_t east_asian_len(const char *text)
{
    uint32_t code = 0;
    size_t len = (unsigned char)*text < 0xe3 ? 0 : utf8_decode(text, strnlen(text, 4), &code);
    bool is_east_asian = (code >= 0x3000 && code < 0xa000) || (code >= 0xac00 && code < 0xd7b0) ||
                         (code >= 0xf900 && code < 0xfb00) || (code >= 0xff66 && code < 0xffa0) ||
                         (code >= 0x20000 && code < 0x40000);

    return is_east_asian ? len : 0;
}

/* Arabic names such as Abd Allah are written as one word or as two. */
static bool is_arabic(const char *text)
{
    return (unsigned char)*text >= 0xd8 && (unsigned char)*text <= 0xdb;
}

static bool has_optional_blanks(const char *text)
{
    return is_arabic(text) || east_asian_len(text) > 0;
}

static bool is_ascii(const char *text, size_t len)
{
    for (size_t i = 0; i < len; i++)
        if ((unsigned char)text[i] >= 0x80)
            return false;
    return true;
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

/* Folding joins O'Connor to one word, but people also ask for Connor. Folds what follows the next
 * apostrophe, and moves `rest` there. Returns false if there is none. */
static bool fold_after_apostrophe(struct order_name *rest, struct folded *out)
{
    static const char *const apostrophes[] = {"'", "’", "ʼ", "´"};

    for (size_t at = 1; at < rest->len; at++) {
        for (size_t i = 0; i < sizeof(apostrophes) / sizeof(*apostrophes); i++) {
            size_t end = at + strlen(apostrophes[i]);

            if (end >= rest->len || memcmp(rest->text + at, apostrophes[i], end - at) != 0)
                continue;
            rest->text += end;
            rest->len -= end;
            fold(out, rest->text, rest->len);
            return true;
        }
    }
    return false;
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

/* Files what only a loose text asks for. */
static void file_variants(const struct order_name *name, const struct folded *words,
                          void (*take)(void *self, const char *word), void *self)
{
    struct folded spelled;
    const char *plain = words->text;

    fold_spelled_out(&spelled, name->text, name->len);
    for (const char *word = spelled.text; *word; word = next_word(word), plain = next_word(plain)) {
        size_t len = strcspn(word, " ");

        if (len != strcspn(plain, " "))
            take(self, search_word(WORD_OF_VALUE, word, len).text);
        if (is_arabic(word) && word[len]) {
            struct folded rest, joined;

            fold(&rest, word, strlen(word));
            fold_compact(&joined, &rest);
            take(self, search_word(WORD_OF_VALUE, joined.text, joined.len).text);
        }
    }
    for (const char *c = words->text; *c; c++)
        if (east_asian_len(c) > 0)
            take(self, search_word(WORD_OF_VALUE, c, east_asian_len(c)).text);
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
    if (!is_ascii(name->text, name->len))
        file_variants(name, &words, take, self);
    for (struct order_name rest = *name; fold_after_apostrophe(&rest, &words);)
        if (words.len > 0)
            take(self, search_word(WORD_OF_VALUE, words.text, words.len).text);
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

/* People without an ü on their keyboard type ue, and the shop may have stored a plain u. */
static void shorten(struct folded *out, const struct folded *words)
{
    size_t len = 0;

    for (const char *c = words->text; *c; c++)
        if (*c != 'e' || len == 0 || !strchr("aou", c[-1]))
            out->text[len++] = *c;
    out->len = len < TYPED_PART_MIN ? 0 : len;
    out->text[out->len] = '\0';
}

void typed_text_init(struct typed_text *t, const char *typed)
{
    const struct folded *compact = &t->compact[SPELLING_TYPED];

    t->is_loose = false;
    fold(&t->words[SPELLING_TYPED], typed, strlen(typed));
    fold_spelled_out(&t->words[SPELLING_LONG], typed, strlen(typed));
    shorten(&t->words[SPELLING_SHORT], &t->words[SPELLING_TYPED]);
    for (size_t i = 0; i < SPELLING_COUNT; i++)
        fold_compact(&t->compact[i], &t->words[i]);
    if (last_digits(t->digits, typed, strlen(typed)) < TYPED_PART_MIN ||
        strspn(compact->text, DIGITS) < compact->len)
        *t->digits = '\0';
}

bool typed_text_loosen(struct typed_text *t)
{
    const char *text = t->words[SPELLING_LONG].text;

    t->is_loose =
        strstr(text, "ae") || strstr(text, "oe") || strstr(text, "ue") || strstr(text, "aa");
    for (const char *c = text; *c; c++)
        t->is_loose |= has_optional_blanks(c);
    return t->is_loose;
}

size_t typed_text_spellings(const struct typed_text *t)
{
    return t->is_loose ? SPELLING_COUNT : 1;
}

/* One word of a text, in each of its spellings. */
struct typed_word {
    const char *at[SPELLING_COUNT];
};

static struct typed_word first_typed_word(const struct typed_text *t)
{
    struct typed_word word;

    for (size_t i = 0; i < SPELLING_COUNT; i++)
        word.at[i] = t->words[i].text;
    return word;
}

static void next_typed_word(struct typed_word *word)
{
    for (size_t i = 0; i < SPELLING_COUNT; i++)
        word->at[i] = next_word(word->at[i]);
}

void typed_text_each_choice(const struct typed_text *t, bool is_whole,
                            void (*take)(void *self, const struct word_choice *choice), void *self)
{
    for (struct typed_word w = first_typed_word(t); *w.at[SPELLING_TYPED]; next_typed_word(&w)) {
        const char *c = w.at[SPELLING_TYPED];
        struct word_choice choice = {.may_go_on = !is_whole || (t->is_loose && is_arabic(c))};

        if (t->is_loose && east_asian_len(c) > 0) {
            for (size_t len; (len = east_asian_len(c)) > 0; c += len)
                take(self, &(struct word_choice){{search_word(WORD_OF_VALUE, c, len)}, .count = 1});
            continue;
        }
        for (size_t i = 0; i < typed_text_spellings(t); i++)
            if (*w.at[i])
                choice.words[choice.count++] =
                    search_word(WORD_OF_VALUE, w.at[i], strcspn(w.at[i], " "));
        take(self, &choice);
    }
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
    for (size_t i = 0; i < typed_text_spellings(t); i++) {
        const struct folded *typed = &t->compact[i];
        bool must_end = is_whole || i == SPELLING_SHORT;

        if (typed->len > 0 && strncmp(compact.text, typed->text, typed->len + must_end) == 0)
            return true;
    }
    return false;
}

struct wanted_word {
    const char *text;
    size_t len;
    bool is_whole, is_loose;
};

static bool begins_with(const char *text, const struct wanted_word *w)
{
    for (size_t i = 0; i < w->len; i++, text++) {
        if (w->is_loose && *text == ' ' && has_optional_blanks(text + 1))
            text++;
        if (*text != w->text[i])
            return false;
    }
    return !w->is_whole || *text == ' ' || *text == '\0';
}

static bool has_word(const struct folded *words, const struct wanted_word *w)
{
    bool may_be_inside = w->is_loose && !w->is_whole && east_asian_len(w->text) > 0;

    for (const char *at = words->text; *at; at = may_be_inside ? at + 1 : next_word(at))
        if (begins_with(at, w))
            return true;
    return false;
}

static bool name_has_word(const struct order_name *name, const struct wanted_word *w)
{
    struct folded words;

    if (w->len == 0 || !is_value(name) || is_code(name->text, name->len))
        return false;
    fold(&words, name->text, name->len);
    if (has_word(&words, w))
        return true;
    for (struct order_name rest = *name; fold_after_apostrophe(&rest, &words);)
        if (has_word(&words, w))
            return true;
    if (!w->is_loose)
        return false;
    fold_spelled_out(&words, name->text, name->len);
    return has_word(&words, w);
}

static bool find_word(const char *names, const struct wanted_word *w, struct order_name *found)
{
    while (order_names_next(&names, found))
        if (name_has_word(found, w))
            return true;
    return false;
}

static bool matches_word(const char *names, const struct wanted_word *w, struct strbuf *matched)
{
    struct order_name name, second;

    if (find_word(names, w, &name)) {
        order_names_add(matched, name.kind, name.text, name.len);
        return true;
    }
    /* An East Asian name without a blank may be in two fields, or stored with its parts swapped. */
    for (size_t cut = east_asian_len(w->text); w->is_loose && cut > 0 && cut < w->len; cut++) {
        const struct wanted_word head = {w->text, cut, .is_whole = true, .is_loose = true};
        const struct wanted_word tail = {w->text + cut, w->len - cut, w->is_whole,
                                         .is_loose = true};

        if (east_asian_len(tail.text) == 0 || !find_word(names, &head, &name) ||
            !find_word(names, &tail, &second))
            continue;
        order_names_add(matched, name.kind, name.text, name.len);
        order_names_add(matched, second.kind, second.text, second.len);
        return true;
    }
    return false;
}

/* The words may be in any order, and in different fields, such as first name and last name. */
static bool matches_words(const struct typed_text *t, const char *names, bool is_whole,
                          struct strbuf *matched)
{
    for (struct typed_word w = first_typed_word(t); *w.at[SPELLING_TYPED]; next_typed_word(&w)) {
        bool is_found = false;

        for (size_t i = 0; !is_found && i < typed_text_spellings(t); i++) {
            const struct wanted_word wanted = {w.at[i], strcspn(w.at[i], " "),
                                               is_whole || i == SPELLING_SHORT, t->is_loose};

            is_found = matches_word(names, &wanted, matched);
        }
        if (!is_found)
            return false;
    }
    return true;
}

/* The stored name may lack a blank that was typed. */
static bool matches_joined(const struct typed_text *t, const char *names, bool is_whole,
                           struct strbuf *matched)
{
    const struct folded *joined = &t->compact[SPELLING_TYPED];

    return t->is_loose && has_optional_blanks(joined->text) &&
           matches_word(names, &(struct wanted_word){joined->text, joined->len, is_whole, true},
                        matched);
}

bool typed_text_matches(const struct typed_text *t, const char *names, bool is_whole,
                        struct strbuf *matched)
{
    strbuf_reset(matched);
    if (t->words[SPELLING_TYPED].len < (is_whole ? 1 : TYPED_PART_MIN))
        return false;
    if (matches_joined(t, names, is_whole, matched) || matches_words(t, names, is_whole, matched))
        return true;
    strbuf_reset(matched);
    for (struct order_name name; matched->len == 0 && order_names_next(&names, &name);)
        if (matches_code(t, &name, is_whole) || (!is_whole && matches_ending(t, &name)))
            order_names_add(matched, name.kind, name.text, name.len);
    return matched->len > 0;
}
