#pragma once

#include "base/json_reader.h"
#include "base/strbuf.h"
#include "order/detect/field_proposal.h"
#include "order/detect/order_choice.h"
#include "order/detect/other_events.h"
#include "order/order_format.h"

/* Finds out from some records of a topic which order.format and paths fit them. */
struct order_detect;

struct order_detect *order_detect_new(void);
void order_detect_free(struct order_detect *d);

/* Looks at one record. */
void order_detect_add(struct order_detect *d, const struct message *v);

/* Call it after the last record. Keeps the value of order.id_path. Returns false if it
 * names a field that too many records lack. */
bool order_detect_prefer_id(struct order_detect *d, const char *id_path);

enum order_detect_result {
    ORDER_DETECT_NOTHING,  /* there were no records, or only null values */
    ORDER_DETECT_BUILTIN,  /* the records are orders of the built-in format, good or broken */
    ORDER_DETECT_PROPOSAL, /* the settings have to be changed */
    ORDER_DETECT_NO_ID,    /* they have, but only the user knows where the id is */
};

/* Where the records come from. One of the first two is NULL. */
struct order_source {
    const char *topic;
    const char *file;    /* "-": standard input */
    bool shows_examples; /* values of the records are personal data, so only a terminal gets them */
};

/* Appends the findings as lines of YAML: comments, and for ORDER_DETECT_PROPOSAL the section
 * `order` of a config.yaml. For ORDER_DETECT_NO_ID, `places` says what could be the id, as the last
 * line does. `source` is for the text. The settings with which schemas were found become a part
 * of the settings if it is needed. `sample` has the same records, or is NULL. */
enum order_detect_result order_detect_report(struct order_detect *d, struct other_events *sample,
                                             struct order_source source,
                                             const struct schema_settings *schemas,
                                             struct strbuf *yaml, struct strbuf *places);

/* The same findings as values. The texts are borrowed from the detector. */
struct order_guess {
    enum order_kind format;
    const char *paths[ORDER_PATH_DETECTED];    /* JSON Pointers, or NULL; the id may be "key" */
    const char *examples[ORDER_PATH_DETECTED]; /* printable values from there */
    const char *others[ORDER_PATH_DETECTED];   /* where other records have it; or NULL */
    /* As the setting has it, or "". It may lead to a place that has no JSON Pointer. */
    const char *status_path;
    struct time_choice time;
    const char *row_time;         /* when a row of a database was last changed, or NULL */
    enum piece_price piece_price; /* with PIECE_PRICE_YES, there is no path of the total */
    bool is_in_cents;
    bool may_be_in_cents;    /* nothing says so, but all amounts are whole numbers */
    const char *minor_units; /* the value for that setting, or NULL for the default */
};

/* Takes the values at several JSON Pointers, which have commas between them, for values at the
 * first. */
void order_detect_join(struct order_detect *d, const char *pointers);

/* `id` is the place of the id if the caller knows it, or NULL. */
void order_detect_guess(struct order_detect *d, const char *id, struct order_guess *guess);

/* Calls field_proposal_add for the records of this guess. */
void order_detect_propose_fields(const struct order_detect *d, const struct order_guess *guess,
                                 unsigned uses, struct field_proposal *p);

/* True if a value that could not be read looks like Protobuf without the id of a schema. Pure. */
bool order_detect_is_protobuf(const struct message *v);

/* Appends the warning about a field for which order_choice_is_in_other_zone is true, without a
 * full stop: "in 9 of 10 records, the time at occurredAt is 2 hours later than ...". */
void order_detect_add_zone_hint(const struct order_field *time, struct strbuf *out);

/* The comment for `may_be_in_cents`. */
#define ORDER_CENTS_HINT \
    "all amounts are whole numbers; if they are cents, add total_in_cents: true"

/* And that for `piece_price`. */
#define ORDER_PIECE_HINT "the price is next to a quantity, so it may be a unit price"

/* Calls `visit` for each text and number in an object of order_object, with its JSON Pointer and
 * its type if that is Avro. What is in arrays belongs to the items of an order and is left out,
 * except for a single object and the first of several orders or ids. Also left out
 * are places that no path in the settings can name. It enters the strings that are open (see
 * json_embedded.h). */
typedef void order_visit(void *ctx, const char *pointer, const struct json_node *n,
                         const struct avro_node *type);
void order_walk(const struct json_node *object, const struct avro_node *type, order_visit *visit,
                void *ctx);

/* Appends a JSON Pointer as the settings have it: with dots, unless a name needs the pointer. */
void order_path_add(struct strbuf *out, const char *pointer);

bool order_path_is_header(const char *pointer);
bool order_path_is_in_key(const char *pointer);

/* A time whose name has less is often that of the order, the same in all of its events. */
#define ORDER_NAMES_EVENT_TIME 60

/* Returns how well the value at a JSON Pointer serves for `path`: about 100 for a name that says
 * it, 0 if it does not. Case, _ and - do not matter. Names of envelopes, such as payload, do not
 * count. Pure. */
double order_names_score(enum order_path path, const char *pointer);

/* The same for a plain name in one or two objects whose names say nothing, such as
 * /proceeds/grandTotal/amount. The score is lower. Pure. */
double order_names_score_nested(enum order_path path, const char *pointer);

/* Where a value is. Pure. */
bool order_names_is_in_part(const char *pointer);     /* /items/0/total, /shipping/amount */
bool order_names_is_in_list(const char *pointer);     /* /payments/0/id, but not /orders/0/id */
bool order_names_is_in_envelope(const char *pointer); /* directly: /data/id, /order/id */

/* True for a name such as data or recordIds: the first element of such a list may be the order, or
 * its id. Pure. */
bool order_names_is_list_of_orders(const char *name, size_t len);

/* True if the name of an amount says that it is in cents, or in another smallest unit. Pure. */
bool order_names_is_cents(const char *pointer);

/* True if a word of the path or name means "order", in one of several languages. Pure. */
bool order_names_has_order_word(const char *text);

/* True if the last noun in the name of a topic means "order": shop.orders.v1 and order-events, but
 * not order-items. Pure. */
bool order_names_is_order_topic(const char *name);
