#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/array.h"
#include "base/hash_table.h"
#include "base/strbuf.h"
#include "record/lines/journal_line.h"

/* What some orders have in common: the values that are far more frequent among them than among
 * other orders, where chance does not explain it. Pure. */

#define COMMON_VALUES_MAX 3
#define COMMON_ORDERS_MIN 3 /* a value that fewer orders have is never named */

/* A field is a category if so many orders share a value, on average. */
#define COMMON_SHARED_BY 5

enum common_kind {
    COMMON_FIELD,
    COMMON_REASON,    /* a field that only failed orders have, so having it says nothing */
    COMMON_PARTITION, /* its name is that of the topic */
};

/* A plain value. Its texts are not safe to print. */
struct common_values {
    struct common_value {
        enum common_kind kind;
        char name[ORDER_ID_SIZE], value[ORDER_ID_SIZE];
        int count, of;          /* among the chosen orders */
        int others, of_others;  /* among the others */
        bool is_impersonal;     /* it is certainly about many customers, so a chat may get it */
    } items[COMMON_VALUES_MAX]; /* the least likely to be chance first */
    size_t count;
    bool is_sample; /* there are more chosen orders than were counted */
};

/* It begins zeroed. */
struct common_counts {
    int orders[2]; /* the others, and the chosen ones */
    bool is_chosen;
    uint64_t customer;
    struct hash_table table;
    ARRAY(struct common_count *) values;
};

/* Begins the next order, to which common_counts_add gives its values. `name` is borrowed, and its
 * address tells the fields apart. `customer` may be NULL. */
void common_counts_begin(struct common_counts *c, bool is_chosen, const char *customer);
void common_counts_add(struct common_counts *c, enum common_kind kind, const char *name,
                       const char *value, size_t len);

/* Judges the counts, and releases them. */
void common_counts_finish(struct common_counts *c, struct common_values *out);

/* Appends "Provider is Sunpay in 31 of 31, and in 2 % of the others". */
void common_value_add_text(const struct common_value *v, bool is_sample, struct strbuf *out);

/* True if the field's name or its value suggests that it is about a person. */
bool common_value_may_be_personal(const char *name, const char *value);
