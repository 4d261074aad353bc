#include "order/formats/order_schema.h"

#include <ctype.h>
#include <string.h>

#include "base/json_writer.h"
#include "order/formats/protobuf_value.h"

#define CHOICES_SHOWN 8
#define NAME_SIZE     256
#define LONG_ID_BYTES 9 /* 0 and an id of eight bytes, as Apicurio 2 writes it */
#define FIRST_TAG     8 /* no field begins with a smaller byte, since none has the number 0 */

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

static const struct protobuf_type *find_message(const struct protobuf_schema *p, const char *name)
{
    const struct protobuf_type *t = protobuf_schema_message(p, name, strlen(name));

    t = t ? t : protobuf_schema_top_message(p, name, strlen(name));
    return t ? t : find_by_ending(p, name);
}

const struct protobuf_type *order_schema_message(const struct order_schema *s, const char *name,
                                                 struct err *e)
{
    const struct protobuf_type *first = s->protobuf.messages;
    const struct protobuf_type *t = first && !first->sibling ? first : NULL;
    LOCAL_STRBUF choices = {0};
    int count = 0;

    if (*name)
        t = find_message(&s->protobuf, name);
    if (t)
        return t;
    for (t = first; t && count++ < CHOICES_SHOWN; t = t->sibling)
        strbuf_addf(&choices, "%s%s", t == first ? "" : ", ", t->name);
    if (*name)
        err_set(e, ERR_RUNTIME,
                "order.descriptor_file does not have exactly one message named %s (it has %s%s)",
                name, first ? choices.data : "none in its last .proto file", t ? ", ..." : "");
    else
        err_set(e, ERR_RUNTIME,
                "set message_type to the Protobuf message type of the records (%s%s)",
                first ? choices.data : "the descriptor's last .proto file has no message",
                t ? ", ..." : "");
    return NULL;
}

/* ---- values ---- */

/* Apicurio's serializer writes a small message before the data, whose only field is the name of the
 * data's message. Returns false, and leaves `w` as it is, if there is none. */
static bool read_message_name(struct wire *w, char name[NAME_SIZE])
{
    struct wire rest = *w, head;
    struct wire_field f;
    uint64_t len;

    if (!wire_number(&rest, WIRE_VARINT, &len) || len > wire_len(&rest) || len >= NAME_SIZE)
        return false;
    head = (struct wire){rest.p, rest.p + len};
    if (wire_next(&head, &f) <= 0 || f.number != 1 || wire_len(&f.content) == 0 ||
        wire_len(&head) > 0)
        return false;
    for (const char *p = f.content.p; p < f.content.end; p++)
        if (!isalnum((unsigned char)*p) && *p != '_' && *p != '.')
            return false;
    *(char *)mempcpy(name, f.content.p, wire_len(&f.content)) = '\0';
    w->p = head.end;
    return true;
}

/* Moves behind the id of the schema, and behind what says which message follows: Confluent's
 * indexes, Apicurio's name, or both. Returns false if neither is there. `type` is NULL if the
 * schema has no such message. */
static bool read_head(const struct protobuf_schema *p, struct wire *value,
                      const struct protobuf_type **type)
{
    bool has_long_id = wire_len(value) > LONG_ID_BYTES && memcmp(value->p, "\0\0\0\0", 5) == 0;
    struct wire named = {value->p + (has_long_id ? LONG_ID_BYTES : SCHEMA_ID_BYTES), value->end};
    const struct protobuf_type *by_name, *by_indexes = NULL;
    char name[NAME_SIZE];
    bool has_indexes;

    value->p += SCHEMA_ID_BYTES;
    has_indexes = protobuf_schema_read_indexes(p, value, type);
    if (!read_message_name(&named, name))
        return has_indexes;
    by_name = find_message(p, name);
    if (!by_name && !has_long_id && has_indexes && *type) /* the indexes only look like a name */
        return true;
    *value = named;
    if (wire_len(value) > 0 && (unsigned char)*value->p < FIRST_TAG &&
        !protobuf_schema_read_indexes(p, value, &by_indexes))
        return false;
    *type = by_name ? by_name : by_indexes;
    return true;
}

