/* libFuzzer target: the words of an order, and what a typed text matches. The input is the typed
 * text, and then a line for each name, which begins with its kind. Corpus:
 * tests/fuzz/corpus/search_words; dictionary: search_words.dict.
 *
 * Each word has a kind and fits into the index. What matches as a whole also matches as a part,
 * unless it is too short for that, and the names that have matched match by themselves. */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "history/search/search_words.h"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_word(void *, const char *word)
{
    EXPECT(*word == WORD_OF_ID || *word == WORD_BACKWARDS || *word == WORD_OF_VALUE);
    EXPECT(strlen(word) < sizeof(struct search_word) && !strchr(word, '\n'));
}

static void check_matches(const struct typed_text *t, const char *names)
{
    LOCAL_STRBUF whole = {0}, part = {0}, again = {0};
    bool is_whole = typed_text_matches(t, names, true, &whole);
    bool is_part = typed_text_matches(t, names, false, &part);

    EXPECT(strspn(typed_text_ending(t), "0123456789") == strlen(typed_text_ending(t)));
    EXPECT(is_part || !is_whole || t->words[SPELLING_TYPED].len < TYPED_PART_MIN);
    EXPECT(!is_part || typed_text_matches(t, strbuf_text(&part), false, &again));
}

static bool is_kind(int kind)
{
    return strchr("cinp", kind) || order_name_is_field(&(struct order_name){.kind = kind});
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = mem_strndup((const char *)data, size);
    char *rest = text;
    const char *typed = strsep(&rest, "\n");
    LOCAL_STRBUF names = {0};
    struct typed_text t;

    for (const char *line; (line = strsep(&rest, "\n"));)
        if (*line && is_kind(*line))
            order_names_add(&names, *line, line + 1, strnlen(line + 1, ORDER_ID_SIZE - 1));
    search_words_each(names.data, check_word, NULL);
    check_word(NULL, search_word_of_id(WORD_OF_ID, typed).text);
    check_word(NULL, search_word_of_value(typed).text);
    typed_text_init(&t, typed);
    check_matches(&t, names.data);
    if (typed_text_loosen(&t))
        check_matches(&t, names.data);
    free(text);
    return 0;
}
