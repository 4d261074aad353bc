#include "order/order_schema.h"

#include <string.h>

#include "order/protobuf_value.h"

#define CHOICES_SHOWN 8

/* ---- descriptor files ---- */

int order_schema_from_descriptors(struct order_schema *s, const struct strbuf *file,
                                  const char *message_type, struct err *e)
{
    struct wire set = {strbuf_text(file), strbuf_text(file) + file->len};

    if (protobuf_schema_add_set(&s->protobuf, set, e) < 0)
        return -1;
    protobuf_schema_link(&s->protobuf);
    s->kind = ORDER_PROTOBUF;
    s->message_type = message_type;
    s->is_known = s->is_from_file = true;
    return 0;
}

/* Returns the only message whose name ends with a dot and `name`, or NULL. */
static const struct protobuf_type *find_by_ending(const struct protobuf_schema *p, const char *name)
{
    const struct protobuf_type *found = NULL;
    size_t len = strlen(name);

    for (size_t i = 0; i < p->type_count; i++) {
        const char *whole = p->types[i]->name;
        size_t at = strlen(whole) > len ? strlen(whole) - len : 0;

        if (at == 0 || whole[at - 1] != '.' || strcmp(whole + at, name) != 0 ||
            p->types[i]->form != PROTOBUF_AS_OBJECT)
            continue;
        if (found)
            return NULL;
        found = p->types[i];
    }
    return found;
}

const struct protobuf_type *order_schema_message(const struct order_schema *s, const char *name,
                                                 struct err *e)
{
    const struct protobuf_type *first = s->protobuf.messages;
    const struct protobuf_type *t = first && !first->sibling ? first : NULL;
    LOCAL_STRBUF choices = {0};
    int count = 0;

    if (*name && !(t = protobuf_schema_message(&s->protobuf, name, strlen(name))))
        t = find_by_ending(&s->protobuf, name);
    if (t)
        return t;
    for (t = first; t && count++ < CHOICES_SHOWN; t = t->sibling)
        strbuf_addf(&choices, "%s%s", t == first ? "" : ", ", t->name);
    if (*name)
        err_set(e, ERR_RUNTIME, "order.descriptor_file has no single message %s (it has %s%s)",
                name, first ? choices.data : "none in its last file", t ? ", ..." : "");
    else
        err_set(e, ERR_RUNTIME, "message_type has to say which message the records are (%s%s)",
                first ? choices.data : "the last file has none", t ? ", ..." : "");
    return NULL;
}

/* ---- values ---- */

/* No Protobuf begins with a zero, since no field has the number 0. So a zero begins the id of a
 * schema, which the message indexes follow. With a descriptor file, the setting counts more than
 * the indexes: the file may have its messages in another order than the writer's had. */
static bool protobuf_to_json(const struct order_schema *s, const char *message_type,
                             struct wire value, struct strbuf *json, struct err *e)
{
    bool has_id = wire_len(&value) > SCHEMA_ID_BYTES && *value.p == '\0';
    struct wire in_header = {s->indexes, s->indexes + SCHEMA_INDEXES_MAX};
    const struct protobuf_type *type = NULL;

    value.p += has_id ? SCHEMA_ID_BYTES : 0;
    if (!protobuf_schema_read_indexes(&s->protobuf, has_id ? &value : &in_header, &type)) {
        err_set(e, ERR_RUNTIME, "no message indexes follow the id of the Protobuf schema");
        return false;
    }
    if (s->is_from_file && (*message_type || !has_id))
        type = order_schema_message(s, message_type, e);
    else if (!type)
        err_set(e, ERR_RUNTIME, "the Protobuf schema has no message at the value's indexes");
    return type && protobuf_value_to_json(&s->protobuf, type, value, json, e);
}

bool order_schema_to_json(const struct order_schema *s, const char *message_type, const char *bytes,
                          size_t len, struct strbuf *json, struct err *e)
{
    if (len < s->head) {
        err_set(e, ERR_RUNTIME, "the value is shorter than the id of a schema");
        return false;
    }
    if (s->kind == ORDER_AVRO)
        return avro_value_to_json(s->avro.root, bytes + s->head, len - s->head, json, e);
    if (!message_type || !*message_type)
        message_type = s->message_type;
    return protobuf_to_json(s, message_type, (struct wire){bytes, bytes + len}, json, e);
}

const struct avro_node *order_schema_avro(const struct order_schema *s)
{
    return s && s->is_known && s->kind == ORDER_AVRO ? s->avro.root : NULL;
}

const char *order_schema_title(enum order_kind kind)
{
    return kind == ORDER_AVRO ? "Avro" : "Protobuf";
}

void order_schema_release(struct order_schema *s)
{
    avro_schema_release(&s->avro);
    protobuf_schema_release(&s->protobuf);
    *s = (struct order_schema){0};
}
