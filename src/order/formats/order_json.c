/* The JSON of the built-in order is in the tables below, in the order of its members. A new member
 * is a row there, which serves both reading and writing. */

#include "order/formats/order_json.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/decimal.h"
#include "base/json_reader.h"
#include "base/json_writer.h"
#include "base/rfc3339.h"

enum kind { TEXT, OPTIONAL_TEXT, INTEGER, AMOUNT, BOOLEAN, OBJECT, ITEMS };

struct field {
    const char *name;
    size_t name_len;
    enum kind kind;
    size_t offset;            /* of the value in its struct */
    size_t has;               /* offset of its has_... member; 0 if it has none */
    const struct field *form; /* the members of an OBJECT, and of each of the ITEMS */
};

/* A form, the members of an object, ends with a field that has no name. */
#define NAME(text)    text, sizeof(text) - 1
#define AT(type, ...) offsetof(struct type, __VA_ARGS__)

static const struct field customer_form[] = {
    {NAME("customer_id"), TEXT, AT(order_customer, customer_id), 0, NULL},
    {NAME("name"), TEXT, AT(order_customer, name), 0, NULL},
    {NAME("email"), OPTIONAL_TEXT, AT(order_customer, email), 0, NULL},
    {NAME("phone"), OPTIONAL_TEXT, AT(order_customer, phone), 0, NULL},
    {NAME("address"), OPTIONAL_TEXT, AT(order_customer, address), 0, NULL},
    {NAME("loyalty_level"), OPTIONAL_TEXT, AT(order_customer, loyalty_level), 0, NULL},
    {0},
};

static const struct field item_form[] = {
    {NAME("item_id"), TEXT, AT(order_item, item_id), 0, NULL},
    {NAME("item_name"), TEXT, AT(order_item, item_name), 0, NULL},
    {NAME("quantity"), INTEGER, AT(order_item, quantity), AT(order_item, has_quantity), NULL},
    {NAME("unit_price"), AMOUNT, AT(order_item, unit_price), AT(order_item, has_unit_price), NULL},
    {NAME("total_price"), AMOUNT, AT(order_item, total_price), AT(order_item, has_total_price),
     NULL},
    {0},
};

static const struct field inventory_form[] = {
    {NAME("item_id"), OPTIONAL_TEXT, AT(order_inventory, item_id), 0, NULL},
    {NAME("item_name"), OPTIONAL_TEXT, AT(order_inventory, item_name), 0, NULL},
    {NAME("available_qty"), INTEGER, AT(order_inventory, available_qty), 0, NULL},
    {NAME("reserved_qty"), INTEGER, AT(order_inventory, reserved_qty), 0, NULL},
    {NAME("unit_price"), AMOUNT, AT(order_inventory, unit_price), 0, NULL},
    {NAME("in_stock"), BOOLEAN, AT(order_inventory, in_stock), 0, NULL},
    {NAME("warehouse"), OPTIONAL_TEXT, AT(order_inventory, warehouse), 0, NULL},
    {0},
};

static const struct field metadata_form[] = {
    {NAME("timestamp"), OPTIONAL_TEXT, AT(order_metadata, timestamp), 0, NULL},
    {NAME("version"), OPTIONAL_TEXT, AT(order_metadata, version), 0, NULL},
    {NAME("event_type"), OPTIONAL_TEXT, AT(order_metadata, event_type), 0, NULL},
    {NAME("source"), OPTIONAL_TEXT, AT(order_metadata, source), 0, NULL},
    {NAME("correlation_id"), OPTIONAL_TEXT, AT(order_metadata, correlation_id), 0, NULL},
    {0},
};

static const struct field order_form[] = {
    {NAME("order_id"), TEXT, AT(order, order_id), 0, NULL},
    {NAME("sequence"), INTEGER, AT(order, sequence), AT(order, has_sequence), NULL},
    {NAME("status"), TEXT, AT(order, status), 0, NULL},
    {NAME("customer_info"), OBJECT, AT(order, customer), 0, customer_form},
    {NAME("items"), ITEMS, AT(order, items), 0, item_form},
    {NAME("inventory"), OBJECT, AT(order, inventory), AT(order, has_inventory), inventory_form},
    {NAME("subtotal"), AMOUNT, AT(order, subtotal), AT(order, has_subtotal), NULL},
    {NAME("tax"), AMOUNT, AT(order, tax), AT(order, has_tax), NULL},
    {NAME("shipping_fee"), AMOUNT, AT(order, shipping_fee), AT(order, has_shipping_fee), NULL},
    {NAME("total"), AMOUNT, AT(order, total), AT(order, has_total), NULL},
    {NAME("currency"), OPTIONAL_TEXT, AT(order, currency), 0, NULL},
    {NAME("payment_method"), OPTIONAL_TEXT, AT(order, payment_method), 0, NULL},
    {NAME("delivery_notes"), OPTIONAL_TEXT, AT(order, delivery_notes), 0, NULL},
    {NAME("metadata"), OBJECT, AT(order, metadata), 0, metadata_form},
    {0},
};

