#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "base/arena.h"
#include "base/json_reader.h"
#include "base/rfc3339.h"
#include "base/utf8.h"
#include "base/uuid.h"
#include "order/formats/order_json.h"
#include "order/order.h"
#include "producer/produce/order_gen.h"
#include "support/test.h"

#define NOW_MS INT64_C(1795367071402) /* 2026-11-22T17:04:31.402Z */

/* Returns why the tracker refuses the message, or RECORD_REASON_NONE. */
static enum record_reason judge(const struct produce_item *m, struct arena *arena, struct err *e)
{
    struct order o;

    arena_reset(arena);
    if (!m->value)
        return RECORD_NULL_VALUE;
    if (!order_decode(m->value, m->value_len, arena, &o, e))
        return RECORD_DESERIALIZE;
    return order_check(&o, e) < 0 ? RECORD_VALIDATE : RECORD_REASON_NONE;
}

/* A change of this text changes every run that uses a seed. Do it only on purpose. */
TEST(the_first_order_of_seed_1_is_known)
{
    static const char golden[] =
        "{\"order_id\":\"1bc11473-d280-44a0-aa4f-7bbef2a5a194\",\"sequence\":1,\"status\":\"p"
        "ending\",\"customer_info\":{\"customer_id\":\"CUST-13151\",\"name\":\"James Washingt"
        "on\",\"email\":\"jwashington@example.com\",\"phone\":\"+1 404 555 0176\",\"address\""
        ":\"885 Edgewood Ave NE, Atlanta, GA 30307\",\"loyalty_level\":\"bronze\"},\"items\":"
        "[{\"item_id\":\"SKU-50018\",\"item_name\":\"Fountain Pen, Fine Nib\",\"quantity\":2,"
        "\"unit_price\":39.79,\"total_price\":79.58}],\"inventory\":{\"item_id\":\"SKU-50018"
        "\",\"item_name\":\"Fountain Pen, Fine Nib\",\"available_qty\":163,\"reserved_qty\":2"
        ",\"unit_price\":39.79,\"in_stock\":true,\"warehouse\":\"EWR-9 Carteret\"},\"subtotal"
        "\":79.58,\"tax\":6.57,\"shipping_fee\":8.71,\"total\":94.86,\"currency\":\"USD\",\"p"
        "ayment_method\":\"apple_pay\",\"metadata\":{\"timestamp\":\"2026-11-22T17:04:31.402Z"
        "\",\"version\":\"1.0\",\"event_type\":\"order.created\",\"source\":\"producer-servic"
        "e\",\"correlation_id\":\"e418b571-ccc4-4341-b474-a7fd3ed0cb44\"}}";
    struct order_gen g = {.seed = 1};
    struct produce_item m;

    order_gen_next(&g, NOW_MS, &m, NULL);
    assert_string_equal(g.value.data, golden);
    assert_memory_equal(g.value.data + strlen("{\"order_id\":\""), g.order_id, strlen(g.order_id));
    assert_non_null(strstr(g.value.data, g.correlation_id));
    assert_non_null(m.value);
    assert_null(g.corruptor);
    assert_true(m.timestamp_ms == NOW_MS);
    strbuf_release(&g.value);
}

/* As since the first release, broken ones included: the hash is FNV-1a of all values. */
TEST(the_messages_of_a_seed_are_those_of_earlier_versions)
{
    struct order_gen g = {.seed = 42, .invalid_rate = 0.5};
    struct produce_item m;
    uint64_t hash = 0;

    for (int i = 0; i < 2000; i++) {
        order_gen_next(&g, NOW_MS, &m, NULL);
        for (size_t k = 0; k < g.value.len; k++)
            hash = (hash ^ (unsigned char)g.value.data[k]) * UINT64_C(1099511628211);
        hash = (hash ^ 0x100) * UINT64_C(1099511628211);
    }
    assert_true(hash == UINT64_C(0x1421c1a782d2be0a));
    strbuf_release(&g.value);
}

