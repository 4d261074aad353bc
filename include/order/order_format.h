#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/json_path.h"
#include "order/formats/order_schema.h"
#include "order/order.h"
#include "order/outcome.h"
#include "order/raw_message.h"
#include "settings/settings.h"
#include "settings/trace_settings.h"

/* What the messages of the topic are. The flow decodes them through a struct order_format and knows
 * no format itself: what journal, processor and console need is in struct order_facts. */

#define ORDER_PATH_KEY "kafka:key" /* begins a path that leads to the key of the record */

struct order_format {
    enum order_kind kind;
    /* Decodes and validates a value. Returns RECORD_REASON_NONE, or why it can never be processed,
     * with `e`, which is ERR_USAGE if the record's schema is at fault. Fills `facts` in both cases.
     * Pure. */
    enum record_reason (*read)(const struct order_format *f, const struct message *v,
                               struct arena *arena, struct order_facts *facts, struct err *e);
    struct json_path paths[ORDER_PATH_COUNT]; /* without steps if unset */
    const char *lists[ORDER_PATH_COUNT];      /* of alternatives, as the user wrote it; or NULL */
    const char *status_list;                  /* order.status_path unless it is plain; else NULL */
    const char *id_path;                      /* as the user wrote it */
    const char *part_path;                    /* likewise; NULL if unset */
    bool is_key_the_id;                       /* and no path leads to it */
    bool has_alternatives;                    /* one of `lists` is set */
    bool expects_array;                       /* a path begins with the first element of one */
    bool has_list;                            /* the path of the id may lead into one */
    bool ignores_leading_zeros;               /* of the id; set by the caller */
    bool ignores_key;             /* it does not stand in for a missing id; set by the caller */
    bool reads_headers;           /* a path names one */
    bool reads_key;               /* a path begins with ORDER_PATH_KEY */
    bool reads_type_names;        /* see order_schema_to_named_json */
    bool is_in_cents;             /* the total; set by the caller */
    enum minor_units minor_units; /* set by the caller; a provider means cents, too */
    const char *message_type;     /* for a descriptor file, if not its default; set by the caller */
    const char *skip_statuses;    /* for skip_list.h, or NULL; set by the caller */
};

/* Reads a value as a JSON object, for a format that has paths. If it reads headers, these are
 * members, too, as in "header:ce_type", and so is the key. A string is read as the object in it. An
 * array with one object is read as an object whose member "0" is that one. The nodes are in the
 * arena, and `facts` has the text. Returns NULL with `e` if the value is none. Pure. */
const struct json_node *order_object(const struct order_format *f, const struct message *v,
                                     struct arena *arena, struct order_facts *facts, struct err *e);

/* Returns a format without paths for order_object: that of the record's schema, or else JSON. */
const struct order_format *order_format_of(const struct message *v);

/* `paths` are lists for json_path_next, "" or NULL. They must outlive the format. */
struct order_format order_format_make(enum order_kind kind,
                                      const char *const paths[ORDER_PATH_COUNT]);

/* Returns the format of a traced topic with orders, which must outlive it. */
struct order_format order_format_of_topic(const struct trace_topic *t);

/* True if both ids name the same order. The case of a UUID does not matter, and leading zeros do
 * not with `ignores_zeros`. */
bool order_is_same_id(const char *a, const char *b, bool ignores_zeros);

/* For a record whose value names no order and no part: sets the one that its key is. Pure. */
void order_take_key(const struct order_format *f, const struct message *v, struct arena *arena,
                    struct order_facts *facts);

/* Returns the id that the key of a record is, in the arena; NULL if it is none. A key that a
 * serializer wrote as JSON or Avro is the text or number in it: "A-2" is A-2, {"id":7} is 7. An
 * integer in four or eight bytes is its digits. Pure. */
const char *order_key_id(const struct message *v, struct arena *arena);

/* What a record tells about its topic. */
enum order_fit {
    ORDER_FITS,          /* it is an order of the format, or a broken one */
    ORDER_IS_FOREIGN,    /* it is something else that a program has written */
    ORDER_TELLS_NOTHING, /* a null value, noise, or too large to be read */
};

/* `reason` is what `read` returned. Pure. */
enum order_fit order_format_fit(const struct order_format *f, const struct message *v,
                                enum record_reason reason);

/* Returns how many bytes stand before the JSON in a value of ORDER_JSON: a byte order mark, and the
 * five bytes with which serializers of a schema registry begin (0 and the schema's id). Pure. */
size_t order_json_begin(const char *value, size_t len);

/* Returns the id of the schema, from the first five bytes of such a value. Pure. */
uint32_t order_schema_id(const char *value);
