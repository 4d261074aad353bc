#include "story/story_names.h"

#include <string.h>

#include "record/filters/field_filter.h"

/* Only a wrong id_path gives an order that many. */
#define NAMES_MAX_BYTES   65536
#define SHARED_VALUES_MAX 20 /* of one field; each of thousands of refusals may have a copy */

void story_names_write(const struct story *s, struct strbuf *names)
{
    static const struct fact none;
    const struct fact *later = &none;

    if (s->id)
        order_names_add(names, NAME_ID, s->key, strlen(s->key));
    for (size_t i = s->facts.count; i-- > 0 && names->len < NAMES_MAX_BYTES;) {
        const struct fact *f = s->facts.items[i];
        /* The facts of a pack share the texts that they have in common. */
        const char *rest = f->names == later->names ? NULL : f->names;

        if (f->customer && f->customer != later->customer)
            order_names_add(names, NAME_CUSTOMER, f->customer, strlen(f->customer));
        if (f->part)
            order_names_add(names, NAME_PART, f->part, strlen(f->part));
        for (struct order_name name; order_names_next(&rest, &name);)
            order_names_add(names, name.kind, name.text, name.len);
        later = f;
    }
}

void story_names_share(struct story *s)
{
    LOCAL_STRBUF fields = {0};
    int counts[FIELD_LIST_MAX] = {0};
    const char *shared;

    if (s->refusals.count + s->retries.count == 0)
        return;
    for (size_t i = s->facts.count; i-- > 0;) {
        const char *rest = s->facts.items[i]->names;

        for (struct order_name name; order_names_next(&rest, &name);) {
            size_t before = fields.len;

            if (!order_name_is_field(&name) || counts[name.kind - NAME_FIELD] == SHARED_VALUES_MAX)
                continue;
            order_names_add(&fields, name.kind, name.text, name.len);
            counts[name.kind - NAME_FIELD] += fields.len > before;
        }
    }
    if (s->customer)
        order_names_add(&fields, NAME_CUSTOMER, s->customer, strlen(s->customer));
    shared = arena_strdup(&s->arena, fields.data);
    ARRAY_EACH (r, &s->refusals)
        (*r)->names = shared;
    ARRAY_EACH (r, &s->retries)
        (*r)->names = shared;
}

const char *story_kind(const struct story *s, char out[ORDER_ID_SIZE])
{
    int field = s->catalog->kind_field;

    for (size_t i = s->facts.count; field >= 0 && i-- > 0;)
        if (order_names_find(s->facts.items[i]->names, NAME_FIELD + field, out))
            return out;
    return NULL;
}

int story_reason_field(const struct field_list *fields)
{
    return field_filter_find(fields, "Reason", strlen("Reason"));
}

const char *story_reason(const struct story *s, const struct fact *f, char out[ORDER_ID_SIZE])
{
    int field = story_reason_field(s->catalog->fields);

    return field < 0 ? NULL : order_names_find(f->names, NAME_FIELD + field, out);
}
