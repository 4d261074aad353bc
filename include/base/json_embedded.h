#pragma once

#include "base/arena.h"
#include "base/json_path.h"
#include "base/json_reader.h"

/* Outboxes and message brokers often write a whole JSON document into a string. These functions
 * open such strings in a tree of json_tree_read: the string keeps its text, and its `child` becomes
 * the object or array in it. Other strings stay as they are. The new nodes are in `arena`. */

/* Opens all strings below `root`, and those in them. */
void json_embedded_open_all(const struct json_node *root, struct arena *arena);

/* As json_tree_find, but opens the strings through which the path leads. */
const struct json_node *json_embedded_find(const struct json_node *root,
                                           const struct json_path *path, struct arena *arena);