/* ---- reading ---- */

/* Reads the members of one object. */
struct reader {
    struct arena *arena;
    struct err *e;
    const char *within; /* where the object is, for errors: in "customer_info"; NULL at the top */
    int64_t index;      /* or in "items[2]"; -1 outside of a list */
};

/* The JSON that each kind of field must have; false and an optional null are exceptions. */
static const struct {
    enum json_kind kind;
    const char *name;
} wanted[] = {
    [TEXT] = {JSON_STRING, "a string"},      [OPTIONAL_TEXT] = {JSON_STRING, "a string"},
    [INTEGER] = {JSON_NUMBER, "an integer"}, [AMOUNT] = {JSON_NUMBER, "a number"},
    [BOOLEAN] = {JSON_TRUE, "a boolean"},    [OBJECT] = {JSON_OBJECT, "an object"},
    [ITEMS] = {JSON_ARRAY, "an array"},
};

/* Fills the error. Always returns false, for `return refuse(...)`. */
[[gnu::format(printf, 3, 4)]] static bool refuse(const struct reader *r, const char *name,
                                                 const char *fmt, ...)
{
    char where[64] = "";
    char what[128];
    va_list ap;

    if (r->index >= 0)
        snprintf(where, sizeof(where), "%s[%" PRId64 "]%s", r->within, r->index, *name ? "." : "");
    else if (r->within)
        snprintf(where, sizeof(where), "%s.", r->within);
    va_start(ap, fmt);
    vsnprintf(what, sizeof(what), fmt, ap);
    va_end(ap);
    err_set(r->e, ERR_RUNTIME, "field %s%s: %s", where, name, what);
    return false;
}

static bool read_object(const struct reader *r, const struct field *form, const struct json_node *v,
                        void *base);

static bool read_integer(const struct reader *r, const struct field *f, const struct json_node *v,
                         int64_t *out)
{
    bool exact;

    if (!decimal_read(v->text, 0, out, &exact))
        return refuse(r, f->name, "the integer does not fit into 64 bits");
    return exact || refuse(r, f->name, "expected an integer, got a fraction");
}

static bool read_amount(const struct reader *r, const struct field *f, const struct json_node *v,
                        int64_t *out)
{
    bool exact;

    if (!decimal_read(v->text, 2, out, &exact) || *out > ORDER_MAX_CENTS || *out < -ORDER_MAX_CENTS)
        return refuse(r, f->name, "the amount is not between -10^12 and 10^12");
    return true;
}

static bool read_items(const struct reader *r, const struct field *f, const struct json_node *v,
                       struct order *o)
{
    struct reader item = {r->arena, r->e, f->name, 0};
    size_t count = 0;
    const struct json_node *child;

    for (child = v->child; child; child = child->next)
        count++;
    o->items = arena_alloc(r->arena, count * sizeof(*o->items));
    memset(o->items, 0, count * sizeof(*o->items));
    for (child = v->child; child; child = child->next, item.index++) {
        if (child->kind != JSON_OBJECT)
            return refuse(&item, "", "expected an object, got %s", json_kind_name(child));
        if (!read_object(&item, f->form, child, &o->items[o->item_count++]))
            return false;
    }
    return true;
}

static bool read_field(const struct reader *r, const struct field *f, const struct json_node *v,
                       void *base)
{
    void *out = (char *)base + f->offset;

    if (f->has)
        *(bool *)((char *)base + f->has) = true;
    if (v->kind != wanted[f->kind].kind) {
        if (f->kind == OPTIONAL_TEXT && v->kind == JSON_NULL)
            return true;
        if (f->kind != BOOLEAN || v->kind != JSON_FALSE)
            return refuse(r, f->name, "expected %s, got %s", wanted[f->kind].name,
                          json_kind_name(v));
    }
    switch (f->kind) {
    case TEXT:
    case OPTIONAL_TEXT:
        *(const char **)out = arena_strndup(r->arena, v->text, v->text_len);
        return true;
    case INTEGER:
        return read_integer(r, f, v, out);
    case AMOUNT:
        return read_amount(r, f, v, out);
    case BOOLEAN:
        *(bool *)out = v->kind == JSON_TRUE;
        return true;
    case OBJECT:
        return read_object(&(struct reader){r->arena, r->e, f->name, -1}, f->form, v, out);
    case ITEMS:
        return read_items(r, f, v, base);
    }
    return false;
}

/* Returns the field of a member, or NULL if its name is unknown. The search starts at `next`, the
 * field after the last one found, since members mostly come in the order of the form. */
