#include "settings/field_list.h"

#include <string.h>

#include "base/blank.h"
#include "base/list.h"
#include "base/stable_hash.h"
#include "base/strbuf.h"
#include "base/utf8.h"

static bool begins_with(const char *text, const char *beginning)
{
    return strncmp(text, beginning, strlen(beginning)) == 0;
}

static bool add_place(struct field_list *list, size_t field, const struct json_path *path)
{
    struct field_place *place = &list->places[list->place_count];
    LOCAL_STRBUF spelling = {0};

    if (list->place_count == FIELD_PLACES_MAX)
        return false;
    place->path = *path;
    for (const struct json_step *s = place->path.steps; s < place->path.steps + place->path.count;
         s++)
        strbuf_addf(&spelling, "%s%.*s", s > place->path.steps ? "." : "", s->len,
                    place->path.names + s->at);
    utf8_copy(place->spelling, sizeof(place->spelling), strbuf_text(&spelling));
    place->field = field;
    for (size_t i = 0; i < place->path.count; i++)
        place->is_list |= place->path.steps[i].index == JSON_STEP_EACH;
    list->items[field].is_list |= place->is_list;
    list->reads_outside_value |=
        begins_with(place->spelling, "header:") || begins_with(place->spelling, "kafka:key");
    list->place_count++;
    return true;
}

static size_t find_field(const struct field_list *list, const char *name, size_t len)
{
    size_t field = 0;

    while (field < list->count && (strlen(list->items[field].name) != len ||
                                   memcmp(list->items[field].name, name, len) != 0))
        field++;
    return field;
}

static bool add_field(struct field_list *list, const char *item, size_t len)
{
    const char *equals = memchr(item, '=', len);
    size_t name_len = equals ? (size_t)(equals - item) : 0, field;
    char name[FIELD_NAME_SIZE] = "";
    LOCAL_STRBUF text = {0};
    struct json_path path;

    name_len -= blank_at_end(item, name_len);
    if (name_len == 0 || name_len >= FIELD_NAME_SIZE)
        return false;
    memcpy(name, item, name_len);
    field = find_field(list, name, name_len);
    if (field == FIELD_LIST_MAX)
        return false;
    memcpy(list->items[field].name, name, sizeof(name));
    list->count += field == list->count;
    strbuf_add(&text, equals + 1, len - (size_t)(equals + 1 - item));
    return json_path_parse_each(&path, strbuf_text(&text)) && add_place(list, field, &path);
}

/* A rare blank around a path may belong to the name of a member: see json_path.h. While there is
 * room, the field gets that reading as a further place. `text` is a valid list. */
static void add_padded_places(struct field_list *list, const char *text)
{
    const char *item;
    size_t len;

    while (list_next(&text, &item, &len)) {
        size_t name_len = strcspn(item, "=");
        const char *after = item + name_len + 1;
        struct json_path path;

        name_len -= blank_at_end(item, name_len);
        if (json_path_parse_padded(&path, after, strcspn(after, ",;|")))
            add_place(list, find_field(list, item, name_len), &path);
    }
}

bool field_list_parse(struct field_list *list, const char *text)
{
    const char *item;
    size_t len;

    *list = (struct field_list){0};
    for (const char *rest = text; list_next(&rest, &item, &len);)
        if (!add_field(list, item, len))
            return false;
    add_padded_places(list, text);
    return true;
}

uint64_t field_list_hash(const struct field_list *list)
{
    uint64_t hash = 0;

    for (const struct field_place *p = list->places; p < list->places + list->place_count; p++) {
        for (size_t i = 0; i < p->path.count; i++)
            hash = stable_hash(hash, p->path.names + p->path.steps[i].at, p->path.steps[i].len);
        hash = stable_hash_number(hash + p->field);
    }
    return hash;
}
