#pragma once

#include <stddef.h>

#include "base/arena.h"
#include "base/err.h"
#include "base/strbuf.h"
#include "order/order.h"
#include "order/order_format.h"

/* Reads and writes the built-in order as JSON. */

/* How deep arrays and objects may be nested. The order itself counts as 1, customer_info as 2. */
#define ORDER_MAX_DEPTH 32

/* Decodes the value of a record: exactly one JSON object that json_tree_read accepts. Returns true
 * with the order, whose texts and items are in `arena`, or false with `e`, in ASCII.
 * Pure. An order of 1 KB needs about 4 KB of the arena; the worst case (items that are empty
 * objects) needs 40 times the size of the text.
 *
 * - Unknown members are ignored, also when they are repeated. A known member must not be repeated.
 *   Names are case-sensitive.
 * - A known member must have the right type. null is accepted only for optional texts (email,
 *   phone, address, loyalty_level, currency, payment_method, delivery_notes, and all texts of
 *   metadata and inventory), where it means absent: other producers write it so.
 * - Whether a number is an integer depends on its value: 3, 3.0 and 30e-1 are integers, 3.5 is not.
 *   All int64 values are exact.
 * - Amounts are rounded to cents, half away from zero, in decimal. Beyond 10^12 they are refused.
 */
bool order_decode(const char *bytes, size_t len, struct arena *arena, struct order *o,
                  struct err *e);

/* Appends the order as one line of JSON, without a newline. Texts must be valid UTF-8. */
void order_encode(const struct order *o, struct strbuf *out);

/* The `read` of ORDER_BUILTIN: order_decode and order_check. */
enum record_reason order_read_builtin(const struct order_format *f, const struct message *v,
                                      struct arena *arena, struct order_facts *facts,
                                      struct err *e);
