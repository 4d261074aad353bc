#pragma once

#include "base/strbuf.h"

/* The errors that the tracker words for a command are stored, and scripts select by them, so they
 * never change. People get them with the cause first. Pure.
 *
 *     command ended with exit status 1: KeyError: 'customer'     as it is stored
 *     KeyError: 'customer' (exit status 1)                       as it is shown */

#define STORED_ANSWER_RULE \
    "an answer needs \"result\" and the \"id\" of the request, not of the order"
#define STORED_NO_ANSWER "; what it writes is no answer: "
#define STORED_NO_REASON "the command answered "

/* Appends an error of any handler. Most stay as they are. */
void shown_error_add(struct strbuf *out, const char *error);
