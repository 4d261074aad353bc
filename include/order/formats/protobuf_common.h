#pragma once

#include <stddef.h>

#include "order/formats/protobuf_schema.h"

/* The types that a schema may import without bringing them along: a schema registry knows Google's
 * and Confluent's common files by itself, and does not hand them out. */

struct protobuf_common_field {
    const char *name;
    enum protobuf_kind kind;
    const char *type_name;
    bool is_repeated;
    bool is_in_oneof; /* no common type has more than one oneof */
};

struct protobuf_common {
    const char *name;
    enum protobuf_form form;
    /* Fields are numbered from 1, and the values of an enum from 0. A NULL name ends the list. */
    const struct protobuf_common_field *fields;
};

extern const struct protobuf_common protobuf_common_types[];
extern const size_t protobuf_common_count;
