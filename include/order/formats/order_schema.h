#pragma once

#include <stddef.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "order/formats/avro_schema.h"
#include "order/formats/protobuf_schema.h"
#include "settings/settings.h"

/* The schema of a record's value or key, from a schema registry or from a descriptor file, and how
 * it turns the bytes into JSON. Pure. */

#define SCHEMA_ID_BYTES    5  /* 0 and the id of a schema, before the data */
#define SCHEMA_INDEXES_MAX 16 /* bytes of message indexes in a header */

/* Begins zeroed. */
struct order_schema {
    bool is_known;
    struct err error;     /* why it is not; ERR_USAGE: it exists, but cannot be used */
    enum order_kind kind; /* ORDER_AVRO or ORDER_PROTOBUF: which of the next two it is */
    struct avro_schema avro;
    struct protobuf_schema protobuf;
    bool is_from_file;
    const char *message_type; /* from a file: order.message_type, borrowed */
    /* From a registry: SCHEMA_ID_BYTES, or 0 if a header names the schema. That header then also
     * has Protobuf's message indexes. */
    size_t head;
    char indexes[SCHEMA_INDEXES_MAX];
};

/* Makes a zeroed schema that of a descriptor file. Returns 0, or -1 with `e`. */
int order_schema_from_descriptors(struct order_schema *s, const struct strbuf *file,
                                  const char *message_type, struct err *e);

/* Returns the message of a descriptor file that has this name, also without its package if that is
 * unambiguous. For "" it returns the only message of the last file. Otherwise returns NULL with
 * `e`, which lists the choices. */
const struct protobuf_type *order_schema_message(const struct order_schema *s, const char *name,
                                                 struct err *e);

/* Appends the bytes as JSON. The schema must be known. `message_type` replaces that of the schema,
 * unless it is NULL or "". Returns true, or false with `e`, which is ERR_USAGE if the schema is
 * at fault, and not the bytes. */
bool order_schema_to_json(const struct order_schema *s, const char *message_type, const char *bytes,
                          size_t len, struct strbuf *json, struct err *e);

/* The same, for a status that is the name of a type. The whole value, and each record in an Avro
 * union, begins with a member that has its type's name: {"Paid":{},"id":7}. The other cases of that
 * union, and those of a oneof at the top, are null. A real member of such a name comes later, and
 * wins. */
bool order_schema_to_named_json(const struct order_schema *s, const char *message_type,
                                const char *bytes, size_t len, struct strbuf *json, struct err *e);

/* Returns the Avro type of the whole value, or NULL if `s` is NULL, unknown or Protobuf. */
const struct avro_node *order_schema_avro(const struct order_schema *s);

/* Returns "Avro" or "Protobuf". */
const char *order_schema_title(enum order_kind kind);

void order_schema_release(struct order_schema *s);