TEST(the_same_seed_gives_the_same_messages)
{
    struct order_gen a = {.seed = 42, .invalid_rate = 0.5};
    struct order_gen b = {.seed = 42, .invalid_rate = 0.5};
    struct produce_item ma;
    struct produce_item mb;

    for (int i = 0; i < 2000; i++) {
        order_gen_next(&a, NOW_MS + i, &ma, NULL);
        order_gen_next(&b, NOW_MS + i, &mb, NULL);
        assert_int_equal(ma.value == NULL, mb.value == NULL);
        assert_int_equal(a.value.len, b.value.len);
        assert_memory_equal(strbuf_text(&a.value), strbuf_text(&b.value), a.value.len);
        assert_string_equal(a.order_id, b.order_id);
        assert_ptr_equal(a.corruptor, b.corruptor);
    }
    strbuf_release(&a.value);
    strbuf_release(&b.value);
}

/* The seed alone decides everything but metadata.timestamp. */
TEST(the_clock_changes_nothing_but_the_timestamp)
{
    char early[RFC3339_SIZE];
    char late[RFC3339_SIZE];
    struct order_gen a = {.seed = 7};
    struct order_gen b = {.seed = 7};
    struct produce_item ma;
    struct produce_item mb;
    char *at;

    rfc3339_format(NOW_MS, early);
    rfc3339_format(NOW_MS + 86400000, late);
    for (int i = 0; i < 100; i++) {
        order_gen_next(&a, NOW_MS, &ma, NULL);
        order_gen_next(&b, NOW_MS + 86400000, &mb, NULL);
        at = strstr(b.value.data, late);
        assert_non_null(at);
        memcpy(at, early, strlen(early));
        assert_string_equal(a.value.data, b.value.data);
    }
    strbuf_release(&a.value);
    strbuf_release(&b.value);
}

TEST(breaking_some_leaves_the_others_as_they_are)
{
    struct order_gen whole = {.seed = 5};
    struct order_gen some = {.seed = 5, .invalid_rate = 0.3};
    struct produce_item mw;
    struct produce_item ms;
    int same = 0;

    for (int i = 0; i < 1000; i++) {
        order_gen_next(&whole, NOW_MS, &mw, NULL);
        order_gen_next(&some, NOW_MS, &ms, NULL);
        assert_string_equal(whole.order_id, some.order_id);
        if (some.corruptor)
            continue;
        assert_string_equal(whole.value.data, some.value.data);
        same++;
    }
    assert_in_range(same, 630, 770);
    strbuf_release(&whole.value);
    strbuf_release(&some.value);
}

TEST(seeds_differ)
{
    struct produce_item m;
    char keys[200][40];

    for (size_t i = 0; i < 200; i++) {
        struct order_gen g = {.seed = i / 2};

        order_gen_next(&g, NOW_MS, &m, NULL);
        if (i % 2)
            order_gen_next(&g, NOW_MS, &m, NULL);
        strcpy(keys[i], g.order_id);
        for (size_t k = 0; k < i; k++)
            assert_string_not_equal(keys[i], keys[k]);
        strbuf_release(&g.value);
    }
}

static void assert_uuid4(const char *text)
{
    assert_int_equal(strlen(text), 36);
    for (size_t i = 0; i < 36; i++) {
        if (i == 8 || i == 13 || i == 18 || i == 23)
            assert_int_equal(text[i], '-');
        else
            assert_non_null(memchr("0123456789abcdef", text[i], 16));
    }
    assert_int_equal(text[14], '4');
    assert_non_null(memchr("89ab", text[19], 4));
}

struct seen {
    const char *texts[128];
    size_t count;
};

static void note(struct seen *s, struct arena *keep, const char *text)
{
    for (size_t i = 0; i < s->count; i++)
        if (strcmp(s->texts[i], text) == 0)
            return;
    assert_true(s->count < sizeof(s->texts) / sizeof(s->texts[0]));
    s->texts[s->count++] = arena_strndup(keep, text, strlen(text));
}

