#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/json_path.h"

/* Named places in a record, as the setting monitor.fields has them. A name that is repeated gives
 * its field another path, and the values at all of them count:
 *
 *     E-mail=customer.email, E-mail=recipient, Version=header:app-version
 *
 * A path such as parcels[*].code has a value for each element of an array. */

#define FIELD_LIST_MAX   16
#define FIELD_PLACES_MAX 48
#define FIELD_NAME_SIZE  64
#define FIELD_VALUES_MAX 100 /* at one place of one record */

struct field_place {
    size_t field; /* its index in `items` */
    struct json_path path;
    bool is_list;                           /* the path takes each element of an array */
    char spelling[JSON_PATH_MAX_BYTES + 1]; /* with dots, however the user has written it */
};

/* A plain value that can be copied. A zeroed one is empty. */
struct field_list {
    struct {
        char name[FIELD_NAME_SIZE];
        bool is_list; /* one of its places is */
    } items[FIELD_LIST_MAX];
    size_t count;
    struct field_place places[FIELD_PLACES_MAX];
    size_t place_count;
    bool reads_outside_value; /* one of the places is in a header or in the key */
};

/* Returns true with the list, or false if an element is not NAME=PATH, a name is too long, or there
 * are too many names or paths. Pure. */
bool field_list_parse(struct field_list *list, const char *text);

/* Returns a hash that changes with the paths of the fields, but not with their names. Pure. */
uint64_t field_list_hash(const struct field_list *list);
