#pragma once

#include "base/err.h"
#include "base/strbuf.h"
#include "settings/trace_settings.h"

/* Changes one key in the text of a settings file. All other bytes stay as they are, and so do the
 * comments, the line ends, and the style of a list. `path` has the keys from the top down, and ends
 * with NULL. Keys that are missing are added.
 *
 * All functions return 0, or -1 with `e`. The text must then be dropped. */

/* Fails unless the list is `before` now. A list that is missing counts as an empty one. */
int yaml_edit_list(struct strbuf *text, const char *const *path, const struct trace_names *before,
                   const struct trace_names *after, struct err *e);

/* `value` is YAML. */
int yaml_edit_set(struct strbuf *text, const char *const *path, const char *value, struct err *e);

/* Removes a key, and in block style the rest of its line. */
int yaml_edit_remove(struct strbuf *text, const char *const *path, struct err *e);
