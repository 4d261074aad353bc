#include "history/store/ask/store_candidates.h"

#include <stdlib.h>
#include <string.h>

struct asked_word {
    struct search_word spellings[SPELLING_COUNT];
    size_t count;
    enum word_match match;
    bool narrows;
};

void store_candidates_ask(struct candidates *c, struct search_word word, enum word_match match)
{
    *array_add(&c->asked) = (struct asked_word){{word}, 1, match, false};
}

void store_candidates_narrow(struct candidates *c, const struct search_word *words, size_t count,
                             enum word_match match)
{
    struct asked_word asked = {.match = match, .narrows = c->asked.count > 0};

    for (size_t i = 0; i < count; i++)
        if (i == 0 || strcmp(words[i].text, words[0].text) != 0)
            asked.spellings[asked.count++] = words[i];
    *array_add(&c->asked) = asked;
}

static void find(const struct candidates *c, const struct asked_word *asked,
                 struct order_numbers *out)
{
    for (size_t i = 0; i < asked->count; i++)
        word_index_find(&c->store->db, c->volume, asked->spellings[i].text, asked->match, out);
}

static void narrow(struct candidates *c, const struct asked_word *asked)
{
    struct order_numbers found = {0};
    size_t kept = 0;

    find(c, asked, &found);
    order_numbers_sort(&c->waiting);
    ARRAY_EACH (order, &found) {
        if (order_numbers_has(&c->waiting, *order))
            found.items[kept++] = *order;
    }
    found.count = kept;
    free(c->waiting.items);
    c->waiting = found;
}

static bool open_next_volume(struct candidates *c)
{
    struct db *db = &c->store->db;

    if (!c->has_begun) {
        c->first_volume = db_number(db, "SELECT min(n) FROM order_rows", ) >> WORD_VOLUME_BITS;
        c->volume = (db_number(db, "SELECT max(n) FROM order_rows", ) >> WORD_VOLUME_BITS) + 1;
        c->has_begun = true;
    }
    if (--c->volume < c->first_volume || db->error)
        return false;
    ARRAY_EACH (asked, &c->asked) {
        if (!asked->narrows)
            find(c, asked, &c->waiting);
        else if (c->waiting.count > 0)
            narrow(c, asked);
    }
    order_numbers_sort(&c->waiting);
    return true;
}

bool store_candidates_next(struct candidates *c)
{
    struct db_rows rows;

    do {
        while (c->waiting.count == 0)
            if (!open_next_volume(c))
                return false;
        c->order = c->waiting.items[--c->waiting.count];
    } while (c->among && !order_numbers_has(c->among, c->order));
    rows = db_select(&c->store->db,
                     "SELECT since_ms, id, names FROM order_rows WHERE n = ? AND id NOTNULL",
                     DB_INT(c->order));
    if (!db_next(&rows)) {
        db_fail(&c->store->db, DB_DAMAGED, "a word leads to no order");
        return false;
    }
    c->since_ms = db_int(&rows);
    c->id = db_text(&rows);
    c->names = db_text(&rows);
    return true;
}

void store_candidates_release(struct candidates *c)
{
    free(c->asked.items);
    free(c->waiting.items);
}
