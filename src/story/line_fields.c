#include "story/line_fields.h"

#include <string.h>

#include "base/strbuf.h"
#include "base/utf8.h"
#include "record/filters/order_names.h"

/* Unlike scan_find, this takes a name with escapes, too. */
static struct scan_value find_member(const struct scan_value *parent, const char *wanted,
                                     size_t len)
{
    struct scan s;
    struct scan_value key;
    struct scan_value value;
    char name[JSON_PATH_MAX_BYTES + 2];

    if (parent->kind != JSON_OBJECT || scan_begin(&s, parent->text, parent->len) < 0)
        return (struct scan_value){0};
    while (scan_next(&s, &key, &value) == 1)
        if (scan_text(&key, name, sizeof(name)) == len && memcmp(name, wanted, len) == 0)
            return value;
    return (struct scan_value){0};
}

/* Returns the JSON in a string, which takes the place of what `text` had. */
static struct scan_value open_string(const struct scan_value *string, struct strbuf *text)
{
    struct strbuf inner = {0};

    strbuf_reserve(&inner, string->len);
    inner.len = scan_text(string, inner.data, string->len + 1);
    strbuf_release(text);
    *text = inner;
    return (struct scan_value){.kind = JSON_OBJECT, .text = text->data, .len = text->len};
}

/* Returns the line's message, which may point into `raw`. */
static struct scan_value message_of(const struct journal_line *line, struct strbuf *raw)
{
    if (line->order.kind != JSON_NONE || line->raw.kind != JSON_STRING)
        return line->order;
    return open_string(&line->raw, raw);
}

/* The line may have the value by itself: that of a header, or any if it lacks the message. */
static struct scan_value kept_value(const struct field_place *place,
                                    const struct journal_line *line)
{
    return find_member(&line->order_fields, place->spelling, strlen(place->spelling));
}

static_assert(FIELD_PLACES_MAX < 64, "a set of places is a number");

/* Each line of the journals comes through here, so one pass serves all paths. */
struct reading {
    const struct field_list *fields;
    struct line_fields *out; /* takes texts, numbers, true and false; or NULL */
    struct strbuf *json;     /* otherwise this takes a list or an object */
    struct strbuf *further;  /* takes the values after a place's first, as names; or NULL */
    uint8_t counts[FIELD_PLACES_MAX];
};

void line_fields_cut(char out[ORDER_ID_SIZE], const char *text)
{
    order_id_copy(out, text);
    if (strlen(text) < ORDER_ID_SIZE || strlen(out) < ORDER_ID_SIZE - 2 * sizeof("…"))
        return; /* only blanks were too many */
    out[ORDER_ID_SIZE - sizeof("…")] = '\0';
    utf8_trim(out);
    memcpy(out + strlen(out), "…", sizeof("…"));
}

static bool is_single(const struct scan_value *v)
{
    return v->kind == JSON_STRING || v->kind == JSON_NUMBER || v->kind == JSON_TRUE ||
           v->kind == JSON_FALSE;
}

static void take_value(struct reading *r, size_t place, const struct scan_value *value)
{
    const struct field_place *p = &r->fields->places[place];
    char text[ORDER_ID_SIZE + 4]; /* with room for one character too many */
    char cut[ORDER_ID_SIZE];

    if (r->json && (value->kind == JSON_ARRAY || value->kind == JSON_OBJECT))
        strbuf_add(r->json, value->text, value->len);
    if (!r->out || !is_single(value) ||
        r->counts[place] == (p->is_list && r->further ? FIELD_VALUES_MAX : 1))
        return;
    if (scan_text(value, text, sizeof(text)) == strspn(text, " \t\r\n"))
        return;
    if (r->counts[place]++ == 0) {
        line_fields_cut(r->out->values[place], text);
        return;
    }
    line_fields_cut(cut, text);
    order_names_add(r->further, NAME_FIELD + (int)p->field, cut, strlen(cut));
}

static void take_kept(struct reading *r, size_t place, struct scan_value kept)
{
    struct scan_value key;
    struct scan s;

    if (!r->fields->places[place].is_list || kept.kind != JSON_ARRAY)
        take_value(r, place, &kept);
    else if (scan_begin(&s, kept.text, kept.len) == 0)
        while (scan_next(&s, &key, &kept) == 1)
            take_value(r, place, &kept);
}

