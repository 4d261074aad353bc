#pragma once

#include "base/strbuf.h"
#include "config/args.h"

/* Appends the text of --help: what the program is for, its examples, and one line for each option.
 * With `is_whole`, it is that of --help all, which has the whole help of each option, the settings
 * and the exit statuses. `args` has all options with their groups, and then a zeroed one. */
void usage_add(const struct arg_program *program, const struct arg *args, bool is_whole,
               struct strbuf *out);

/* Appends the short help of `program->mode`. */
void usage_add_mode(const struct arg_program *program, const struct arg *args, struct strbuf *out);

/* ---- The parts, for a program that puts its own help together ---- */

void usage_add_synopsis(const struct arg_program *program, struct strbuf *out);

/* Appends `head`, and from `column` on the first sentence of `text`. */
void usage_add_brief(const char *head, const char *text, int column, struct strbuf *out);

void usage_add_option(const struct arg *arg, bool is_whole, struct strbuf *out);

/* Appends a heading and the examples, up to the first zeroed one. */
void usage_add_examples(const char *program, const struct arg_example *examples, size_t max,
                        struct strbuf *out);
