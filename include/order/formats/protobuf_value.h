#pragma once

#include "base/err.h"
#include "base/strbuf.h"
#include "order/formats/protobuf_schema.h"

#define PROTOBUF_REMEDY                                                                  \
    "compile the writer's schema with protoc --include_imports -o FILE, and name it in " \
    "order.descriptor_file"

/* Appends a message of `type` in Protobuf's own JSON form ("ProtoJSON"). Fields that cannot be told
 * from their default appear with it. The schema must be linked. Returns true, or false with `e` if
 * the bytes do not fit the type, are nested too deeply, or would give too much JSON. The error is
 * ERR_USAGE if the schema is at fault, and not the bytes. Pure. */
bool protobuf_value_to_json(const struct protobuf_schema *schema, const struct protobuf_type *type,
                            struct wire value, struct strbuf *json, struct err *e);
