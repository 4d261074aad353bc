#pragma once

#include <stddef.h>

#include "base/strbuf.h"

/* Some APIs answer 200 whatever happens, and say in the body that the order has failed. Pure.
 *
 * No list of words can know every API, so this one does not grow: processor.result is for the
 * rest. */

enum body_word {
    WORD_NONE,
    WORD_FAILED, /* as in "success": false; the order may be stored nevertheless */
    WORD_RETRY,  /* "result": "retry", as a command would say */
    WORD_REJECT, /* "result": "reject" */
};

/* A member that `order` has too, with the same value, is an echo and says nothing. `order` may be
 * NULL. The body may be cut off. */
enum body_word failure_words_find(const struct strbuf *body, const char *order, size_t order_len);
