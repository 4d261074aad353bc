#pragma once

#include "base/arena.h"
#include "base/json_path.h"
#include "base/json_reader.h"

/* Outboxes and message brokers often write a whole JSON document into a string. These functions
 * open such strings in a tree of json_tree_read: the string keeps its text, and its `child` becomes
 * the object or array in it. Other strings stay as they are. The new nodes are in `arena`. */

/* Opens all strings below `root`, and those in them. */
void json_embedded_open_all(const struct json_node *root, struct arena *arena);

/* Writes up to `max` texts and numbers at a path that takes each element of an array, and returns
 * their number. It opens the strings through which the path leads, and skips empty ones. */
size_t json_embedded_find_each(const struct json_node *root, const struct json_path *path,
                               struct arena *arena, const struct json_node **found, size_t max);

/* As json_tree_find, but opens the strings through which the path leads. */
const struct json_node *json_embedded_find(const struct json_node *root,
                                           const struct json_path *path, struct arena *arena);
