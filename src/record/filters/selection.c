#include "record/filters/selection.h"

#include <stdlib.h>
#include <string.h>

#include "base/shell_word.h"
#include "base/utf8.h"

#define NAMED_MAX 10 /* values of one filter that match nothing */

static bool is(const char *own, const char *name)
{
    return own && strcmp(own, name) == 0;
}

enum selection_key filter_of_option(const char *option)
{
    enum selection_key key = 0;

    while (key < SELECT_KEYS && !is(filter_table[key].option, option))
        key++;
    return key;
}

enum selection_key filter_of_argument(const char *argument)
{
    enum selection_key key = 0;

    while (key < SELECT_KEYS && !is(filter_table[key].argument, argument))
        key++;
    return key;
}

/* ---- reading ---- */

int selection_reader_add(struct selection_reader *r, enum selection_key key, const char *text,
                         struct err *e)
{
    const struct filter *f = &filter_table[key];
    LOCAL_STRBUF value = {0};

    if (f->is_sorted && r->values[key].count == SELECTION_PLACES_MAX)
        return err_set(e, ERR_USAGE, "a selection may have at most %d %ss", SELECTION_PLACES_MAX,
                       f->noun);
    if (f->read && f->read(r, text, &value, e) < 0)
        return -1;
    if (!f->read && (f->operand || !f->option))
        strbuf_adds(&value, text);
    *array_add(&r->values[key]) = arena_strdup(&r->arena, strbuf_text(&value));
    return 0;
}

void selection_reader_finish(struct selection_reader *r)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        if (filter_table[key].is_sorted)
            selection_sort_places(r->values[key].items, r->values[key].count);
        r->selection.values[key] =
            (struct selection_values){r->values[key].items, r->values[key].count};
    }
    r->selection.rows = &r->rows;
}

void selection_reader_release(struct selection_reader *r)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        free(r->values[key].items);
    file_rows_release(&r->rows);
    arena_release(&r->arena);
    *r = (struct selection_reader){0};
}

/* ---- using ---- */

/* A filter that does not apply to refusals selects none, so it can never widen an action. */
bool selection_key_has(const struct selection *s, enum selection_key key,
                       const struct selectable *r)
{
    const struct filter *f = &filter_table[key];

    if (!selection_uses(s, key))
        return true;
    if (f->fits_all)
        return f->fits_all(s, r);
    ARRAY_EACH (value, &s->values[key]) {
        if (f->fits && f->fits(s, *value, r))
            return true;
    }
    return false;
}

bool selection_has(const struct selection *s, const struct selectable *r)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        if (!selection_key_has(s, key, r))
            return false;
    return true;
}

int64_t selection_time_ms(const struct selection *s, enum selection_key key)
{
    int64_t widest_ms = 0;

    ARRAY_EACH (value, &s->values[key]) {
        int64_t ms = 0;

        rfc3339_parse(*value, strlen(*value), &ms);
        if (!widest_ms || (ms < widest_ms) == (key == SELECT_AFTER))
            widest_ms = ms;
    }
    return widest_ms;
}

bool selection_has_reversed_times(const struct selection *s)
{
    int64_t before_ms = selection_time_ms(s, SELECT_BEFORE);

    return before_ms && selection_time_ms(s, SELECT_AFTER) > before_ms;
}

bool selection_has_reversed_totals(const struct selection *s)
{
    ARRAY_EACH (min, &s->values[SELECT_MIN_TOTAL]) {
        ARRAY_EACH (max, &s->values[SELECT_MAX_TOTAL]) {
            if (strtod(*min, NULL) <= strtod(*max, NULL))
                return false;
        }
    }
    return selection_uses(s, SELECT_MIN_TOTAL) && selection_uses(s, SELECT_MAX_TOTAL);
}

/* ---- as options ---- */

const char *selection_option_name(enum selection_key key)
{
    return filter_table[key].option ? filter_table[key].option : "refusals";
}

const char *selection_first_option(const struct selection *s)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        if (selection_uses(s, key))
            return selection_option_name(key);
    return NULL;
}

void selection_add_options(const struct selection *s, struct strbuf *out)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        ARRAY_EACH (value, &s->values[key]) {
            strbuf_addf(out, " --%s", selection_option_name(key));
            if (!filter_table[key].operand)
                break;
            strbuf_addc(out, **value == '-' ? '=' : ' ');
            if (key == SELECT_AFTER || key == SELECT_BEFORE)
                strbuf_adds(out, *value);
            else
                shell_word_add(out, *value);
        }
    }
}

/* ---- values that match nothing ---- */

static void note_match(struct selection_matches *m, const char *value)
{
    if (value)
        hash_table_get(&m->values, value, strlen(value), 1);
}

void selection_match(struct selection_matches *m, const struct selection *s,
                     const struct selectable *r)
{
    LOCAL_STRBUF row = {0};

    ARRAY_EACH (id, &s->values[SELECT_ORDER]) {
        if (filter_table[SELECT_ORDER].fits(s, *id, r))
            note_match(m, *id);
    }
    if (selection_uses(s, SELECT_PLACE)) {
        note_match(m, r->dead_letter);
        note_match(m, r->record);
        note_match(m, r->latest_record);
    }
    if (selection_uses(s, SELECT_ROW)) {
        file_rows_name(r, &row);
        note_match(m, row.data);
        note_match(m, file_rows_vague_value(s->rows, row.data));
    }
}

static void add_origin(const struct selection *s, enum selection_key key, const char *value,
                       struct strbuf *out)
{
    const struct row_origin *origin = file_rows_origin(s->rows, value);

    if (!origin)
        return;
    strbuf_addf(out, " (line %zu of ", origin->line);
    printable_adds(out, origin->path);
    if (key == SELECT_ROW)
        strbuf_adds(out,
                    "; it may have failed again since, or a spreadsheet has changed its texts");
    strbuf_addc(out, ')');
}

void selection_write_unmatched(const struct selection_matches *m, const struct selection *s,
                               const char *prefix, const char *text, struct strbuf *out)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        const char *noun = filter_table[key].noun;
        size_t count = 0;

        ARRAY_EACH (value, &s->values[key]) {
            if (!noun || hash_table_find(&m->values, *value, strlen(*value)) ||
                count++ >= NAMED_MAX)
                continue;
            strbuf_addf(out, "%s%s ", prefix, noun);
            printable_adds(out, *value);
            strbuf_addf(out, " %s", text);
            add_origin(s, key, *value, out);
            strbuf_addc(out, '\n');
        }
        if (count > NAMED_MAX)
            strbuf_addf(out, "%sthe same holds for %zu more\n", prefix, count - NAMED_MAX);
    }
}
