#pragma once

#include <stddef.h>

#include "base/strbuf.h"

/* Some APIs answer 200 whatever happens, and say in their JSON that the order has failed. Pure. */

/* True if a member of the body says so, as in "success": false, and does not only repeat the
 * order. `order` may be NULL. */
bool failure_words_found(const struct strbuf *body, const char *order, size_t order_len);
