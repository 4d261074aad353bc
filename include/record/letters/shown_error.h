#pragma once

#include "base/strbuf.h"
#include "record/stored_words.h"

/* The errors that the tracker words for a command are stored, and scripts select by them, so they
 * never change. People get them with the cause first. Pure.
 *
 *     command ended with exit status 1: KeyError: 'customer'     as it is stored
 *     KeyError: 'customer' (exit status 1)                       as it is shown */

/* Appends an error of any handler. Most stay as they are. */
void shown_error_add(struct strbuf *out, const char *error);

/* True if the error says that the command has printed something that was no answer. */
bool shown_error_is_about_output(const char *error);

/* Appends the summary of an error, after the status if the error is an HTTP response. */
void shown_error_add_summary(struct strbuf *out, const char *error, const char *summary);
