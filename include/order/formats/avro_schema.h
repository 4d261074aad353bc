#pragma once

#include <stddef.h>

#include "base/arena.h"
#include "base/err.h"
#include "base/strbuf.h"

/* Avro schemas, and the values that they describe as plain JSON. The C library of Avro reads values
 * too, but it forgets the logical types of a schema: a decimal would be bytes. */

#define AVRO_MAX_SCALE 1000

enum avro_type {
    AVRO_NULL,
    AVRO_BOOLEAN,
    AVRO_INT,
    AVRO_LONG,
    AVRO_FLOAT,
    AVRO_DOUBLE,
    AVRO_BYTES,
    AVRO_STRING,
    AVRO_FIXED,
    AVRO_ENUM,
    AVRO_ARRAY,
    AVRO_MAP,
    AVRO_UNION,
    AVRO_RECORD,
};

/* What a value means, where its type alone would give another JSON. */
enum avro_logical {
    AVRO_PLAIN,
    AVRO_DECIMAL,     /* of AVRO_BYTES, AVRO_FIXED: a number with `scale` decimals */
    AVRO_BIG_DECIMAL, /* of AVRO_BYTES: a number that has its own scale */
    AVRO_UUID,        /* of AVRO_FIXED */
    AVRO_NO_TIME,     /* of AVRO_INT, AVRO_LONG: a date, or a time without a zone or a date */
};

/* One type of a schema. A named type may contain itself. */
struct avro_node {
    enum avro_type type;
    enum avro_logical logical;
    const char *name;            /* of a named type, without its namespace */
    int scale;                   /* 0 or more */
    size_t size;                 /* AVRO_FIXED: bytes */
    size_t count;                /* of the next two */
    struct avro_node **children; /* fields, branches of a union, or one: the items */
    const char **texts;          /* of the symbols, or what precedes the fields, in JSON */
};

/* Begins zeroed. */
struct avro_schema {
    const struct avro_node *root; /* of the last schema that was added */
    struct avro_name *names;      /* of the named types, the last one first */
    struct arena arena;
};

/* Adds a schema, as JSON. It may refer to types of those before. Returns 0, or -1 with `e`. */
int avro_schema_add(struct avro_schema *s, const char *json, size_t len, struct err *e);

void avro_schema_release(struct avro_schema *s);

/* Returns the type of a field, or of the values of a map; NULL if `n` is another type, or NULL. Of
 * a union, the first type that is not null counts. */
const struct avro_node *avro_schema_field(const struct avro_node *n, const char *name, size_t len);

/* True if a number of this type, which may be NULL, is no point in time. */
bool avro_schema_is_no_time(const struct avro_node *n);

/* Appends a value as JSON: a union without the name of its type, a decimal as a number with its
 * digits, dates and times as the numbers that they are, an enum as its symbol, a uuid as its text,
 * bytes and fixed as base64. Returns true, or false with `e` if the bytes do not fit
 * the schema. */
bool avro_value_to_json(const struct avro_node *root, const char *bytes, size_t len,
                        struct strbuf *json, struct err *e);

/* The same, with the names of records as order_schema_to_named_json has them. */
bool avro_value_to_named_json(const struct avro_node *root, const char *bytes, size_t len,
                              struct strbuf *json, struct err *e);
