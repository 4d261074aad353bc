#include "producer/redrive/edited_records.h"

#include <stdlib.h>
#include <string.h>

int edited_records_add(struct edited_records *all, const struct redrive_plan *plan,
                       const struct redrive_entry *entry, struct err *e)
{
    struct edited_record *c = array_add(all);
    struct message *m = &c->original;
    char place[DISMISSAL_PLACE_SIZE];

    *c = (struct edited_record){.identity = entry->record->identity};
    for (const struct redrive_entry *each = entry->record->entries; each; each = each->same_record)
        *array_add(&c->places) = arena_strdup(&all->arena, refusal_position(&each->refusal, place));
    if (redrive_plan_read(plan, entry, &all->arena, m, e) < 0)
        return -1;
    m->topic = arena_strdup(&all->arena, m->topic);
    m->value = m->value ? m->value : "";
    return 0;
}

bool edited_records_have_identity(const struct edited_records *all, uint64_t identity)
{
    ARRAY_EACH (c, all) {
        if (identity && c->identity == identity)
            return true;
    }
    return false;
}

static bool has_place(const struct edited_record *c, const struct refusal *r)
{
    char text[DISMISSAL_PLACE_SIZE];
    const char *place = refusal_position(r, text);

    ARRAY_EACH (known, &c->places) {
        if (strcmp(*known, place) == 0)
            return true;
    }
    return false;
}

/* The identity changes if the journal learns more about the record between the two runs. */
bool edited_record_is_for(const struct edited_record *c, const struct redrive_record *record)
{
    if (c->identity && c->identity == record->identity)
        return true;
    for (const struct redrive_entry *each = record->entries; each; each = each->same_record)
        if (has_place(c, &each->refusal))
            return true;
    return false;
}

const struct strbuf *edited_records_find_value(const struct edited_records *all,
                                               const struct redrive_record *record)
{
    if (!all)
        return NULL;
    ARRAY_EACH (c, all) {
        if (c->value.len > 0 && edited_record_is_for(c, record))
            return &c->value;
    }
    return NULL;
}

void edited_records_release(struct edited_records *all)
{
    ARRAY_EACH (c, all) {
        free(c->places.items);
        strbuf_release(&c->value);
    }
    free(all->items);
    arena_release(&all->arena);
    *all = (struct edited_records){0};
}
