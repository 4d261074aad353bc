#include "monitor/orders/line_fields.h"

#include <string.h>

#include "base/strbuf.h"

/* Returns the member or element with this name or index; of kind JSON_NONE without one. */
static struct scan_value descend(const struct scan_value *parent, const char *wanted, size_t len,
                                 int32_t index)
{
    struct scan s;
    struct scan_value key;
    struct scan_value value;
    char name[JSON_PATH_MAX_BYTES + 2];

    if (parent->kind != JSON_OBJECT && parent->kind != JSON_ARRAY)
        return (struct scan_value){0};
    if (scan_begin(&s, parent->text, parent->len) < 0)
        return (struct scan_value){0};
    for (int32_t i = 0; scan_next(&s, &key, &value) == 1; i++) {
        if (key.kind == JSON_NONE && i == index)
            return value;
        if (key.kind != JSON_NONE && scan_text(&key, name, sizeof(name)) == len &&
            memcmp(name, wanted, len) == 0)
            return value;
    }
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

/* The result may point into `embedded`, if the path leads into a string. */
static struct scan_value value_at(struct scan_value value, const struct json_path *path,
                                  struct strbuf *embedded)
{
    for (size_t i = 0; i < path->count; i++) {
        if (value.kind == JSON_STRING)
            value = open_string(&value, embedded);
        value = descend(&value, path->names + path->steps[i].at, path->steps[i].len,
                        path->steps[i].index);
    }
    return value;
}

/* The line may have the value by itself: that of a header, or any if it lacks the message. */
static struct scan_value value_of(const struct field_place *place, const struct journal_line *line,
                                  struct scan_value message, struct strbuf *embedded)
{
    struct scan_value kept =
        descend(&line->order_fields, place->spelling, strlen(place->spelling), -1);

    return kept.kind != JSON_NONE ? kept : value_at(message, &place->path, embedded);
}

void line_fields_read(struct line_fields *out, const struct field_list *fields,
                      const struct journal_line *line)
{
    LOCAL_STRBUF raw = {0}, embedded = {0};
    struct scan_value message = fields->count > 0 ? message_of(line, &raw) : line->order;

    for (size_t i = 0; i < fields->count; i++)
        *out->values[i] = '\0';
    for (const struct field_place *p = fields->places; p < fields->places + fields->place_count;
         p++) {
        char text[ORDER_ID_SIZE] = "";
        struct scan_value value;

        if (*out->values[p->field])
            continue;
        value = value_of(p, line, message, &embedded);
        if (value.kind == JSON_STRING || value.kind == JSON_NUMBER)
            scan_text(&value, text, sizeof(text));
        order_id_copy(out->values[p->field], text); /* without blanks around it, as people type */
    }
}

bool line_fields_add_json(const struct field_list *fields, size_t field,
                          const struct journal_line *line, struct strbuf *out)
{
    LOCAL_STRBUF raw = {0}, embedded = {0};
    struct scan_value message = message_of(line, &raw);

    for (const struct field_place *p = fields->places; p < fields->places + fields->place_count;
         p++) {
        struct scan_value value =
            p->field == field ? value_of(p, line, message, &embedded) : (struct scan_value){0};

        if (value.kind == JSON_ARRAY || value.kind == JSON_OBJECT) {
            strbuf_add(out, value.text, value.len);
            return true;
        }
    }
    return false;
}
