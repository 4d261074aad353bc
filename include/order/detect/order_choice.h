#pragma once

#include <stddef.h>
#include <stdint.h>

#include "settings/settings.h"

/* Chooses the fields with an order's id, status and so on. order_detect.c collects them. Pure. */

#define ORDER_FIELD_VALUES  1000 /* records whose values are compared */
#define ORDER_FIELD_WORDS   24   /* different values that are kept */
#define ORDER_FIELD_NOT_YET 2 /* in place of a hash, which is odd: a status such as "unfulfilled" */
#define ORDER_FIELD_KEY     "key"   /* the path of the record's key */
#define ORDER_FIELD_WHOLE   "value" /* and of its whole value */
#define ORDER_FIELD_LIST    "list:" /* before the path of an array that is not empty */
#define ORDER_FIELD_EACH    "each:" /* and before one that has * for the elements of arrays */

/* A place in the orders where texts or numbers were seen. The path of a place with true or false
 * begins with STATUS_PATH_FLAG, and that of an object or null with STATUS_PATH_WHICH. */
struct order_field {
    char *path;                      /* a JSON Pointer, or one of the two above */
    size_t count;                    /* records that have it */
    size_t seen_in;                  /* the number of the last one */
    size_t usable[ORDER_PATH_COUNT]; /* among them, those whose value can serve for each path */
    size_t keys;                     /* and those where it is the key of the record */
    size_t keys_around;              /* and those where it is a part of the key */
    bool has_fraction;               /* in a number */
    bool may_be_status;              /* by its name */
    size_t vague;                    /* values such as "updated", which name no status */
    size_t generic_classes; /* values such as java.lang.String, for which `count` is not raised */
    size_t moves;           /* events in which such a field is another than before */
    size_t operations;      /* values such as INSERT, before the first other one */
    size_t old, recent;     /* times long before the timestamp of the record, and near it */
    size_t agreeing;        /* and within ORDER_TIMES_AGREE_MS of it */
    size_t hours_off;       /* and as near to a whole number of hours before or after it, */
    int hours; /* which is this in the last such record; positive if the time is later */
    size_t trues;
    char *words[ORDER_FIELD_WORDS]; /* its different values, printable and shortened */
    size_t word_count;
    bool has_more_words;
    const char *example;                 /* the first of them */
    bool is_vague[ORDER_FIELD_VALUES];   /* for each record: a value such as OrderStateChanged */
    uint32_t values[ORDER_FIELD_VALUES]; /* a hash for each record; 0: it lacks the field */
};

struct order_fields {
    size_t records;
    size_t objects; /* JSON objects, and values that a schema has made such */
    size_t untimed; /* records without a timestamp */
    struct order_field *fields;
    size_t field_count;
    size_t last_noted; /* its index: members mostly come in the same order */

    const struct order_field *given_id; /* by the settings, or NULL */

    /* Set by order_choice_set_id. */
    const struct order_field *id;     /* NULL: none */
    int previous[ORDER_FIELD_VALUES]; /* each record's earlier event of its order; -1: none */
    size_t row_orders;                /* see item_rows_count_orders */
    size_t events;                    /* records that have one */
    size_t max_moves;                 /* of all fields */
};

struct order_choice {
    const struct order_field *best;
    const struct order_field *other; /* nearly as good, or NULL */
    const struct order_field *unfit; /* no `best`: this one has the right name, but other values */
};

/* Returns the field at a path, or NULL. */
struct order_field *order_choice_find(const struct order_fields *all, const char *path);

/* True if both are members of one object. */
bool order_choice_are_siblings(const struct order_field *a, const struct order_field *b);

/* Counts the records whose `id` an earlier one has, too, though the whole value is another. If
 * `changed` is not NULL, only those in which this field is another than before. */
size_t order_choice_count_again(const struct order_fields *all, const struct order_field *id,
                                const struct order_field *changed);

/* Counts the records that have the id of an earlier one, but seem to be of another order: the key
 * differs, and so does the customer. Without customers, each key must have its id inside. */
size_t order_choice_count_shared_ids(const struct order_fields *all);

/* Counts the events that have another value in this field than the one before them. */
size_t order_choice_count_changes(const struct order_fields *all, const struct order_field *f);

/* True if enough records with one value of `by` have one value of `f`, although they differ in
 * `despite`. So a price follows the product despite the quantity. */
bool order_choice_follows(const struct order_fields *all, const struct order_field *f,
                          const struct order_field *by, const struct order_field *despite);

/* Takes a field as the id, or none, and finds out what follows from that. */
void order_choice_set_id(struct order_fields *all, const struct order_field *id);

/* Returns the field that has the id of an order, or the key of the records if it can be the id. */
const struct order_field *order_choice_find_id(const struct order_fields *all);

/* True if the name of the total, or a field of a known provider, says that it is in cents. */
bool order_choice_is_in_cents(const struct order_fields *all, const struct order_field *total);

/* Whether a field that is named like a total has the price of one piece. */
enum piece_price {
    PIECE_PRICE_NO,
    PIECE_PRICE_PERHAPS, /* it is called price, and a quantity stands beside it */
    PIECE_PRICE_YES,     /* and a product has one price, whatever the quantity is */
};

enum piece_price order_choice_piece_price(const struct order_fields *all,
                                          const struct order_field *total);

/* Returns the provider for order.minor_units, or NULL. Others have copied Stripe's "object", but
 * Stripe also writes currencies in small letters. */
const char *order_choice_provider(const struct order_fields *all);

/* Returns the field whose values look most like a status, or NULL. `min_rank` is 1 for any such
 * field, and 3 for one that changes with each event. */
const struct order_field *order_choice_status_by_value(const struct order_fields *all,
                                                       int min_rank);

/* Returns the status that takes over from `*status`, or NULL. If `*status` itself takes over from
 * another one, it is returned, and that one takes its place. */
const struct order_field *order_choice_later_status(const struct order_fields *all,
                                                    const struct order_field **status);

/* True if `f` has the new state in the events whose `type` only says that a state has changed. */
bool order_choice_is_new_state(const struct order_fields *all, const struct order_field *type,
                               const struct order_field *f);

/* Why the events of a topic should get their time from a field. */
enum time_reason {
    TIME_UNUSED,
    TIME_IS_OLD,   /* many are far older than their records */
    TIME_IS_ALONE, /* the records have no timestamps */
    TIME_AGREES,   /* so it changes nothing now, but will tell old events from new ones */
};

struct time_choice {
    const char *path; /* NULL with TIME_UNUSED */
    enum time_reason reason;
    bool lacks_timestamps;
    const struct order_field *in_other_zone; /* a time that is often whole hours off; or NULL */
};

/* It never takes a time such as createdAt, which may be that of the order. */
struct time_choice order_choice_time(const struct order_fields *all);

/* Returns the path of the time at which a row of a database was last changed, or NULL. */
const char *order_choice_row_time(const struct order_fields *all);

/* True if many times in this field differ by whole hours from the timestamps of their records. */
bool order_choice_is_in_other_zone(const struct order_field *f);

/* Returns the field at which orders have their customer, total or currency if they lack `best`, or
 * NULL. */
const struct order_field *order_choice_alternative(const struct order_fields *all,
                                                   enum order_path path,
                                                   const struct order_field *best);

/* Chooses the field for a path. All but the id need order_choice_set_id first. */
struct order_choice order_choice_make(const struct order_fields *all, enum order_path path);
