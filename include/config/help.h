#pragma once

#include "base/strbuf.h"
#include "config/key.h"

/* The layout of --help all. scripts/manual.awk and scripts/reference.py read that layout.
 *
 * A help text consists of whole sentences, with literal values in `backticks`. It may end with a
 * list, whose items each begin with "\n- ". */

/* Appends `text` in lines that fit a terminal, each indented by `indent`. If `out` ends within a
 * line, which must be shorter than `indent`, the text begins in that line. */
void help_add_text(const char *text, int indent, struct strbuf *out);

/* Appends the name and default of a setting, its help, its allowed values, its variable, and the
 * programs that use it. */
void help_add_setting(const struct key *key, struct strbuf *out);
