#include "record/lines/kept_fields.h"

#include <string.h>

#include "base/json_embedded.h"

const struct json_node *kept_fields_record(const struct message *m, const struct order_facts *order,
                                           bool with_value, struct arena *arena)
{
    static const char *const paths[ORDER_PATH_COUNT] = {"0"}; /* the order may be in an array */
    struct order_format json = order_format_make(ORDER_JSON, paths);
    bool has_body = with_value && order->is_decoded && order->is_json;
    struct message decoded = *m;
    struct order_facts unused;

    json.reads_headers = json.reads_key = true;
    decoded.value = has_body ? order->body : "{}";
    decoded.value_len = has_body ? order->body_len : strlen("{}");
    return order_object(&json, &decoded, arena, &unused, NULL);
}

static bool is_repeated(const struct field_list *fields, const struct field_place *place)
{
    for (const struct field_place *p = fields->places; p < place; p++)
        if (strcmp(p->spelling, place->spelling) == 0)
            return true;
    return false;
}

static bool can_keep(const struct json_node *n)
{
    return n && n->kind != JSON_NULL && n->text_len > 0 && n->text_len <= KEPT_FIELD_MAX_BYTES;
}

static void add_value(struct strbuf *out, const struct json_node *n)
{
    struct json_writer value = json_writer_on(out);

    if (n->kind == JSON_STRING)
        json_text_n(&value, NULL, n->text, n->text_len);
    else
        json_minify(n->text, n->text_len, out);
}

/* Appends nothing if there is no value. */
static void add_list(struct strbuf *out, const struct json_node *root, const struct json_path *path,
                     struct arena *arena)
{
    const struct json_node *found[FIELD_VALUES_MAX];
    size_t count = json_embedded_find_each(root, path, arena, found, FIELD_VALUES_MAX), kept = 0;

    for (size_t i = 0; i < count; i++) {
        if (!can_keep(found[i]))
            continue;
        strbuf_addc(out, kept++ > 0 ? ',' : '[');
        add_value(out, found[i]);
    }
    if (kept > 0)
        strbuf_addc(out, ']');
}

/* The writer takes the name of a member as it is, but a path is the user's text. */
static void add_name(struct strbuf *out, const char *path)
{
    struct json_writer name = json_writer_on(out);

    strbuf_addc(out, out->len > 0 ? ',' : '{');
    json_text(&name, NULL, path);
    strbuf_addc(out, ':');
}

static void add_member(struct strbuf *out, const struct field_place *place,
                       const struct json_node *root, struct arena *arena)
{
    const struct json_node *n = json_embedded_find(root, &place->path, arena);
    LOCAL_STRBUF list = {0};

    if (place->is_list)
        add_list(&list, root, &place->path, arena);
    if (list.len > 0) {
        add_name(out, place->spelling);
        strbuf_add(out, list.data, list.len);
    } else if (!place->is_list && can_keep(n)) {
        add_name(out, place->spelling);
        add_value(out, n);
    }
}

void kept_fields_write(struct json_writer *w, const char *key, const struct field_list *fields,
                       bool with_value, const struct message *m, const struct order_facts *order)
{
    struct arena arena = {0};
    const struct json_node *root = kept_fields_record(m, order, with_value, &arena);
    LOCAL_STRBUF object = {0};

    for (size_t i = 0; root && i < fields->place_count; i++)
        if (!is_repeated(fields, &fields->places[i]))
            add_member(&object, &fields->places[i], root, &arena);
    arena_release(&arena);
    if (object.len == 0)
        return;
    strbuf_addc(&object, '}');
    json_raw(w, key, object.data, object.len);
}
