#include "history/incidents/order_group.h"

#include "history/summary/wait_group.h"

#define VALUE_BITS 48 /* kind_key has fewer */

bool group_keys_have(const struct group_keys *keys, int64_t key)
{
    ARRAY_EACH (each, keys)
        if (*each == key)
            return true;
    return false;
}

int64_t order_group_first_key(int field)
{
    return (int64_t)(field + 1) << VALUE_BITS;
}

int64_t order_group_key(const struct order_name *name)
{
    return order_group_first_key(name->kind - NAME_FIELD) + kind_key(name->text, name->len);
}

int order_group_field(int64_t key)
{
    return (int)(key >> VALUE_BITS) - 1;
}

bool order_group_find(const char *names, int64_t key, struct order_name *out)
{
    while (order_names_next(&names, out))
        if (out->kind == NAME_FIELD + order_group_field(key) && order_group_key(out) == key)
            return true;
    return false;
}
