/* What follows from the column `names` of the orders: their words, and the view `fields`. */

#include "history/store/store_internal.h"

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
    search_words_each(before, file_word, &(struct filing){&s->words, order, false});
    search_words_each(now, file_word, &(struct filing){&s->words, order, true});
    if (s->words.all.count >= CHANGES_MAX)
        word_index_save(&s->db, &s->words);
}

unsigned store_names_fields(const char *names)
{
    unsigned fields = 0;

    for (struct order_name name; order_names_next(&names, &name);)
        if (order_name_is_field(&name))
            fields |= 1U << (name.kind - NAME_FIELD);
    return fields;
}

void store_take_fields(struct store *s)
{
    struct db_rows rows = db_select(
        &s->db, "SELECT a, count FROM tallies WHERE kind = ? AND count > 0", DB_INT(TALLY_FIELDS));
    struct field_gaps *gaps = &s->answers.field_gaps;

    *gaps = (struct field_gaps){0};
    for (unsigned filled = 0; s->options.fields->count > 0 && db_next(&rows);) {
        unsigned fields = (unsigned)db_int(&rows);

        filled |= fields;
        gaps->empty_fields = ~filled;
        gaps->bare_orders += fields ? 0 : db_int(&rows);
    }
}

static void list_fields(void *self, const void *bytes, size_t len, struct db_cells *out)
{
    const struct field_list *fields = ((const struct store *)self)->options.fields;
    LOCAL_STRBUF names = {0};
    unsigned seen = 0;
    const char *rest;

    strbuf_add(&names, len ? bytes : "", len);
    rest = names.data;
    for (struct order_name name; order_names_next(&rest, &name);) {
        size_t field = (size_t)(name.kind - NAME_FIELD);

        if (field >= fields->count)
            continue;
        db_add_row(out, DB_TEXT(fields->items[field].name), DB_INT(name.text - names.data + 1),
                   DB_INT(name.len), DB_INT(!(seen >> field & 1)));
        seen |= 1U << field;
    }
}

void store_names_add_table(struct store *s)
{
    db_add_table(&s->db, "fields_in", "name TEXT, first_byte INT, byte_count INT, is_latest INT",
                 list_fields, s);
}
