#pragma once

/* Why a deferred record has no outcome yet, although nothing is being retried. Pure. */

#include <stddef.h>

enum pending_reason {
    PENDING_NOT,
    PENDING_UNKNOWN, /* a watcher does not know why, and a line STORED BY 0.17.0 does not say */
    PENDING_TURN,
    PENDING_RESPONSE,
    PENDING_HANDLER,
    PENDING_LETTER,
};

/* Returns the value of `waits_for` in a journal line, or NULL if the line has none. */
const char *pending_name(enum pending_reason reason);

/* Returns PENDING_UNKNOWN for any other name. */
enum pending_reason pending_of_name(const char *name, size_t len);

/* Returns what follows "waits for". */
const char *pending_words(enum pending_reason reason);
