#include "record/kept_fields.h"

#include <string.h>

#include "base/json_embedded.h"

/* Returns the decoded order with headers and key. A record that was not decoded has only those. */
static const struct json_node *read_record(const struct message *m, const struct order_facts *order,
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

/* The writer takes the name of a member as it is, but a path is the user's text. */
static void add_member(struct strbuf *out, const char *path, const struct json_node *n)
{
    struct json_writer name = json_writer_on(out), value = json_writer_on(out);

    strbuf_addc(out, out->len > 0 ? ',' : '{');
    json_text(&name, NULL, path);
    strbuf_addc(out, ':');
    if (n->kind == JSON_STRING)
        json_text_n(&value, NULL, n->text, n->text_len);
    else
        json_minify(n->text, n->text_len, out);
}

void kept_fields_write(struct json_writer *w, const char *key, const struct field_list *fields,
                       bool with_value, const struct message *m, const struct order_facts *order)
{
    struct arena arena = {0};
    const struct json_node *root = read_record(m, order, with_value, &arena);
    LOCAL_STRBUF object = {0};

    for (size_t i = 0; root && i < fields->place_count; i++) {
        const struct field_place *place = &fields->places[i];
        const struct json_node *n = json_embedded_find(root, &place->path, &arena);

        if (n && n->kind != JSON_NULL && n->text_len > 0 && n->text_len <= KEPT_FIELD_MAX_BYTES &&
            !is_repeated(fields, place))
            add_member(&object, place->spelling, n);
    }
    arena_release(&arena);
    if (object.len == 0)
        return;
    strbuf_addc(&object, '}');
    json_raw(w, key, object.data, object.len);
}
