#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/err.h"
#include "order/formats/protobuf_wire.h"

/* Protobuf schemas, read from descriptors: the binary form that protoc and schema registries make
 * of .proto files. Add the files, link them once, and then decode with protobuf_value.h. Pure. */

/* The values are those of FieldDescriptorProto.Type. */
enum protobuf_kind {
    PROTOBUF_UNRESOLVED, /* the field names a type that no file defines */
    PROTOBUF_DOUBLE,
    PROTOBUF_FLOAT,
    PROTOBUF_INT64,
    PROTOBUF_UINT64,
    PROTOBUF_INT32,
    PROTOBUF_FIXED64,
    PROTOBUF_FIXED32,
    PROTOBUF_BOOL,
    PROTOBUF_STRING,
    PROTOBUF_GROUP,
    PROTOBUF_MESSAGE,
    PROTOBUF_BYTES,
    PROTOBUF_UINT32,
    PROTOBUF_ENUM,
    PROTOBUF_SFIXED32,
    PROTOBUF_SFIXED64,
    PROTOBUF_SINT32,
    PROTOBUF_SINT64,
};

/* How a type appears in JSON. All after the first three are types of Google's own. */
enum protobuf_form {
    PROTOBUF_AS_OBJECT,
    PROTOBUF_AS_ENUM,
    PROTOBUF_AS_MAP_ENTRY,
    PROTOBUF_AS_NULL,      /* the enum NullValue */
    PROTOBUF_AS_ITS_FIELD, /* the wrappers, Struct and ListValue: their only field, unnamed */
    PROTOBUF_AS_VALUE,     /* Value: the one field that it has, without a name */
    PROTOBUF_AS_TIMESTAMP,
    PROTOBUF_AS_DURATION,
    PROTOBUF_AS_FIELD_MASK,
    PROTOBUF_AS_ANY,
};

/* A field of a message, or a value of an enum. */
struct protobuf_field {
    int32_t number;
    const char *json; /* `"name":` of a field, `"NAME"` of a value */
    size_t json_len;
    enum protobuf_kind kind;
    bool is_repeated;
    bool has_presence;     /* JSON leaves it out unless it is set; otherwise it has a default */
    int oneof;             /* counted from 1; 0: it is in none */
    const char *type_name; /* of a message or an enum, as the file spells it; else "" */
    const struct protobuf_type *type; /* that type, after protobuf_schema_link */
};

/* A message or an enum. */
struct protobuf_type {
    const char *name; /* with its package: shop.Order.Item */
    enum protobuf_form form;
    bool is_closed;                /* an enum whose unknown numbers count as missing */
    struct protobuf_field *fields; /* by number */
    size_t field_count;
    struct protobuf_type *children; /* the first message that is defined in this one, */
    struct protobuf_type *sibling;  /* and the next one after this one */
};

/* Begins zeroed. */
struct protobuf_schema {
    struct protobuf_type **types; /* after protobuf_schema_link: by name */
    size_t type_count;
    struct protobuf_type *messages; /* the first one at the top of the last file, or NULL */
    struct arena arena;
};

/* Adds one FileDescriptorProto, or all files of a FileDescriptorSet. Return 0, or -1 with `e`. */
int protobuf_schema_add_file(struct protobuf_schema *s, struct wire d, struct err *e);
int protobuf_schema_add_set(struct protobuf_schema *s, struct wire set, struct err *e);

/* Adds the common types that no file has defined, and gives each field its type. */
void protobuf_schema_link(struct protobuf_schema *s);

void protobuf_schema_release(struct protobuf_schema *s);

/* Returns the message with this full name, or NULL. */
const struct protobuf_type *protobuf_schema_message(const struct protobuf_schema *s,
                                                    const char *name, size_t len);

/* Returns the message at the top of the last file that has this name without its package, or NULL.
 */
const struct protobuf_type *protobuf_schema_top_message(const struct protobuf_schema *s,
                                                        const char *name, size_t len);

/* True if this is the value 0 of an enum, which a field has until it is set, and its name says that
 * it means nothing else: STATUS_UNSPECIFIED or UNKNOWN, but not CREATED. */
bool protobuf_schema_is_unset(const struct protobuf_schema *s, const char *name);

/* Reads the "message indexes" with which Confluent's serializers say which message of the last file
 * follows. Returns false if they are malformed. `type` is NULL if the file has no such message. */
bool protobuf_schema_read_indexes(const struct protobuf_schema *s, struct wire *w,
                                  const struct protobuf_type **type);

/* Returns the field of a message, or the value of an enum, that has this number; or NULL. */
const struct protobuf_field *protobuf_type_field(const struct protobuf_type *t, int32_t number);