static size_t first_place(uint64_t places)
{
    return (size_t)__builtin_ctzll(places);
}

/* Returns those of the places whose path has this member or element at this depth. */
static uint64_t places_through(const struct reading *r, uint64_t places, size_t depth,
                               struct scan_value key, int32_t index)
{
    char name[JSON_PATH_MAX_BYTES + 2];
    uint64_t through = 0;

    if (key.kind != JSON_NONE && memchr(key.text, '\\', key.len))
        key = (struct scan_value){key.kind, name, scan_text(&key, name, sizeof(name))};
    for (; places; places &= places - 1) {
        const struct json_path *path = &r->fields->places[first_place(places)].path;
        const struct json_step *step = &path->steps[depth];

        if (key.kind == JSON_NONE
                ? step->index == index
                : step->len == key.len && memcmp(path->names + step->at, key.text, key.len) == 0)
            through |= UINT64_C(1) << first_place(places);
    }
    return through;
}

/* Returns those of the places whose path takes each element at this depth. */
static uint64_t places_with_each(const struct reading *r, uint64_t places, size_t depth)
{
    uint64_t each = 0;

    for (; places; places &= places - 1)
        if (r->fields->places[first_place(places)].path.steps[depth].index == JSON_STEP_EACH)
            each |= UINT64_C(1) << first_place(places);
    return each;
}

/* The paths of all these places lead to `value` in `depth` steps. */
static void walk(struct reading *r, struct scan_value value, uint64_t places, size_t depth)
{
    LOCAL_STRBUF embedded = {0};
    struct scan_value key;
    struct scan s;
    uint64_t each;

    for (uint64_t rest = places; rest; rest &= rest - 1) {
        if (r->fields->places[first_place(rest)].path.count == depth) {
            take_value(r, first_place(rest), &value);
            places ^= UINT64_C(1) << first_place(rest);
        }
    }
    if (places && value.kind == JSON_STRING)
        value = open_string(&value, &embedded);
    if (!places || value.kind == JSON_NONE || scan_begin(&s, value.text, value.len) < 0)
        return;
    each = places_with_each(r, places, depth);
    for (int32_t i = 0; places && scan_next(&s, &key, &value) == 1; i++) {
        uint64_t through = places_through(r, places, depth, key, i);
        uint64_t all = key.kind == JSON_NONE ? through | each : through;

        if (all)
            walk(r, value, all, depth + 1);
        places ^= through;
    }
}

static void read_line(struct line_fields *out, struct strbuf *further,
                      const struct field_list *fields, const struct journal_line *line)
{
    struct reading r = {.fields = fields, .out = out, .further = further};
    LOCAL_STRBUF raw = {0};

    for (size_t i = 0; i < fields->place_count; i++)
        *out->values[i] = '\0';
    for (size_t i = 0; line->order_fields.kind != JSON_NONE && i < fields->place_count; i++)
        take_kept(&r, i, kept_value(&fields->places[i], line));
    if (fields->count > 0)
        walk(&r, message_of(line, &raw), (UINT64_C(1) << fields->place_count) - 1, 0);
}

void line_fields_read(struct line_fields *out, const struct field_list *fields,
                      const struct journal_line *line)
{
    read_line(out, NULL, fields, line);
}

void line_fields_add_names(struct strbuf *names, const struct field_list *fields,
                           const struct journal_line *line)
{
    LOCAL_STRBUF further = {0};
    struct line_fields first;
    struct order_name name;

    read_line(&first, &further, fields, line);
    for (size_t i = 0; i < fields->place_count; i++)
        order_names_add(names, NAME_FIELD + (int)fields->places[i].field, first.values[i],
                        strlen(first.values[i]));
    for (const char *rest = further.data; order_names_next(&rest, &name);)
        order_names_add(names, name.kind, name.text, name.len);
}

bool line_fields_add_json(const struct field_list *fields, size_t place,
                          const struct journal_line *line, struct strbuf *out)
{
    struct reading r = {.fields = fields, .json = out};
    LOCAL_STRBUF raw = {0};
    size_t before = out->len;
    struct scan_value kept = kept_value(&fields->places[place], line);

    if (fields->places[place].is_list)
        return false;
    if (kept.kind != JSON_NONE)
        take_value(&r, place, &kept);
    else
        walk(&r, message_of(line, &raw), UINT64_C(1) << place, 0);
    return out->len > before;
}