/* A descriptor file may be older than the record. But the record may as well be of another program,
 * and then no file helps, so ERR_USAGE would block its partition for ever. */
static void refuse_message(const struct order_schema *s, struct wire value, struct err *e)
{
    if (s->is_from_file && wire_len(&value) > 0 && wire_is_message(value))
        err_set(e, ERR_RUNTIME, "the descriptor file lacks the record's message; " PROTOBUF_REMEDY);
    else
        err_set(e, ERR_RUNTIME, "the Protobuf schema has no message at the value's indexes");
}

static bool add_named_message(const struct protobuf_schema *p, const struct protobuf_type *type,
                              struct wire value, struct strbuf *json, struct err *e)
{
    struct json_writer w = json_writer_on(json);
    const char *dot = strrchr(type->name, '.');
    size_t brace;

    strbuf_addc(json, '{');
    for (const struct protobuf_field *f = type->fields; f < type->fields + type->field_count; f++)
        if (f->oneof && f->kind == PROTOBUF_MESSAGE)
            strbuf_addf(json, "%.*snull,", (int)f->json_len, f->json);
    json_text(&w, NULL, dot ? dot + 1 : type->name);
    strbuf_adds(json, ":{}");
    brace = json->len;
    if (!protobuf_value_to_json(p, type, value, json, e))
        return false;
    json->data[brace] = json->data[brace + 1] == '}' ? ' ' : ',';
    return true;
}

/* No Protobuf begins with a zero, so a zero begins the id of a schema. With a descriptor file, the
 * setting counts more than the record: the file may have its messages in another order than the
 * writer's had. */
static bool protobuf_to_json(const struct order_schema *s, bool is_named, const char *message_type,
                             struct wire value, struct strbuf *json, struct err *e)
{
    bool has_id = wire_len(&value) > SCHEMA_ID_BYTES && *value.p == '\0';
    struct wire in_header = {s->indexes, s->indexes + SCHEMA_INDEXES_MAX};
    const struct protobuf_type *type = NULL;

    if (has_id ? !read_head(&s->protobuf, &value, &type)
               : !protobuf_schema_read_indexes(&s->protobuf, &in_header, &type)) {
        err_set(e, ERR_RUNTIME, "no message indexes follow the id of the Protobuf schema");
        return false;
    }
    if (s->is_from_file && (*message_type || !has_id))
        type = order_schema_message(s, message_type, e);
    else if (!type)
        refuse_message(s, value, e);
    if (type && is_named && type->form == PROTOBUF_AS_OBJECT)
        return add_named_message(&s->protobuf, type, value, json, e);
    return type && protobuf_value_to_json(&s->protobuf, type, value, json, e);
}

static bool to_json(const struct order_schema *s, bool is_named, const char *message_type,
                    const char *bytes, size_t len, struct strbuf *json, struct err *e)
{
    if (len < s->head) {
        err_set(e, ERR_RUNTIME, "the value is shorter than the id of a schema");
        return false;
    }
    if (s->kind == ORDER_AVRO && is_named)
        return avro_value_to_named_json(s->avro.root, bytes + s->head, len - s->head, json, e);
    if (s->kind == ORDER_AVRO)
        return avro_value_to_json(s->avro.root, bytes + s->head, len - s->head, json, e);
    if (!message_type || !*message_type)
        message_type = s->message_type;
    return protobuf_to_json(s, is_named, message_type, (struct wire){bytes, bytes + len}, json, e);
}

bool order_schema_to_json(const struct order_schema *s, const char *message_type, const char *bytes,
                          size_t len, struct strbuf *json, struct err *e)
{
    return to_json(s, false, message_type, bytes, len, json, e);
}

bool order_schema_to_named_json(const struct order_schema *s, const char *message_type,
                                const char *bytes, size_t len, struct strbuf *json, struct err *e)
{
    return to_json(s, true, message_type, bytes, len, json, e);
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
