#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "order/formats/protobuf_schema.h"

/* The JSON form of those Protobuf values that hold no further fields. Pure. */

/* Returns the wire type that a single value of this kind has. */
enum wire_type protobuf_wire_type(enum protobuf_kind kind);

/* Returns the bits of an integer or a bool in a form in which equal values have equal bits. */
uint64_t protobuf_integer(enum protobuf_kind kind, uint64_t bits);

/* Appends a value of a field that is no message. `is_name`: as the key of a map, which is always a
 * string. Returns NULL, or what is wrong with the value. */
const char *protobuf_add_scalar(struct strbuf *out, const struct protobuf_field *f,
                                const struct wire_field *value, bool is_name);

/* Append a Timestamp or a Duration. They return as above. */
const char *protobuf_add_timestamp(struct strbuf *out, int64_t seconds, int32_t nanos);
const char *protobuf_add_duration(struct strbuf *out, int64_t seconds, int32_t nanos);
