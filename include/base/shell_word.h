#pragma once

#include "base/strbuf.h"

/* Appends a text as one word of a command that people are to copy: in quotes if it needs them, and
 * with ? for each character that a terminal must not get. */
void shell_word_add(struct strbuf *out, const char *text);
