#pragma once

#include "history/search/search_words.h"
#include "history/store/ask/store_asker.h"
#include "history/store/tables/word_index.h"

/* Goes through the orders that are filed under some words, from the one that the store got last:
 *
 *     LOCAL_CANDIDATES c = {.store = s};
 *
 *     store_candidates_ask(&c, word, WORD_BEGINS);
 *     while (store_candidates_next(&c)) */
struct candidates {
    struct store *store;
    const struct order_numbers *among; /* sorted; all other orders are left out. May be NULL. */

    /* The present one. Its texts are valid until any other is read. */
    int64_t order, since_ms;
    const char *id, *names;

    ARRAY(struct asked_word) asked;
    struct order_numbers waiting;
    int64_t volume, first_volume;
    bool has_begun;
};
#define LOCAL_CANDIDATES [[gnu::cleanup(store_candidates_release)]] struct candidates

/* The first adds the orders with a word. The second keeps only those of all so far that have one of
 * up to SPELLING_COUNT words; as the first question, it adds them. */
void store_candidates_ask(struct candidates *c, struct search_word word, enum word_match match);
void store_candidates_narrow(struct candidates *c, const struct search_word *words, size_t count,
                             enum word_match match);

bool store_candidates_next(struct candidates *c);
void store_candidates_release(struct candidates *c);
