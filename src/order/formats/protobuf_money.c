#include "order/formats/protobuf_money.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/decimal.h"
#include "base/json_writer.h"
#include "order/order_text.h"
#include "text/money.h"

#define NANOS_DIGITS 9
#define NANOS_MAX    999999999

static bool is_named(const struct json_node *n, const char *name)
{
    return n->name_len == strlen(name) && memcmp(n->name, name, n->name_len) == 0;
}

/* Protobuf's JSON has an integer as a number or as a string. */
static bool read_integer(const struct json_node *n, int64_t *value)
{
    char text[JSON_DECIMAL_SIZE] = "";
    bool is_exact;

    if (n->text_len >= sizeof(text) || !order_amount_is(n->text, n->text_len))
        return false;
    memcpy(text, n->text, n->text_len);
    return decimal_read(text, 0, value, &is_exact) && is_exact && *value > INT64_MIN;
}

static bool read_currency(const struct json_node *n, struct protobuf_money *money)
{
    if (n->kind != JSON_STRING || n->text_len >= sizeof(money->currency))
        return false;
    memcpy(money->currency, n->text, n->text_len);
    return is_named(n, "currencyCode") || is_named(n, "currency_code") || is_named(n, "currency");
}

static void write_amount(int64_t units, int64_t nanos, struct protobuf_money *money)
{
    int len = snprintf(money->amount, sizeof(money->amount), "%s%lld.%09lld",
                       units < 0 || nanos < 0 ? "-" : "", llabs(units), llabs(nanos));
    int min_len = len - NANOS_DIGITS + currency_decimals(money->currency);

    while (len > min_len && money->amount[len - 1] == '0')
        len--;
    money->amount[len - (money->amount[len - 1] == '.')] = '\0';
}

/* A writer of JSON may leave out the members that are 0. */
bool protobuf_money_read(const struct json_node *n, struct protobuf_money *money)
{
    int64_t units = 0, nanos = 0;
    bool has_number = false;

    if (!n || n->kind != JSON_OBJECT)
        return false;
    *money = (struct protobuf_money){0};
    for (const struct json_node *member = n->child; member; member = member->next) {
        int64_t *number = is_named(member, "units")   ? &units
                          : is_named(member, "nanos") ? &nanos
                                                      : NULL;

        if (number ? !read_integer(member, number) : !read_currency(member, money))
            return false;
        has_number |= number != NULL;
    }
    if (!has_number || llabs(nanos) > NANOS_MAX || (units < 0 && nanos > 0) ||
        (units > 0 && nanos < 0))
        return false;
    write_amount(units, nanos, money);
    return true;
}
