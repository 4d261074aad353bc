#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/array.h"
#include "record/filters/order_names.h"

/* A group is the whole shop, or the orders with one value of one field of monitor.fields, such as
 * "Provider is Sunpay". Its key has the number of the field and a hash of the value. So the tallies
 * of the store keep no customer's text. Pure. */

#define WHOLE_SHOP       0  /* its key */
#define FIELD_GROUPS_MAX 32 /* a field with more values has no groups */
#define ORDER_GROUPS_MAX 40 /* of all fields */

struct group_keys {
    int64_t *items;
    size_t count, capacity;
};

bool group_keys_have(const struct group_keys *keys, int64_t key);

/* The name must be that of a field. Capitals and blanks at its ends make no difference. */
int64_t order_group_key(const struct order_name *name);

int order_group_field(int64_t key);

/* The keys of a field are from this one to before that of the next field. */
int64_t order_group_first_key(int field);

/* Returns true if an order with these names is in the group, which is not the whole shop. `out`
 * then has its value. */
bool order_group_find(const char *names, int64_t key, struct order_name *out);
