#pragma once

#include <stddef.h>

#include "base/arena.h"
#include "base/json_reader.h"

/* What order.status_path can say beyond a plain path. Pure.
 *
 *   shipping.state, status     a list: the first that has a status
 *   flag:reply.authorized      true gives "authorized", and false "not authorized"
 *   which:created|cancelled    the name of the first of these members that is there
 *   class:header:__TypeId__    the value, unless it is a generic class */

#define STATUS_PATH_FLAG  "flag:"
#define STATUS_PATH_WHICH "which:"
#define STATUS_PATH_CLASS "class:"

/* True for a class such as java.lang.String or JsonNode. It says how a service has held the record
 * in its memory, and not what has happened. */
bool status_path_is_generic_class(const char *name, size_t len);

bool status_path_is_plain(const char *setting);

/* Returns the status in an object of order_object, in the arena; or NULL. */
const char *status_path_read(const char *setting, const struct json_node *root,
                             struct arena *arena);
