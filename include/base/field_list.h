#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/json_path.h"

/* Named places in a JSON document, as the setting monitor.fields has them:
 *
 *     E-mail=customer.email, Tracking number=shipment.code */

#define FIELD_LIST_MAX  8
#define FIELD_NAME_SIZE 64

/* A plain value that can be copied. A zeroed one is empty. */
struct field_list {
    struct {
        char name[FIELD_NAME_SIZE];
        struct json_path path;
    } items[FIELD_LIST_MAX];
    size_t count;
};

/* Returns true with the list, or false if an element is not NAME=PATH, a name is too long, or there
 * are too many elements. Pure. */
bool field_list_parse(struct field_list *list, const char *text);
