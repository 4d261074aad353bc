#include "monitor/orders/search.h"

#include <stdlib.h>
#include <string.h>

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

const char *search_kind_name(const struct search *s, int kind)
{
    if ((size_t)(kind - NAME_FIELD) < s->fields->count)
        return s->fields->items[kind - NAME_FIELD].name;
    if (kind == NAME_NUMBER || kind == NAME_PART)
        return kind == NAME_NUMBER ? "number" : "part";
    return kind == NAME_CUSTOMER ? "customer" : "id";
}

size_t search_latest(const struct story *s)
{
    for (size_t i = s->facts.count; i-- > 0;) {
        const struct fact *f = s->facts.items[i];

        if (f->kind != FACT_COPY &&
            (fact_step(f) || fact_is(f, FACT_IS_REFUSAL | FACT_IS_TOMBSTONE)))
            return i;
    }
    return s->facts.count - 1;
}

void search_fields(const struct search *s, const struct story *story, struct line_fields *out)
{
    struct line_fields found;

    *out = (struct line_fields){0};
    ARRAY_EACH (f, &story->facts) {
        for (size_t k = 0; k < s->fields->count; k++)
            order_names_find((*f)->names, NAME_FIELD + (int)k, out->values[k]);
        if (!(*f)->text)
            continue;
        /* Unlike the names, the line has the line breaks of a value. */
        line_fields_read(&found, s->fields, &(*f)->text->parsed);
        for (size_t k = 0; k < s->fields->count; k++)
            if (*found.values[k])
                memcpy(out->values[k], found.values[k], sizeof(found.values[k]));
    }
}

bool search_add_field_json(const struct search *s, const struct story *story, size_t field,
                           struct strbuf *out)
{
    for (size_t i = story->facts.count; i-- > 0;) {
        const struct fact_line *line = story->facts.items[i]->text;

        if (line && line_fields_add_json(s->fields, field, &line->parsed, out))
            return true;
    }
    return false;
}
