#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "order/order_format.h"

/* What discovery remembers of some records of one topic. It has to compare hundreds of topics, so
 * it keeps a code of four bytes for each value, and no text. All functions here are pure. */

#define SAMPLE_KEY "key" /* the path of the record's key; all others are JSON Pointers */

/* Returns the code of a text or number, never 0. An integer of up to nine digits has a code of its
 * own, and the next integer has the next code. Other texts are hashed. Zeros in front of an integer
 * or after a fraction, and the case of a UUID, do not matter. */
uint32_t sample_code(const char *text, size_t len);
bool sample_code_is_integer(uint32_t code);

#define SAMPLE_RANDOM_LEN 20 /* an id of this length is no counter that another system has, too */

/* A place in the records where texts or numbers were seen. */
struct sample_field {
    char *path;
    bool is_wrapped; /* the path begins at the original value in a wrapper */
    size_t count;    /* of the records that have it */
    size_t padded;   /* and of those with an integer that has zeros in front */
    size_t longest;  /* of its texts, in bytes */
    uint32_t *codes; /* one for each record; 0 if it lacks the field */
    /* Only in a field of order_ids_join, which is not among those of the sample: `path` and its
     * alternatives, with commas between them. */
    const char *paths;
};

struct sample_record {
    int64_t time_ms;
    uint32_t value;   /* the code of the whole value; 0 for a null value */
    uint32_t wrapped; /* that of the original value in a wrapper, or 0 */
    uint32_t group;   /* that of the group which the record names as a copy, or 0 */
};

/* Another topic that records name as their origin. */
struct sample_origin {
    char *topic;
    size_t count;
};

struct sample {
    struct sample_record *records;
    size_t count;
    size_t capacity;
    bool is_whole;  /* the topic has no other records; set by the caller */
    bool is_glance; /* only a few of the newest records were read; set by the caller */
    struct sample_field *fields;
    size_t field_count;
    struct sample_origin *origins;
    size_t origin_count;
    /* How many records ... */
    size_t with_origin;    /* name another topic as their origin */
    size_t with_failure;   /* do so, and have an error or the headers of a framework */
    size_t with_error;     /* have an error in a header, or beside a string with the original */
    size_t with_reason;    /* have an error or a reason anywhere */
    size_t with_schema_id; /* begin like Avro with the id of a schema, but could not be read */
    size_t with_protobuf;  /* look like Protobuf without such an id, and could not be read */
    const char *dialect;   /* of the last record with an origin */
    size_t next_field;     /* to try first: members mostly come in the same order */
};

/* Makes room for `capacity` records. Further ones are left out. */
void sample_init(struct sample *s, size_t capacity);
void sample_release(struct sample *s);

/* `scratch` is used and not reset. */
void sample_add(struct sample *s, const struct message *m, struct arena *scratch);

/* Returns the field, or NULL. */
const struct sample_field *sample_find(const struct sample *s, const char *path, bool is_wrapped);

/* Returns Debezium's "op", or NULL if the records are no changes of rows. */
const struct sample_field *sample_find_operation(const struct sample *s);

/* What the name of a field says. The key is named an id, and the id of a customer is not. */
bool sample_is_named_id(const struct sample_field *f);
bool sample_is_named_status(const struct sample_field *f);

/* What an id is about, by its name. The first kind is the best for an order. */
enum id_kind {
    ID_OF_THING,
    ID_OF_SAGA,      /* some shops have no other id that all services know */
    ID_OF_FRAMEWORK, /* such as that of a process in a workflow engine */
    ID_OF_MESSAGE,
    ID_OF_TRACE, /* it reaches more topics than the order's id does, but no person knows it */
};

/* The key is of the best kind that a field with its values has. */
enum id_kind sample_id_kind(const struct sample *s, const struct sample_field *f);

/* Returns the end of a path that names an id: its last step, or /ride/id if that is only "id". */
const char *sample_id_name(const char *path);

/* True if some records have both fields, and nearly all of these have one value in both. */
bool sample_are_equal(const struct sample *s, const struct sample_field *a,
                      const struct sample_field *b);

/* True for a field that is named for the customer, and for one that is equal to it, as a key often
 * is. */
bool sample_is_customer(const struct sample *s, const struct sample_field *f);

/* Returns how many different codes there are, not counting 0. Sorts the codes. */
size_t sample_count_distinct(uint32_t *codes, size_t count);

/* Returns how many records of `copies` have or wrap a record of `source`: with the same bytes, or
 * serialized again, perhaps with further members. If the originals may be outside of the sample,
 * it is enough that the members are the same, and that no status or other word is new. */
size_t sample_count_repeats(const struct sample *copies, const struct sample *source);
