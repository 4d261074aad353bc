#pragma once

#include "base/json_reader.h"

/* An amount as google.type.Money has it, in whole units and billionths:
 * {"currencyCode": "EUR", "units": "59", "nanos": 900000000}. Pure. */

struct protobuf_money {
    char amount[32];  /* a JSON number with at least the decimals of the currency: 59.90 */
    char currency[4]; /* "" if it has none */
};

/* Returns false if `n`, which may be NULL, is no such object. */
bool protobuf_money_read(const struct json_node *n, struct protobuf_money *money);
