#include "history/search/search.h"

#include <stdlib.h>
#include <string.h>

#include "story/story_retrying.h"

static void release_stories(struct stories *stories)
{
    ARRAY_EACH (story, stories)
        story_release(story);
    free(stories->items);
}

void search_release(struct search *s)
{
    release_stories(&s->orders);
    release_stories(&s->related);
    free(s->matches.items);
    arena_release(&s->arena);
    *s = (struct search){0};
}

void search_add_similar_ids(const struct search *s, struct strbuf *out)
{
    enum { NAMED = 5 };
    struct trace_names ids = {0};

    for (int i = 0; i < s->similar.count; i++)
        if (!s->similar.items[i].is_customer)
            trace_names_add_once(&ids, s->similar.items[i].id);
    for (size_t i = s->related.count; i-- > 0 && ids.count <= NAMED;)
        if (s->related.items[i].id)
            trace_names_add_once(&ids, s->related.items[i].id);
    ARRAY_EACH (match, &s->matches)
        trace_names_add_once(&ids, match->id);
    for (size_t i = 0; i < ids.count && i < NAMED; i++)
        strbuf_addf(out, "%s%s", i > 0 ? ", " : "", ids.items[i]);
    if (ids.count > NAMED)
        strbuf_adds(out, " and more");
    trace_names_release(&ids);
}

const char *search_kind_name(const struct search *s, int kind)
{
    if ((size_t)(kind - NAME_FIELD) < s->fields->count)
        return s->fields->items[kind - NAME_FIELD].name;
    if (kind == NAME_NUMBER || kind == NAME_PART)
        return kind == NAME_NUMBER ? "number" : "part";
    return kind == NAME_CUSTOMER ? "customer" : "id";
}

const char *search_shown_names(const struct search *s, const char *id, const char *names,
                               struct arena *arena)
{
    LOCAL_STRBUF shown = {0};
    struct order_name name;

    ARRAY_EACH (match, &s->matches)
        if (strcmp(match->id, id) == 0)
            return arena_strdup(arena, match->names);
    for (const char *rest = names; order_names_next(&rest, &name);)
        if (order_name_is(&name, s->id))
            order_names_add(&shown, name.kind, name.text, name.len);
    for (const char *rest = names; order_names_next(&rest, &name);)
        order_names_add(&shown, name.kind, name.text, name.len);
    return arena_strdup(arena, strbuf_text(&shown));
}

bool search_shows_all(const struct search *s, const struct story *story)
{
    return story->facts.count <= SEARCH_EVENTS_MAX && (!s->is_large || story->facts.items[0]->text);
}

size_t search_latest(const struct story *s)
{
    for (size_t i = s->facts.count; i-- > 0;) {
        const struct fact *f = s->facts.items[i];

        if (f->kind != FACT_COPY &&
            (fact_step(f) || fact_is(f, FACT_IS_NOT_TAKEN | FACT_IS_TOMBSTONE)))
            return i;
    }
    return s->facts.count - 1;
}

const struct fact *search_row(const struct story *s)
{
    const struct refusal *open = story_open_refusal(s);
    const struct fact *unfinished = story_retrying(s) ? story_retrying(s) : story_unconfirmed(s);

    ARRAY_EACH (f, &s->facts) {
        if (open && (*f)->refusal == open)
            return *f;
    }
    return unfinished ? unfinished : s->facts.items[search_latest(s)];
}

static bool has_text_in(const struct story *story, size_t field)
{
    char value[ORDER_ID_SIZE];

    ARRAY_EACH (f, &story->facts) {
        if (order_names_find((*f)->names, NAME_FIELD + (int)field, value))
            return true;
    }
    return false;
}

/* A fact has neither arrays and objects, nor the path of a value. */
bool search_fields_need_lines(const struct search *s, const struct story *story)
{
    for (size_t i = 0; i < s->fields->count; i++)
        if (!has_text_in(story, i))
            return true;
    return s->fields->place_count > s->fields->count;
}

