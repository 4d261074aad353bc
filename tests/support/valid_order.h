#pragma once

#include <stdio.h>

/* The shortest valid order; and an order that can be decoded but is invalid. */
#define VALID_ORDER VALID_ORDER_OF("o-1")
#define VALID_ORDER_OF(id)                                                                      \
    "{\"order_id\":\"" id "\",\"sequence\":1,\"status\":\"pending\","                           \
    "\"customer_info\":{\"customer_id\":\"c-1\",\"name\":\"Ann\"},"                             \
    "\"items\":[{\"item_id\":\"i-1\",\"item_name\":\"Nut\",\"quantity\":1,\"unit_price\":2.00," \
    "\"total_price\":2.00}],\"subtotal\":2.00,\"tax\":0,\"shipping_fee\":0,\"total\":2.00,"     \
    "\"metadata\":{\"timestamp\":\"2026-11-22T17:04:30.000Z\"}}"
#define INVALID_ORDER "{\"order_id\":\"o-2\",\"sequence\":0}"

/* Returns a valid order with the id o-NAME, until the next call. Events with one id wait for each
 * other. */
static inline const char *valid_order_named(const char *name, size_t len)
{
    static char text[sizeof(VALID_ORDER) + 64];

    snprintf(text, sizeof(text), VALID_ORDER_OF("o-%.*s"), (int)len, name);
    return text;
}