TEST(good_orders_are_valid_varied_and_about_1_kb)
{
    struct seen customers = {0};
    struct seen products = {0};
    struct seen currencies = {0};
    struct seen warehouses = {0};
    struct seen payments = {0};
    struct seen levels = {0};
    struct arena keep = {0};
    struct arena arena = {0};
    struct order_gen g = {.seed = 3};
    struct produce_item m;
    struct order o;
    size_t bytes = 0;
    size_t by_items[6] = {0};
    size_t with_notes = 0;
    size_t beyond_ascii = 0;
    struct err why = {0};
    const int n = 20000;

    for (int i = 1; i <= n; i++) {
        order_gen_next(&g, NOW_MS + i, &m, NULL);
        if (judge(&m, &arena, &why) != RECORD_REASON_NONE)
            fail_msg("%s: %s", why.text, g.value.data);
        assert_true(order_decode(g.value.data, g.value.len, &arena, &o, &why));
        assert_int_equal(o.sequence, i);
        assert_true(o.metadata.timestamp_ms == NOW_MS + i);
        assert_string_equal(o.order_id, g.order_id);
        assert_uuid4(o.order_id);
        assert_string_equal(o.metadata.correlation_id, g.correlation_id);
        assert_uuid4(o.metadata.correlation_id);
        assert_in_range(o.item_count, 1, 5);
        assert_int_equal(o.total, o.subtotal + o.tax + o.shipping_fee);
        bytes += g.value.len;
        by_items[o.item_count]++;
        with_notes += o.delivery_notes != NULL;
        for (const char *p = o.customer.name; *p; p++)
            if (*p & 0x80) {
                beyond_ascii++;
                break;
            }
        note(&customers, &keep, o.customer.customer_id);
        note(&currencies, &keep, o.currency);
        note(&warehouses, &keep, o.inventory.warehouse);
        note(&payments, &keep, o.payment_method);
        note(&levels, &keep, o.customer.loyalty_level);
        for (size_t k = 0; k < o.item_count; k++)
            note(&products, &keep, o.items[k].item_id);
    }
    assert_in_range(bytes / (size_t)n, 900, 1150);
    for (size_t k = 1; k <= 5; k++)
        assert_true(by_items[k] > (size_t)n / 50);
    assert_in_range(with_notes, n / 4, n / 3 + n / 50);
    assert_true(beyond_ascii > (size_t)n / 3);
    assert_true(customers.count >= 40);
    assert_true(products.count >= 40);
    assert_true(currencies.count >= 8);
    assert_true(warehouses.count >= 10);
    assert_true(payments.count >= 8);
    assert_int_equal(levels.count, 4);
    strbuf_release(&g.value);
    arena_release(&arena);
    arena_release(&keep);
}

TEST(decoding_and_encoding_gives_the_same_bytes_again)
{
    struct arena arena = {0};
    struct order_gen g = {.seed = 11};
    struct produce_item m;
    struct strbuf again = {0};
    struct order o;
    struct err why = {0};

    for (int i = 0; i < 2000; i++) {
        order_gen_next(&g, NOW_MS, &m, NULL);
        arena_reset(&arena);
        assert_true(order_decode(g.value.data, g.value.len, &arena, &o, &why));
        strbuf_reset(&again);
        order_encode(&o, &again);
        assert_string_equal(again.data, g.value.data);
        strbuf_reset(&again);
        json_minify(g.value.data, g.value.len, &again);
        assert_string_equal(again.data, g.value.data);
    }
    strbuf_release(&again);
    strbuf_release(&g.value);
    arena_release(&arena);
}

TEST(every_broken_order_is_refused_for_its_reason)
{
    struct arena arena = {0};
    struct produce_item m;
    size_t times[64] = {0};
    struct err why = {0};

    assert_true(order_corruptor_count <= 64);
    for (uint64_t seed = 0; seed < 4000; seed++) {
        struct order_gen g = {.seed = seed, .invalid_rate = 1};

        for (int i = 0; i < 20; i++) {
            enum record_reason reason;

            order_gen_next(&g, NOW_MS, &m, NULL);
            assert_non_null(g.corruptor);
            times[g.corruptor - order_corruptors]++;
            reason = judge(&m, &arena, &why);
            if (reason != g.corruptor->reason)
                fail_msg("%s: expected %s, got %s (%s): %s", g.corruptor->name,
                         record_reason_name(g.corruptor->reason), record_reason_name(reason),
                         why.text, strbuf_text(&g.value));
        }
        strbuf_release(&g.value);
    }
    for (size_t i = 0; i < order_corruptor_count; i++)
        assert_true(times[i] > 1000);
    arena_release(&arena);
}