static void find_texts(const struct field_list *fields, const struct story *story,
                       struct line_fields *out)
{
    struct line_fields found;

    ARRAY_EACH (f, &story->facts) {
        if ((*f)->text)
            line_fields_read(&found, fields, &(*f)->text->parsed);
        for (size_t k = 0; k < fields->place_count; k++) {
            if (!(*f)->text)
                order_names_find((*f)->names, NAME_FIELD + (int)fields->places[k].field,
                                 out->values[k]);
            else if (*found.values[k])
                memcpy(out->values[k], found.values[k], sizeof(found.values[k]));
        }
    }
}

static bool add_json(const struct field_list *fields, const struct story *story, size_t place,
                     struct strbuf *out)
{
    for (size_t i = story->facts.count; i-- > 0;) {
        const struct fact_line *line = story->facts.items[i]->text;

        if (line && line_fields_add_json(fields, place, &line->parsed, out))
            return true;
    }
    return false;
}

static bool is_listed(const struct search_fields *list, const char *name, const char *value)
{
    for (size_t i = 0; i < list->count; i++)
        if (list->items[i].name == name && strcmp(list->items[i].value, value) == 0)
            return true;
    return false;
}

static void add_field(struct search_fields *out, struct search_field field, struct arena *arena)
{
    if (!*field.value || is_listed(out, field.name, field.value))
        return;
    field.value = arena_strdup(arena, field.value);
    out->items[out->count++] = field;
}

static void add_latest_list(const struct field_list *fields, const struct story *story,
                            size_t field, struct arena *arena, struct search_fields *out)
{
    const char *rest = NULL;
    char value[ORDER_ID_SIZE];
    size_t count = 0;

    ARRAY_EACH (f, &story->facts)
        if (order_names_find((*f)->names, NAME_FIELD + (int)field, value))
            rest = (*f)->names;
    for (struct order_name name; order_names_next(&rest, &name);)
        if (name.kind == NAME_FIELD + (int)field && count++ < FIELD_VALUES_MAX)
            add_field(out,
                      (struct search_field){fields->items[field].name,
                                            order_name_copy(&name, value), false},
                      arena);
}

void search_fields(const struct search *s, const struct story *story, struct arena *arena,
                   struct search_fields *out)
{
    const struct field_place *places = s->fields->places;
    struct line_fields texts = {0};
    size_t room = 1;

    for (size_t i = 0; i < s->fields->place_count; i++)
        room += places[i].is_list ? FIELD_VALUES_MAX + 1 : 1;
    *out = (struct search_fields){.items = arena_alloc(arena, room * sizeof(*out->items))};
    find_texts(s->fields, story, &texts);
    for (size_t i = 0; i < s->fields->place_count; i++) {
        LOCAL_STRBUF json = {0};
        bool is_json = !*texts.values[i] && add_json(s->fields, story, i, &json);
        const char *name = s->fields->items[places[i].field].name;

        add_field(out, (struct search_field){name, is_json ? json.data : texts.values[i], is_json},
                  arena);
        if (places[i].is_list)
            add_latest_list(s->fields, story, places[i].field, arena, out);
    }
}

static int by_time(const void *left, const void *right)
{
    struct fact *const *a = *(struct fact *const *const *)left;
    struct fact *const *b = *(struct fact *const *const *)right;

    return (*a)->at_ms != (*b)->at_ms ? COMPARE((*a)->at_ms, (*b)->at_ms) : COMPARE(a, b);
}

struct search_timeline search_timeline(const struct story *s)
{
    struct search_timeline timeline = {0};
    size_t first = s->facts.count > SEARCH_EVENTS_MAX ? s->facts.count - SEARCH_EVENTS_MAX : 0;

    for (size_t i = first; i < s->facts.count; i++)
        *array_add(&timeline) = &s->facts.items[i];
    array_sort(&timeline, by_time);
    return timeline;
}
