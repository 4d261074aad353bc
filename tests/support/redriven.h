#pragma once

#include "record/message.h"

/* Returns the two headers with which a redrive sends the key and the value of `m` again. `first`
 * says where and when the record was first, as in "orders/2/7/1795". The headers are valid until
 * the next call. */
#define REDRIVEN_HEADERS 2
const struct header *redriven_headers(const struct message *m, const char *first);