TEST(the_share_of_broken_orders_is_the_rate)
{
    struct arena arena = {0};
    struct order_gen g = {.seed = 2, .invalid_rate = 0.2};
    struct produce_item m;
    size_t broken = 0;
    size_t refused = 0;
    struct err why = {0};

    for (int i = 0; i < 20000; i++) {
        order_gen_next(&g, NOW_MS, &m, NULL);
        broken += g.corruptor != NULL;
        refused += judge(&m, &arena, &why) != RECORD_REASON_NONE;
        assert_true(!g.corruptor || g.corruptor->reason != RECORD_REASON_NONE);
    }
    assert_in_range(broken, 3800, 4200);
    assert_int_equal(refused, broken);
    strbuf_release(&g.value);
    arena_release(&arena);
}

/* ---- with a life cycle ---- */

enum { STATUSES = 6, ORDERS = 4000 };

static int find_status(const char *status)
{
    static const char *const names[STATUSES] = {"created", "paid",      "packed",
                                                "shipped", "delivered", "cancelled"};

    for (int i = 0; i < STATUSES; i++)
        if (strcmp(names[i], status) == 0)
            return i;
    fail_msg("unknown status %s", status);
    return -1;
}

struct life {
    int status;
    int64_t since_ms;
    int64_t total;
    char id[UUID_SIZE];
};

/* Notes the next event of the order, and how long the order waited for it. */
static void live(struct life *life, const struct order *o, int64_t now_ms,
                 int64_t longest[STATUSES])
{
    int status = find_status(o->status);

    if (status == 0) {
        assert_int_equal(life->id[0], 0);
        snprintf(life->id, sizeof(life->id), "%s", o->order_id);
        life->total = o->total;
    } else {
        assert_true(life->status < 4 && (status == life->status + 1 || status == 5));
        assert_string_equal(life->id, o->order_id);
        assert_int_equal(life->total, o->total);
        if (now_ms - life->since_ms > longest[life->status])
            longest[life->status] = now_ms - life->since_ms;
    }
    life->status = status;
    life->since_ms = now_ms;
}

/* Generates `events` events, two seconds apart, as by default. Returns how many orders are in a
 * status for more than three times as long as any other was. */
static int run_life_cycle(uint64_t seed, int events, int by_status[STATUSES])
{
    static struct life lives[ORDERS];
    int64_t longest[STATUSES] = {0};
    struct produce_item m;
    struct arena arena = {0};
    struct order_gen g = {.seed = seed, .has_life_cycle = true};
    int stuck = 0;

    memset(lives, 0, sizeof(lives));
    for (int i = 0; i < events; i++) {
        struct order o;
        struct err why = {0};

        order_gen_next(&g, NOW_MS + i * 2000, &m, NULL);
        assert_int_equal(judge(&m, &arena, &why), RECORD_REASON_NONE);
        assert_true(order_decode(g.value.data, g.value.len, &arena, &o, &why));
        assert_string_equal(m.key, o.order_id);
        assert_string_equal(m.event_type, o.metadata.event_type);
        assert_in_range(o.sequence, 1, ORDERS - 1);
        live(&lives[o.sequence], &o, NOW_MS + i * 2000, longest);
    }
    for (int i = 1; i < ORDERS; i++) {
        by_status[lives[i].status] += lives[i].id[0] != '\0';
        stuck += lives[i].id[0] && lives[i].status < 4 &&
                 NOW_MS + events * 2000 - lives[i].since_ms > 3 * longest[lives[i].status];
    }
    strbuf_release(&g.value);
    arena_release(&arena);
    return stuck;
}

TEST(orders_are_created_paid_packed_shipped_and_delivered)
{
    int by_status[STATUSES] = {0};
    int stuck = run_life_cycle(1, 10000, by_status);
    int all = 0;

    for (int i = 0; i < STATUSES; i++)
        all += by_status[i];
    assert_in_range(all, 2000, 2300);
    assert_in_range(stuck, all / 25 - 1, all / 25 + 1);
    assert_in_range(by_status[5], all / 20, all / 10);
    assert_in_range(by_status[4], all * 8 / 10, all);
}

TEST(within_ten_minutes_an_order_is_stuck)
{
    for (uint64_t seed = 0; seed < 100; seed++) {
        int by_status[STATUSES] = {0};

        assert_true(run_life_cycle(seed, 300, by_status) >= 1);
        assert_true(by_status[4] >= 20);
    }
}
