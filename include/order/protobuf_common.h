#pragma once

#include <stddef.h>

#include "order/protobuf_schema.h"

/* The types that a schema may import without bringing them along: a schema registry knows Google's
 * and Confluent's common files by itself, and does not hand them out. */

#define PROTOBUF_COMMON_FIELDS 6

struct protobuf_common {
    const char *name;
    enum protobuf_form form;
    /* The fields have the numbers 1, 2, 3 and so on. A NULL name ends the list. */
    struct protobuf_common_field {
        const char *name;
        enum protobuf_kind kind;
        const char *type_name;
        bool is_repeated;
    } fields[PROTOBUF_COMMON_FIELDS];
};

extern const struct protobuf_common protobuf_common_types[];
extern const size_t protobuf_common_count;
