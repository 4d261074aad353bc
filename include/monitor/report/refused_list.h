#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "monitor/orders/refused.h"
#include "monitor/orders/unconfirmed.h"

/* The list of refused orders, for `monitor --refused` and the page. Pure. */

/* Appends the orders, the latest refusal first: as a JSON object for each, or for people, whose
 * clock is `offset_at` seconds ahead of UTC. What was refused for its missing id is named by the
 * place of its record. */
void refused_list(const struct refused *r, int (*offset_at)(int64_t ms), bool as_json,
                  struct strbuf *out);

/* Appends the records whose success is only assumed, for people. Appends nothing without any. */
void unconfirmed_list(struct unconfirmed *u, int (*offset_at)(int64_t ms), struct strbuf *out);
