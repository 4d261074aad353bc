#pragma once

#include <stddef.h>

#include "base/strbuf.h"
#include "monitor/screen/panel.h"

/* The details that the screen shows about the chosen row of a list. Pure. */

#define DESCRIBE_QUOTE "| " /* before a line that the handler has written */

/* Returns the place of the chosen line, or NULL. For a passage, and in a table for the chosen
 * cause, partition, tracker or service, it appends the details as lines "name: value", and returns
 * NULL. The view's figures must be up to date. The text is not safe to print: it has names and
 * errors as they came. */
const struct place *describe_chosen(const struct view *v, struct strbuf *out);

/* Appends a line of JSON in a form for people: one member per row as "name: value", nested members
 * indented. Strings are unescaped, with spaces for line breaks, and JSON in a string is laid out.
 * Numbers keep their digits. Appends the line unchanged if json_tree_read does not accept it, or it
 * is longer than 4 MiB. Pure. */
void detail_lines(const char *json, size_t len, struct strbuf *out);