static const struct field *find_field(const struct field *form, const struct json_node *member,
                                      const struct field *next)
{
    const struct field *f = next;

    do {
        if (f->name && f->name_len == member->name_len &&
            memcmp(f->name, member->name, f->name_len) == 0)
            return f;
        f = f->name ? f + 1 : form;
    } while (f != next);
    return NULL;
}

static bool read_object(const struct reader *r, const struct field *form, const struct json_node *v,
                        void *base)
{
    const struct field *next = form;
    unsigned seen = 0;

    for (const struct json_node *child = v->child; child; child = child->next) {
        const struct field *f = find_field(form, child, next);

        if (!f)
            continue;
        if (seen & 1u << (f - form))
            return refuse(r, f->name, "the field is given twice");
        seen |= 1u << (f - form);
        if (!read_field(r, f, child, base))
            return false;
        next = f + 1;
    }
    return true;
}

bool order_decode(const char *bytes, size_t len, struct arena *arena, struct order *o,
                  struct err *e)
{
    const struct reader r = {arena, e, NULL, -1};
    struct json_tree tree;
    const char *time;

    *o = (struct order){.metadata.timestamp_ms = -1};
    if (!json_tree_read(&tree, bytes, len, JSON_STRICT, ORDER_MAX_DEPTH, arena, e))
        return false;
    if (tree.root->kind != JSON_OBJECT) {
        err_set(e, ERR_RUNTIME, "expected an object, got %s", json_kind_name(tree.root));
        return false;
    }
    if (!read_object(&r, order_form, tree.root, o))
        return false;
    o->is_compact = tree.is_compact;
    time = o->metadata.timestamp;
    if (time && rfc3339_parse(time, strlen(time), &o->metadata.timestamp_ms) < 0)
        o->metadata.timestamp_ms = -1;
    return true;
}

enum record_reason order_read_builtin(const struct order_format *f, const struct message *v,
                                      struct arena *arena, struct order_facts *facts, struct err *e)
{
    char digits[JSON_DECIMAL_SIZE];
    const char *total;
    struct order *o;

    *facts = (struct order_facts){.kind = f->kind, .time_ms = -1};
    if (!v->value) {
        err_set(e, ERR_RUNTIME, "null value");
        return RECORD_NULL_VALUE;
    }
    o = arena_alloc(arena, sizeof(*o));
    if (!order_decode(v->value, v->value_len, arena, o, e))
        return RECORD_DESERIALIZE;
    total = o->has_total ? json_decimal(o->total, 2, digits) : NULL;
    *facts = (struct order_facts){
        .kind = f->kind,
        .is_decoded = true,
        .is_json = true,
        .is_compact = o->is_compact,
        .body = v->value,
        .body_len = v->value_len,
        .id = o->order_id,
        .status = o->status,
        .customer = o->customer.customer_id,
        .total = total ? arena_strndup(arena, total, strlen(total)) : NULL,
        .currency = o->currency,
        .time_ms = o->metadata.timestamp_ms,
        .event_type = o->metadata.event_type,
        .correlation_id = o->metadata.correlation_id,
        .order = o,
    };
    return order_check(o, e) < 0 ? RECORD_VALIDATE : RECORD_REASON_NONE;
}

/* ---- writing ---- */

static void write_object(struct json_writer *w, const char *key, const struct field *form,
                         const void *base);

static void write_items(struct json_writer *w, const struct field *f, const struct order *o)
{
    json_begin_array(w, f->name);
    for (size_t i = 0; i < o->item_count; i++)
        write_object(w, NULL, f->form, &o->items[i]);
    json_end_array(w);
}

static void write_field(struct json_writer *w, const struct field *f, const void *base)
{
    const void *value = (const char *)base + f->offset;
    char digits[JSON_DECIMAL_SIZE];
    const char *amount;

    switch (f->kind) {
    case TEXT:
    case OPTIONAL_TEXT:
        if (*(const char *const *)value)
            json_string(w, f->name, *(const char *const *)value);
        break;
    case INTEGER:
        json_int(w, f->name, *(const int64_t *)value);
        break;
    case AMOUNT:
        amount = json_decimal(*(const int64_t *)value, 2, digits);
        json_raw(w, f->name, amount, (size_t)(digits + sizeof(digits) - 1 - amount));
        break;
    case BOOLEAN:
        json_bool(w, f->name, *(const bool *)value);
        break;
    case OBJECT:
        write_object(w, f->name, f->form, value);
        break;
    case ITEMS:
        write_items(w, f, base);
        break;
    }
}

static void write_object(struct json_writer *w, const char *key, const struct field *form,
                         const void *base)
{
    json_begin_object(w, key);
    for (const struct field *f = form; f->name; f++) {
        if (!f->has || *(const bool *)((const char *)base + f->has))
            write_field(w, f, base);
    }
    json_end_object(w);
}

void order_encode(const struct order *o, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);

    write_object(&w, NULL, order_form, o);
}
