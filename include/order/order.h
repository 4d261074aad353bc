#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/err.h"
#include "base/strbuf.h"
#include "order/event_marks.h"
#include "settings/settings.h"

/* An order, the value of a record in the topic `orders`. Amounts are in cents. Texts are borrowed
 * and NULL if absent; a has_... member is false if the number is absent. */

/* Amounts lie between this and its negative: 10^12 whole units. */
#define ORDER_MAX_CENTS INT64_C(100000000000000)

struct order_item {
    const char *item_id;
    const char *item_name;
    int64_t quantity;
    int64_t unit_price;
    int64_t total_price;
    bool has_quantity, has_unit_price, has_total_price;
};

struct order_inventory {
    const char *item_id;
    const char *item_name;
    int64_t available_qty;
    int64_t reserved_qty;
    int64_t unit_price;
    bool in_stock;
    const char *warehouse;
};

struct order_customer {
    const char *customer_id;
    const char *name;
    const char *email;
    const char *phone;
    const char *address;
    const char *loyalty_level;
};

struct order_metadata {
    const char *timestamp; /* as received, should be RFC 3339 */
    int64_t timestamp_ms;  /* `timestamp` since 1970; -1 if absent or not RFC 3339 */
    const char *version;
    const char *event_type;
    const char *source;
    const char *correlation_id;
};

struct order {
    const char *order_id;
    int64_t sequence;
    const char *status;
    struct order_customer customer;
    struct order_item *items;
    size_t item_count;
    struct order_inventory inventory;
    bool has_inventory;
    int64_t subtotal, tax, shipping_fee, total;
    bool has_sequence, has_subtotal, has_tax, has_shipping_fee, has_total;
    const char *currency;
    const char *payment_method;
    const char *delivery_notes;
    struct order_metadata metadata;
    bool is_compact; /* as in struct json_tree */
};

/* Validates the order. Returns 0, or -1 with the first broken rule in `e`, which has field names
 * and numbers only, no text of the order. Pure.
 *
 * - Required texts, not empty after trimming Unicode white space: order_id, status, customer_id,
 *   name, and item_id and item_name of each item. There is at least one item.
 * - Required numbers: sequence >= 1, subtotal, total, and of each item quantity >= 1,
 *   unit_price > 0 and total_price. tax and shipping_fee are >= 0, or absent, which counts as 0.
 * - An e-mail that is not blank has the form local@domain.tld: one @, no white space, a local part,
 *   and a domain of two or more labels, none of them empty.
 * - total_price is quantity x unit_price, subtotal is the sum of all total_price, and total is
 *   subtotal + tax + shipping_fee. Each may differ by one cent. */
int order_check(const struct order *o, struct err *e);

/* What is known of an order. Texts are NULL if absent, else in the arena or in the record. */
struct order_facts {
    enum order_kind kind;
    bool is_decoded;
    bool is_json;     /* `body` is a JSON object, or `null` for a null value; else any bytes */
    bool is_compact;  /* is_json: as in struct json_tree */
    const char *body; /* what the processor gets; NULL for a null value that is no JSON */
    size_t body_len;
    const char *id;
    const char *status;
    const char *customer;
    const char *total; /* a JSON number; ORDER_BUILTIN: in cents, else with the order's digits */
    const char *currency;
    const char *part;   /* the id of the payment, parcel or the like that the record is about */
    const char *number; /* another name of the order */
    int64_t count;      /* 0, or how many orders the record has; these facts are of the first */
    int64_t time_ms;    /* since 1970; -1 if unknown */
    struct event_marks marks; /* of the value */
    const char *event_type;   /* the next three are of ORDER_BUILTIN only */
    const char *correlation_id;
    const struct order *order;
};
