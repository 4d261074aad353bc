/* The rules of the built-in order. order_json.c reads and writes it. */

#include "order/order.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <string.h>

#include "base/utf8.h"

#define TOLERANCE_CENTS 1

/* Amounts in messages are in whole units. */
static double units(int64_t cents)
{
    return (double)cents / 100;
}

/* Unicode's White_Space property. */
static bool is_space(uint32_t c)
{
    return (c >= 0x09 && c <= 0x0d) || c == 0x20 || c == 0x85 || c == 0xa0 || c == 0x1680 ||
           (c >= 0x2000 && c <= 0x200a) || c == 0x2028 || c == 0x2029 || c == 0x202f ||
           c == 0x205f || c == 0x3000;
}

/* How many bytes at the start of the text are white space or, if `space` is false, are not. */
static size_t span(const char *text, bool space)
{
    const char *p = text;

    while (*p) {
        uint32_t code = (unsigned char)*p;
        size_t n = code < 0x80 ? 1 : utf8_decode(p, strnlen(p, 4), &code);

        /* A byte that is not valid UTF-8 counts as not white space. */
        if ((n > 0 && is_space(code)) != space)
            break;
        p += n > 0 ? n : 1;
    }
    return (size_t)(p - text);
}

static bool is_blank(const char *text)
{
    return text[span(text, true)] == '\0';
}

static bool is_email(const char *text)
{
    const char *at = strchr(text, '@');
    const char *domain;
    size_t len;

    if (!at || at == text || strchr(at + 1, '@') || text[span(text, false)] != '\0')
        return false;
    domain = at + 1;
    len = strlen(domain);
    if (!strchr(domain, '.') || domain[0] == '.' || domain[len - 1] == '.')
        return false;
    return strstr(domain, "..") == NULL;
}

static int check_text(const char *name, const char *text, struct err *e)
{
    if (text && !is_blank(text))
        return 0;
    return err_set(e, ERR_RUNTIME, "%s is %s", name, text ? "empty" : "missing");
}

static bool agrees(int64_t a, int64_t b)
{
    int64_t difference;

    return !ckd_sub(&difference, a, b) && difference <= TOLERANCE_CENTS &&
           difference >= -TOLERANCE_CENTS;
}

/* A sum that overflows becomes the nearest int64, which no amount of an order can equal. */
static int64_t add_clamped(int64_t a, int64_t b)
{
    int64_t sum;

    if (ckd_add(&sum, a, b))
        return b < 0 ? INT64_MIN : INT64_MAX;
    return sum;
}

static int check_item(const struct order_item *it, struct err *e)
{
    int64_t product;

    if (check_text("item_id", it->item_id, e) < 0 || check_text("item_name", it->item_name, e) < 0)
        return -1;
    if (!it->has_quantity)
        return err_set(e, ERR_RUNTIME, "quantity is missing");
    if (it->quantity < 1)
        return err_set(e, ERR_RUNTIME, "quantity %" PRId64 " is less than 1", it->quantity);
    if (!it->has_unit_price)
        return err_set(e, ERR_RUNTIME, "unit_price is missing");
    if (it->unit_price <= 0)
        return err_set(e, ERR_RUNTIME, "unit_price %.2f is not above 0", units(it->unit_price));
    if (!it->has_total_price)
        return err_set(e, ERR_RUNTIME, "total_price is missing");
    if (ckd_mul(&product, it->quantity, it->unit_price) || !agrees(it->total_price, product))
        return err_set(e, ERR_RUNTIME,
                       "total_price %.2f does not equal quantity %" PRId64 " x unit_price %.2f",
                       units(it->total_price), it->quantity, units(it->unit_price));
    return 0;
}

static int check_items(const struct order *o, int64_t *sum, struct err *e)
{
    struct err why;

    if (o->item_count == 0)
        return err_set(e, ERR_RUNTIME, "items is missing or empty");
    for (size_t i = 0; i < o->item_count; i++) {
        if (check_item(&o->items[i], &why) < 0)
            return err_set(e, ERR_RUNTIME, "items[%zu].%s", i, why.text);
        *sum = add_clamped(*sum, o->items[i].total_price);
    }
    return 0;
}

static int check_sums(const struct order *o, int64_t items, struct err *e)
{
    if (!o->has_subtotal)
        return err_set(e, ERR_RUNTIME, "subtotal is missing");
    if (o->tax < 0)
        return err_set(e, ERR_RUNTIME, "tax %.2f is less than 0", units(o->tax));
    if (o->shipping_fee < 0)
        return err_set(e, ERR_RUNTIME, "shipping_fee %.2f is less than 0", units(o->shipping_fee));
    if (!o->has_total)
        return err_set(e, ERR_RUNTIME, "total is missing");
    if (!agrees(o->subtotal, items))
        return err_set(e, ERR_RUNTIME, "subtotal %.2f does not equal the sum of the items %.2f",
                       units(o->subtotal), units(items));
    if (!agrees(o->total, add_clamped(add_clamped(o->subtotal, o->tax), o->shipping_fee)))
        return err_set(e, ERR_RUNTIME,
                       "total %.2f does not equal subtotal %.2f + tax %.2f + shipping_fee %.2f",
                       units(o->total), units(o->subtotal), units(o->tax), units(o->shipping_fee));
    return 0;
}

int order_check(const struct order *o, struct err *e)
{
    const char *email = o->customer.email;
    int64_t items = 0;

    if (check_text("order_id", o->order_id, e) < 0)
        return -1;
    if (!o->has_sequence)
        return err_set(e, ERR_RUNTIME, "sequence is missing");
    if (o->sequence < 1)
        return err_set(e, ERR_RUNTIME, "sequence %" PRId64 " is less than 1", o->sequence);
    if (check_text("status", o->status, e) < 0 ||
        check_text("customer_info.customer_id", o->customer.customer_id, e) < 0 ||
        check_text("customer_info.name", o->customer.name, e) < 0)
        return -1;
    if (email && !is_blank(email) && !is_email(email))
        return err_set(e, ERR_RUNTIME, "customer_info.email is not local@domain.tld");
    return check_items(o, &items, e) < 0 ? -1 : check_sums(o, items, e);
}
