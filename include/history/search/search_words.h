#pragma once

#include "base/fold.h"
#include "record/filters/order_names.h"

/* The words under which an order is filed, and what a typed text matches. A word only leads to
 * candidates; their names decide. Pure.
 *
 *     SO-0118            #so118  <811os
 *     Zoë Müller         =zoe muller  =muller  =mueller
 *     森川 健太          =森川 健太  =健太  =森  =川  =健  =太
 *     zoe@shop.example   =zoeshopexample
 *     +49 171 5550       =491715550  <055517194 */

enum word_kind { WORD_OF_ID = '#', WORD_BACKWARDS = '<', WORD_OF_VALUE = '=' };

struct search_word {
    char text[32]; /* its kind first; a longer word is cut */
};

struct search_word search_word(enum word_kind kind, const char *folded, size_t len);

/* The word of an id, and the first word of a field's value. */
struct search_word search_word_of_id(enum word_kind kind, const char *id);
struct search_word search_word_of_value(const char *value);

/* Calls `take` with each word of an order. Lines without an id are no order, and have none. */
void search_words_each(const char *names, void (*take)(void *self, const char *word), void *self);

#define TYPED_PART_MIN 3 /* bytes; a shorter text matches only a whole word */

enum spelling {
    SPELLING_TYPED,
    SPELLING_LONG,  /* mueller for Müller */
    SPELLING_SHORT, /* muller for Mueller; only for whole words, or Joel would find Jolanda */
    SPELLING_COUNT,
};

struct typed_text {
    struct folded words[SPELLING_COUNT], compact[SPELLING_COUNT]; /* all but the first may be "" */
    char digits[FOLDED_SIZE]; /* "" unless the text is a number that may be the end of another */
    bool is_loose;
};

void typed_text_init(struct typed_text *t, const char *typed);

/* Lets the text match the usual variants of a name, too: each word in any of its spellings, and
 * Arabic and East Asian names with other blanks. Returns false if it has no variants. */
bool typed_text_loosen(struct typed_text *t);

/* Returns how many of the spellings count, from the first one on. */
size_t typed_text_spellings(const struct typed_text *t);

/* An order must be filed under one of these words, or under a longer one if `may_go_on`. */
struct word_choice {
    struct search_word words[SPELLING_COUNT];
    size_t count;
    bool may_go_on;
};

/* Calls `take` with each choice that an order must meet if the text is to match word by word. */
void typed_text_each_choice(const struct typed_text *t, bool is_whole,
                            void (*take)(void *self, const struct word_choice *choice), void *self);

/* Returns the digits with which a matching number must end; "" if the text is no number. */
const char *typed_text_ending(const struct typed_text *t);

/* True if the text matches some of an order's names, which then replace the content of `matched`.
 * With `is_whole`, the beginning of a word and the end of a number do not count. */
bool typed_text_matches(const struct typed_text *t, const char *names, bool is_whole,
                        struct strbuf *matched);
