/* Files an order under the words of its names. */

#include "history/store/load/store_loader.h"

#include <string.h>

#include "history/search/search_words.h"

#define CHANGES_MAX 200000 /* they take 64 bytes each */

struct filing {
    struct word_changes *changes;
    int64_t order;
    bool adds;
};

static void file_word(void *self, const char *word)
{
    const struct filing *f = self;

    word_index_change(f->changes, word, f->order, f->adds);
}

void store_names_replace(struct store *s, int64_t order, const char *before, const char *now)
{
    if (strcmp(before, now) == 0)
        return;
    search_words_each(before, file_word, &(struct filing){&s->loader->words, order, false});
    search_words_each(now, file_word, &(struct filing){&s->loader->words, order, true});
    if (s->loader->words.all.count >= CHANGES_MAX)
        word_index_save(&s->db, &s->loader->words);
}
