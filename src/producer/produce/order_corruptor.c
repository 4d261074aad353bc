#include "producer/produce/order_corruptor.h"

#include <string.h>

#include "order/formats/order_json.h"

/* A list of texts that ends with NULL. */
#define LIST(...) ((const char *const[]){__VA_ARGS__, NULL})

enum { TEXT, NUMBER, ITEMS, QUANTITY, PRICE, CHARGE, EMAIL, SUM, CUT };

/* Breaks the encoded order: replaces it, or the value of a member, by one of the texts; the old
 * value becomes a member that nobody reads. Without texts, the order is cut off, or becomes random
 * bytes, of which the first is not valid in JSON. */
static void break_bytes(struct strbuf *v, const struct order_corruptor *c, struct rng *rng)
{
    const char *text = c->texts ? rng_pick(rng, c->texts) : NULL;
    size_t at = c->member ? (size_t)(strstr(v->data, c->member) - v->data) + strlen(c->member) : 0;
    LOCAL_STRBUF rest = {0};
    int64_t len;

    if (text) {
        if (c->member)
            strbuf_addf(&rest, ",\"was\":%s", v->data + at);
        strbuf_cut(v, at);
        strbuf_addf(v, "%s%s", text, strbuf_text(&rest));
    } else if (c->rule == CUT) {
        strbuf_cut(v, (size_t)rng_range(rng, 1, (int64_t)v->len - 1));
    } else {
        len = rng_range(rng, 1, 400);
        strbuf_reset(v);
        for (int64_t i = 0; i < len; i++)
            strbuf_addc(v, (char)rng_range(rng, i ? 0 : 0x80, 0xff));
    }
}

/* Breaks a rule for orders. The result remains valid JSON. */
static void break_rule(struct order *o, const struct order_corruptor *c, struct rng *rng)
{
    struct order_item *first = o->items, *last = first + o->item_count - 1;
    const char **texts[] = {&o->order_id,      &o->status,      &o->customer.customer_id,
                            &o->customer.name, &first->item_id, &first->item_name};
    bool *numbers[] = {&o->has_sequence,     &o->has_subtotal,       &o->has_total,
                       &first->has_quantity, &first->has_unit_price, &first->has_total_price};
    int64_t *sums[] = {&first->total_price, &o->subtotal, &o->total};
    int64_t *charge;
    int64_t n;

    switch (c->rule) {
    case TEXT:
        n = rng_range(rng, 0, 5);
        *texts[n] = c->texts ? rng_pick(rng, c->texts) : NULL;
        break;
    case NUMBER:
        *numbers[rng_range(rng, 0, 5)] = false;
        break;
    case ITEMS:
        o->item_count = 0;
        break;
    case QUANTITY:
        first->quantity = rng_range(rng, -3, 0);
        break;
    case PRICE: /* the item's total fits it, so that nothing else is wrong */
        last->unit_price = rng_range(rng, 0, 1) ? 0 : -last->unit_price;
        last->total_price = last->quantity * last->unit_price;
        break;
    case CHARGE:
        charge = rng_range(rng, 0, 1) ? &o->tax : &o->shipping_fee;
        o->total -= *charge;
        *charge = -rng_range(rng, 1, 5000);
        o->total += *charge;
        break;
    case EMAIL:
        o->customer.email = rng_pick(rng, c->texts);
        break;
    case SUM: /* by at least two cents, since one may come from rounding */
        n = rng_range(rng, 2, 10000);
        n = rng_range(rng, 0, 1) ? n : -n;
        *sums[rng_range(rng, 0, 2)] += n;
        break;
    }
}

void order_encode_broken(struct order *o, const struct order_corruptor *c, struct rng *rng,
                         struct strbuf *out)
{
    enum record_reason reason = c ? c->reason : RECORD_REASON_NONE;

    if (reason == RECORD_VALIDATE)
        break_rule(o, c, rng);
    if (reason != RECORD_NULL_VALUE)
        order_encode(o, out);
    if (reason == RECORD_DESERIALIZE)
        break_bytes(out, c, rng);
}

#define BYTES       .reason = RECORD_DESERIALIZE
#define RULE(which) .reason = RECORD_VALIDATE, .rule = (which)

const struct order_corruptor order_corruptors[] = {
    {"null value", .reason = RECORD_NULL_VALUE},
    {"not JSON", BYTES,
     .texts = LIST("", "\n", "this is not an order", "<order><id>1</id></order>",
                   "order_id=1&total=12.50", "{order_id: 1}", "{'order_id': '1'}",
                   "{\"order_id\":\"1\",}", "{\"name\":\"caf\xe9 noir\"}")},
    {"not an object", BYTES, .texts = LIST("[]", "[{}]", "\"order\"", "42", "true", "null")},
    {"cut off", BYTES, .rule = CUT},
    {"binary bytes", BYTES},
    {"text of the wrong type", BYTES,
     .member = "\"status\":", .texts = LIST("17", "true", "[]", "{\"text\":\"x\"}")},
    {"number of the wrong type", BYTES,
     .member = "\"total\":", .texts = LIST("\"17\"", "\"12,50\"", "null", "[1]", "1e13", "NaN")},
    {"repeated member", BYTES, .member = "\"sequence\":", .texts = LIST("7,\"sequence\":8")},
    {"required text missing", RULE(TEXT)},
    {"required text blank", RULE(TEXT),
     .texts = LIST("", " ", "\t\n", "\xe3\x80\x80", "\xc2\xa0 ")},
    {"required number missing", RULE(NUMBER)},
    {"no items", RULE(ITEMS)},
    {"quantity below one", RULE(QUANTITY)},
    {"price not above zero", RULE(PRICE)},
    {"negative charge", RULE(CHARGE)},
    {"bad e-mail", RULE(EMAIL),
     .texts = LIST("nobody", "@example.com", "nobody@", "nobody@localhost", "no body@mail.de")},
    {"wrong sum", RULE(SUM)},
};
const size_t order_corruptor_count = sizeof(order_corruptors) / sizeof(order_corruptors[0]);
