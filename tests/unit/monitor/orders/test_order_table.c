#include <locale.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/rng.h"
#include "monitor/orders/order_table.h"
#include "monitor/report/order_table_text.h"
#include "monitor/report/report.h"
#include "order/status_words.h"
#include "support/test.h"

#define MINUTE INT64_C(60000)
#define HOUR   (60 * MINUTE)
#define NOW    INT64_C(1795344729000)
#define ALL    INT64_MAX

/* A record about an order; `own` is when the event happened. */
struct record {
    const char *id;
    const char *status;
    int64_t own;
    int32_t partition;
    int64_t offset;
    double total; /* 0: none */
    const char *currency;
    enum record_reason reason;
    bool is_deletion;  /* that was processed; RECORD_NULL_VALUE: one that was refused */
    int64_t journaled; /* 0: a second after `own` */
    int64_t written;   /* timestamp of the record; 0: half a second after `own` */
    int64_t first;     /* of a redriven record: its first timestamp */
    const char *topic; /* NULL: "shop" */
    const char *customer;
};

static void add(struct order_table *l, const struct record *r)
{
    int64_t written = r->written ? r->written : r->own + 500;
    int64_t at = r->journaled ? r->journaled : written + 500;
    const char *topic = r->topic ? r->topic : "shop";
    struct journal_line line = {
        .kind = JOURNAL_MESSAGE,
        .timestamp_ms = at,
        .topic = {JSON_STRING, topic, strlen(topic)},
        .partition = r->partition,
        .offset = r->offset,
        .kafka_timestamp_ms = written,
        .first_timestamp_ms = r->first ? r->first : -1,
        .has_null_value = r->is_deletion || r->reason == RECORD_NULL_VALUE,
        .is_failed = r->reason != RECORD_REASON_NONE,
        .latency_ms = at - r->own,
        .has_latency = true,
        .order_id = {JSON_STRING, r->id, strlen(r->id)},
    };
    struct journal_order order = {.has_total = r->total != 0, .total = r->total};

    if (r->reason) {
        line.reason.text = record_reason_name(r->reason);
        line.reason.kind = JSON_STRING;
        line.reason.len = strlen(line.reason.text);
    }
    snprintf(order.status, sizeof(order.status), "%s", r->status ? r->status : "");
    snprintf(order.customer, sizeof(order.customer), "%s", r->customer ? r->customer : "");
    snprintf(order.currency, sizeof(order.currency), "%s", r->currency ? r->currency : "EUR");
    order_table_add(l, &line, &order);
}

static const struct status_summary *status_of(const struct order_summary *r, const char *name)
{
    for (int i = 0; i < r->shown_count; i++)
        if (strcmp(r->statuses[r->shown[i]].name, name) == 0)
            return &r->statuses[r->shown[i]];
    return NULL;
}

static const struct order_summary *take(struct order_table *l, const struct record *records,
                                        size_t count)
{
    for (size_t i = 0; i < count; i++)
        add(l, &records[i]);
    return order_table_take(l, NOW, NOW - HOUR);
}

#pragma GCC diagnostic ignored "-Wmissing-field-initializers"
#define TAKE(l, ...)                                \
    take((l), (const struct record[]){__VA_ARGS__}, \
         sizeof((const struct record[]){__VA_ARGS__}) / sizeof(struct record))

TEST(an_order_counts_once_in_the_status_of_its_latest_event)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r =
        TAKE(l, {"a", "CREATED", NOW - 3 * HOUR, 0, 0, 10}, {"a", "PAID", NOW - 2 * HOUR, 0, 1, 12},
             {"b", "CREATED", NOW - HOUR, 0, 2, 5}, {"a", "PAID", NOW - HOUR, 0, 3, 12},
             {"c", "CREATED", NOW - 4 * HOUR, 0, 4, 7}, {"c", "DELIVERED", NOW - MINUTE, 0, 5});

    (void)state;
    assert_int_equal(r->orders, 3);
    assert_int_equal(r->open, 2);
    assert_int_equal(r->done, 1);
    assert_int_equal(status_of(r, "PAID")->orders, 1);
    assert_int_equal(status_of(r, "PAID")->oldest_since_ms, NOW - 2 * HOUR);
    assert_string_equal(status_of(r, "PAID")->oldest_id, "a");
    assert_float_equal(status_of(r, "PAID")->value[0], 12, 0);
    assert_float_equal(status_of(r, "DELIVERED")->value[0], 7, 0);
    assert_int_equal(status_of(r, "DELIVERED")->today, 1);
    assert_int_equal(status_of(r, "CREATED")->stays.count, 2);
    assert_int_equal(r->steps[0][1], 1);
    order_table_free(l);
}

TEST(statuses_are_in_the_order_in_which_orders_reach_them_from_the_first_order_on)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r =
        TAKE(l, {"a", "CREATED", NOW - 9, 0, 0}, {"a", "PAID", NOW - 8, 0, 1},
             {"a", "PACKED", NOW - 7, 0, 2}, {"a", "SHIPPED", NOW - 6, 0, 3},
             {"b", "CREATED", NOW - 5, 0, 4}, {"b", "PAID", NOW - 4, 0, 5},
             {"b", "PACKED", NOW - 3, 0, 6}, {"c", "CREATED", NOW - 3, 0, 7},
             {"c", "PAID", NOW - 2, 0, 8}, {"c", "PACKED", NOW - 1, 0, 9});

    (void)state;
    assert_string_equal(r->statuses[r->shown[2]].name, "PACKED");
    assert_string_equal(r->statuses[r->shown[3]].name, "SHIPPED");
    order_table_free(l);
}

TEST(each_step_of_a_long_life_counts)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r;

    (void)state;
    for (int i = 0; i < 255; i++)
        TAKE(l, {"a", i % 2 ? "HANDED ON" : "ASSESSED", NOW - HOUR + i, 0, i});
    r = order_table_take(l, NOW, NOW - HOUR);
    assert_int_equal(r->steps[0][1], 127);
    assert_int_equal(r->steps[1][0], 127);
    order_table_free(l);
}

TEST(a_blank_status_is_none)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r = TAKE(l, {"a", "PAID", NOW - 9, 0, 0}, {"a", "\t\n", NOW, 0, 1});

    (void)state;
    assert_int_equal(r->shown_count, 1);
    assert_int_equal(status_of(r, "PAID")->orders, 1);
    order_table_free(l);
}

TEST(an_order_whose_status_is_the_word_null_has_none_yet)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r =
        TAKE(l, {"a", "PAID", NOW - 9, 0, 0}, {"b", "null", NOW - 8, 0, 1},
             {"c", "None", NOW - 7, 0, 2});

    (void)state;
    assert_int_equal(status_of(r, "no status yet")->orders, 2);
    order_table_free(l);
}

TEST(the_usual_currency_comes_first_and_does_not_touch_the_count)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r =
        TAKE(l, {"c", "CREATED", NOW - 9, 0, 0, 12, "EUR"},
             {"a", "CREATED", NOW - 8, 0, 1, 117522.26, "CZK"},
             {"b", "CREATED", NOW - 7, 0, 2, 999.95, "CZK"},
             {"e", "CREATED", NOW - 7, 0, 4, 1, "USD"}, {"d", "PAID", NOW - 6, 0, 3});
    struct strbuf out = {0};

    (void)state;
    order_table_text(r, NOW, &out);
    assert_non_null(strstr(strbuf_text(&out), " 4     119 k CZK + 2 currencies  "));
    report_orders(r, NOW, true, &out);
    assert_non_null(strstr(strbuf_text(&out), "{\"CZK\":118522.21,\"EUR\":12.00,\"USD\":1.00}"));
    strbuf_release(&out);
    order_table_free(l);
}

TEST(json_names_the_oldest_order_of_a_status_unless_it_is_done)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r =
        TAKE(l, {"a", "PAID", NOW - 9, 0, 0}, {"b", "DELIVERED", NOW - 8, 0, 1});
    struct strbuf out = {0};

    (void)state;
    report_orders(r, NOW, true, &out);
    assert_non_null(strstr(strbuf_text(&out), "\"oldest_id\":\"a\""));
    assert_non_null(strstr(strbuf_text(&out), "\"oldest_id\":\"\""));
    strbuf_release(&out);
    order_table_free(l);
}

TEST(a_currency_with_quotes_breaks_no_json)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r = TAKE(l, {"a", "PAID", NOW - 9, 0, 0, 12, "\"\\\n"});
    struct strbuf out = {0};

    (void)state;
    report_orders(r, NOW, true, &out);
    assert_non_null(strstr(strbuf_text(&out), "{\"\\\"\\\\\\n\":12.00}"));
    strbuf_release(&out);
    order_table_free(l);
}

TEST(long_names_differ_and_the_hint_names_no_status_that_was_reached_a_moment_ago)
{
    struct order_table *l = order_table_new("", "", 100);
    struct strbuf out = {0};

    (void)state;
    setlocale(LC_CTYPE, "C.UTF-8");
    order_table_text(TAKE(l, {"a", "warten auf zahlungsbestätigung", NOW - 2 * HOUR},
                          {"b", "warten auf zahlungseingang", NOW - MINUTE, 0, 1}),
                     NOW, &out);
    assert_non_null(strstr(strbuf_text(&out), "\nwarten auf zahlungsbestät 1 "));
    assert_non_null(strstr(strbuf_text(&out), "\nwarten auf zahlungseingan 1 "));
    assert_non_null(strstr(strbuf_text(&out), "never left: warten auf zahlungsbestätigung;"));
    strbuf_release(&out);
    order_table_free(l);
}

TEST(services_keep_time_but_within_two_seconds_the_later_record_is_the_later_event)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r =
        TAKE(l, {"a", "PAID", NOW - 3 * HOUR, 0, 1}, {"a", "SHIPPED", NOW - 2 * HOUR, 0, 2},
             {"a", "CREATED", NOW - 4 * HOUR, 0, 9}, /* a redrive */
             {"b", "CREATED", NOW - HOUR, 0, 3}, {"b", "PAID", NOW - HOUR - 1999, 0, 4},
             {"b", "CHECKED", NOW - HOUR - 2001, 0, 5});

    (void)state;
    assert_int_equal(status_of(r, "SHIPPED")->orders, 1);
    assert_int_equal(status_of(r, "PAID")->orders, 1);
    assert_int_equal(status_of(r, "PAID")->oldest_since_ms, NOW - HOUR);
    assert_int_equal(status_of(r, "CREATED")->stays.count, 2);
    order_table_free(l);
}

/* The events are in the order of their offsets. Their times are seconds after an hour ago. */
TEST(only_an_event_that_is_later_in_both_ways_reopens_an_order)
{
    static const struct {
        struct {
            const char *status;
            int second, partition;
        } events[3];
        const char *now;
    } cases[] = {
        {{{"created", 5}, {"cancelled", 0}}, "cancelled"},
        {{{"created", 900}, {"paid", 901}, {"delivered", 0}}, "delivered"},
        {{{"cancelled", 5}, {"paid", 0}}, "cancelled"},
        {{{"cancelled", 5}, {"paid", 4}}, "cancelled"},
        {{{"cancelled", 5}, {"paid", 6}}, "paid"},
        {{{"created", 10}, {"cancelled", 0}, {"reopened", 3}}, "reopened"},
        {{{"created", 5}, {"cancelled", 0, 1}}, "created"}, /* the offsets say nothing */
    };

    (void)state;
    for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(cases[0]); i++) {
        struct order_table *l = order_table_new("", "", 100);
        struct listed_order order;

        for (int k = 0; k < 3; k++) {
            int at = i % 2 ? 2 - k : k; /* the journals are read in any order */

            if (cases[i / 2].events[at].status)
                add(l, &(struct record){"a", cases[i / 2].events[at].status,
                                        NOW - HOUR + cases[i / 2].events[at].second * 1000,
                                        cases[i / 2].events[at].partition, at,
                                        .written = NOW - MINUTE + at});
        }
        order_table_take(l, NOW, 0);
        assert_true(order_table_find(l, "a", &order));
        if (strcmp(order.status->name, cases[i / 2].now) != 0)
            fail_msg("case %zu: %s", i / 2, order.status->name);
        order_table_free(l);
    }
}

TEST(an_amount_has_its_own_currency_or_is_unknown)
{
    struct order_table *l = order_table_new("", "", 1000);
    struct listed_order order;

    (void)state;
    for (int i = 0; i < 300; i++) {
        struct text_buffer name = format_text("C%d", i);

        add(l, &(struct record){name.text, "paid", NOW - HOUR, 0, i, 12.5, name.text});
        assert_true(order_table_find(l, name.text, &order));
        if (i < 200 || isfinite(order.total))
            assert_string_equal(order.currency, name.text);
    }
    order_table_free(l);
}

TEST(a_redriven_record_is_as_old_as_the_first_one)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r =
        TAKE(l, {"a", "CREATED", NOW - 3 * HOUR, 0, 1},
             {"a", "PAID", NOW - 2 * HOUR, 0, 2, .first = NOW - 2 * HOUR},
             {"a", "SHIPPED", NOW - 2 * HOUR + 1000, 0, 3},
             {"a", "PAID", NOW, 0, 9, .first = NOW - 2 * HOUR});

    (void)state;
    assert_int_equal(status_of(r, "SHIPPED")->orders, 1);
    assert_int_equal(r->steps[1][2], 1);
    order_table_free(l);
}

TEST(an_own_time_after_the_record_or_the_same_in_all_events_is_none)
{
    const int64_t day = NOW - 30 * HOUR;
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r =
        TAKE(l, {"a", "PAID", NOW + HOUR, 0, 1, .written = NOW - 2 * HOUR, .journaled = NOW},
             {"a", "SHIPPED", NOW - HOUR, 0, 2, .journaled = NOW},
             {"b", "CREATED", day, 0, 3, .written = NOW - 9 * HOUR},
             {"b", "PACKED", day, 1, 1, .written = NOW - 7 * HOUR},
             {"b", "PAID", day, 0, 4, .written = NOW - 8 * HOUR});

    (void)state;
    assert_int_equal(status_of(r, "SHIPPED")->orders, 1);
    assert_int_equal(status_of(r, "PACKED")->oldest_since_ms, NOW - 7 * HOUR);
    order_table_free(l);
}

TEST(an_order_is_one_order_in_all_topics_unless_its_customers_differ)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r =
        TAKE(l, {"1", "CREATED", NOW - 9, 0, 0, .topic = "created", .customer = "C1"},
             {"1", "PAID", NOW - 8, 0, 0, .topic = "paid"},
             {"1", "PAID", NOW - 7, 0, 1, .topic = "paid", .customer = "C2"},
             {"1", "SHIPPED", NOW - 6, 0, 0, .topic = "shipped", .customer = "C2"},
             {"2", "CREATED", NOW - 5, 0, 1, .topic = "created", .customer = "guest"},
             {"2", "PAID", NOW - 4, 0, 2, .topic = "created", .customer = "C3"});

    (void)state;
    assert_int_equal(r->orders, 3);
    assert_int_equal(status_of(r, "PAID")->orders, 2);
    assert_int_equal(status_of(r, "SHIPPED")->orders, 1);
    order_table_free(l);
}

TEST(an_address_in_capitals_is_no_other_customer)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r =
        TAKE(l, {"1", "CREATED", NOW - 9, 0, 0, .topic = "created", .customer = "Ada@Example.com"},
             {"1", "PAID", NOW - 8, 0, 0, .topic = "paid", .customer = "ada@example.com"});

    (void)state;
    assert_int_equal(r->orders, 1);
    order_table_free(l);
}

TEST(spellings_are_one_status_and_an_order_without_one_has_a_row)
{
    struct order_table *l = order_table_new("", "viewed 3d", 100);
    const struct order_summary *r =
        TAKE(l, {"a", "EXPÉDIÉE", NOW - 9, 0, 0, 1, "eur"}, {"b", "expédiée", NOW - 8, 0, 1, 1},
             {"c", "EXPEDIEE", NOW - 7, 0, 2, 1}, {"d", NULL, NOW - 6, 0, 3},
             {"e", "order.viewed", NOW - 5, 0, 4}, {"f", "LIVREE", NOW - 5, 0, 5});

    (void)state;
    assert_int_equal(status_of(r, "expédiée")->orders, 3);
    assert_float_equal(status_of(r, "expédiée")->value[0], 3, 0);
    assert_int_equal(status_of(r, "no status yet")->orders, 1);
    assert_int_equal(status_of(r, "order.viewed")->orders, 1);
    assert_int_equal(r->done, 1);
    order_table_free(l);
}

/* `leave` of 1,000 orders leave a status after 10 minutes, the others stay for `age`. */
static int64_t overdue_of(int leave, int64_t age)
{
    struct order_table *l = order_table_new("", "", 1000);
    int64_t overdue;
    char id[8];

    for (int i = 0; i < 1000; i++) {
        snprintf(id, sizeof(id), "%d", i);
        add(l, &(struct record){id, "SHIPPED", NOW - age, 0, 2 * i});
        if (i < leave)
            add(l, &(struct record){id, "RETURNED", NOW - age + 10 * MINUTE, 0, 2 * i + 1});
    }
    overdue = status_of(order_table_take(l, NOW, NOW), "SHIPPED")->overdue;
    order_table_free(l);
    return overdue;
}

TEST(a_status_that_most_orders_never_leave_has_no_limit_but_an_outage_does_not_lift_it)
{
    (void)state;
    assert_int_equal(overdue_of(30, 5 * HOUR), 0);
    assert_int_equal(overdue_of(450, 5 * HOUR), 0);
    assert_int_equal(overdue_of(900, 5 * HOUR), 100);
    assert_int_equal(overdue_of(900, 9 * MINUTE), 0);
}

TEST(a_dead_letter_changes_no_status_and_a_null_value_removes_the_order)
{
    struct order_table *l = order_table_new("", "1s", 100);
    struct listed_order *orders;
    const struct order_summary *r = TAKE(
        l, {"a", "CREATED", NOW - 3 * HOUR, 0, 1},
        {"a", "PAID", NOW - 2 * HOUR, 0, 2, .reason = RECORD_PROCESS},
        {"b", "CREATED", NOW - HOUR, 0, 3, .reason = RECORD_VALIDATE},
        {"c", "CREATED", NOW - HOUR, 0, 4},
        {"c", NULL, NOW - 5000, 0, 5, .reason = RECORD_NULL_VALUE},
        {"d", "CREATED", NOW - HOUR, 0, 6}, {"d", NULL, NOW - 4000, 0, 7, .is_deletion = true});

    (void)state;
    assert_int_equal(r->orders, 2);
    assert_int_equal(status_of(r, "CREATED")->orders, 2);
    assert_int_equal(order_table_list(l, -1, SIZE_MAX, &orders), 2);
    assert_true(orders[0].is_refused && orders[1].is_refused);
    free(orders);
    order_table_free(l);
}

TEST(a_removed_order_does_not_come_back_because_of_an_earlier_dead_letter)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r =
        TAKE(l, {"a", "CREATED", NOW - 3 * HOUR, 0, 1},
             {"a", "PAID", NOW - 2 * HOUR, 0, 2, .reason = RECORD_PROCESS},
             {"a", NULL, NOW - HOUR, 0, 3, .reason = RECORD_NULL_VALUE});

    (void)state;
    assert_int_equal(r->orders, 0);
    order_table_free(l);
}

TEST(done_orders_make_room_and_stay_in_the_sums)
{
    enum { COUNT = 5000 };
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r;
    char id[16];

    (void)state;
    for (int i = 0; i < COUNT; i++) {
        snprintf(id, sizeof(id), "%d", i);
        add(l, &(struct record){id, "NEW", NOW - HOUR + i, 0, 2 * i, 1});
        if (i % 100)
            add(l, &(struct record){id, "DONE", NOW - HOUR + i + 5, 0, 2 * i + 1});
    }
    r = order_table_take(l, NOW, NOW - HOUR);
    assert_int_equal(r->orders, COUNT);
    assert_int_equal(status_of(r, "NEW")->orders, COUNT / 100);
    assert_int_equal(r->not_followed, 0);
    assert_float_equal(status_of(r, "DONE")->value[0], COUNT - COUNT / 100, 0);
    for (int i = 0; i < 100; i++) {
        snprintf(id, sizeof(id), "open %d", i);
        add(l, &(struct record){id, "NEW", NOW - 1000 + i, 0, COUNT * 2 + i});
    }
    r = order_table_take(l, NOW + 10000, NOW - HOUR);
    assert_int_equal(r->not_followed + status_of(r, "NEW")->orders, COUNT / 100 + 100);
    assert_true(r->not_followed >= 50);
    order_table_free(l);
}

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define BYTES_EACH INT64_C(5000) /* with the memory of the sanitizer */
#else
#define BYTES_EACH INT64_C(150)
#endif

static int64_t memory_pages(void)
{
    long size, resident = 0;
    FILE *f = fopen("/proc/self/statm", "r");

    assert_int_equal(fscanf(f, "%ld %ld", &size, &resident), 2);
    fclose(f);
    return resident;
}

enum { MANY = 200000 };

/* Adds four events of very many orders. With `has_one_time`, each has the time of its order. */
static const struct order_summary *add_many(struct order_table *l, bool has_one_time)
{
    static const char *const names[] = {"CREATED", "PAID", "PACKED", "SHIPPED"};
    char id[40];

    for (int i = 0; i < 4 * MANY; i++) {
        int64_t at = NOW - 9 * HOUR + i;
        int64_t own = has_one_time ? NOW - 30 * HOUR + i % MANY : at;

        snprintf(id, sizeof(id), "8f3a0000-0000-4000-8000-%012d", i % MANY);
        add(l, &(struct record){id, names[i / MANY], own, 0, i, .written = at});
    }
    return order_table_take(l, NOW, NOW - HOUR);
}

static void assert_all_are_shipped(const struct order_summary *r)
{
    assert_int_equal(r->open, MANY);
    assert_int_equal(r->not_followed, 0);
    assert_int_equal(status_of(r, "SHIPPED")->orders, MANY);
    assert_int_equal(status_of(r, "PAID")->stays.count, MANY);
    for (int i = 0; i < 4; i++) { /* they were added in the order of the life cycle */
        assert_int_equal(r->shown[i], i);
        assert_int_equal(r->statuses[i].visits, MANY);
        assert_int_equal(r->statuses[i].steps_before, MANY * i);
    }
}

TEST(open_orders_take_at_most_150_bytes_each_and_none_is_forgotten)
{
    struct order_table *l = order_table_new("", "", MANY);
    int64_t before = memory_pages();
    const struct order_summary *r = add_many(l, false);

    (void)state;
    assert_in_range((memory_pages() - before) * sysconf(_SC_PAGESIZE), MANY,
                    BYTES_EACH * MANY + 4e6);
    assert_all_are_shipped(r);
    order_table_free(l);
}

TEST(orders_with_one_time_for_all_events_keep_their_status_where_memory_is_full)
{
    struct order_table *l = order_table_new("", "", MANY);
    char id[] = "8f3a0000-0000-4000-8000-000000000000";
    struct listed_order order;

    (void)state;
    assert_all_are_shipped(add_many(l, true));
    add(l, &(struct record){id, "order.viewed", NOW - 30 * HOUR, 0, 4 * MANY, .written = NOW});
    assert_true(order_table_find(l, id, &order));
    assert_int_equal(order.since_ms, NOW - 9 * HOUR + 3 * MANY);
    order_table_free(l);
}

TEST(orders_that_were_done_long_ago_are_forgotten_before_those_of_today)
{
    struct order_table *l = order_table_new("", "", 100);
    const struct order_summary *r;
    char id[16];

    (void)state;
    for (int i = 0; i < 150; i++) { /* the newest first, as the screen reads them */
        snprintf(id, sizeof(id), "%d", i);
        add(l, &(struct record){id, "DONE", NOW - i * MINUTE, 0, 150 - i});
    }
    r = order_table_take(l, NOW, NOW - HOUR);
    assert_int_equal(status_of(r, "DONE")->orders, 150);
    assert_int_equal(status_of(r, "DONE")->today, 61);
    order_table_free(l);
}

TEST(an_event_of_a_known_order_needs_no_room)
{
    struct order_table *l = order_table_new("", "", 10);
    const struct order_summary *r;

    (void)state;
    for (int i = 0; i < 20; i++) {
        const char id[] = {(char)('a' + i % 10), '\0'};

        add(l, &(struct record){id, i < 10 ? "NEW" : "PAID", NOW - HOUR + i, 0, i});
    }
    r = order_table_take(l, NOW, NOW - HOUR);
    assert_int_equal(r->not_followed, 0);
    assert_int_equal(status_of(r, "PAID")->orders, 10);
    order_table_free(l);
}

TEST(beyond_the_limit_of_statuses_orders_are_still_done_or_overdue)
{
    struct order_table *l = order_table_new("", "30m", 1000);
    const struct order_summary *r;
    char id[16], status[16];

    (void)state;
    for (int i = 0; i < 100; i++) {
        snprintf(id, sizeof(id), "%d", i);
        snprintf(status, sizeof(status), "STEP %d", i);
        add(l, &(struct record){id, status, NOW - HOUR, 0, i});
    }
    add(l, &(struct record){"0", "DELIVERED", NOW - MINUTE, 0, 100});
    r = order_table_take(l, NOW, NOW - HOUR);
    assert_int_equal(r->done, 1);
    assert_int_equal(r->overdue, 99);
    order_table_free(l);
}

TEST(where_no_open_order_has_a_status_none_is_the_oldest)
{
    struct order_table *l = order_table_new("", "", 100);
    struct strbuf out = {0};

    (void)state;
    order_table_text(TAKE(l, {"a", "CREATED", NOW - HOUR, 0, 1},
                          {"a", "DELIVERED", NOW - HOUR, 0, 2},
                          {"b", "order.updated", NOW - HOUR, 0, 3}),
                     NOW, &out);
    assert_null(strstr(strbuf_text(&out), "days"));
    strbuf_release(&out);
    order_table_free(l);
}

TEST(a_limit_for_a_status_that_no_order_had_is_named)
{
    struct order_table *l = order_table_new("", "payd 2h, shipped 5d, 9d", 100);

    assert_string_equal(TAKE(l, {"a", "SHIPPED", NOW - HOUR, 0, 1})->unknown_limit, "payd");
    order_table_free(l);
    l = order_table_new("", "paid 2h", 100);
    assert_string_equal(TAKE(l, {"a", "ORDER_PAID", NOW - HOUR, 0, 1})->unknown_limit, "");
    order_table_free(l);
}

TEST(history_that_was_loaded_at_once_does_not_say_how_long_is_usual)
{
    static const int stays[] = {9, 10};

    (void)state;
    for (int k = 0; k < 2; k++) {
        struct order_table *l = order_table_new("", "", 100);

        for (int i = 0; i < 21; i++) {
            char id[8];

            snprintf(id, sizeof(id), "%d", i);
            TAKE(l, {id, "PAID", NOW - HOUR, 0, 2 * i});
            if (i > 0)
                TAKE(l, {id, "SHIPPED", NOW - HOUR + stays[k], 0, 2 * i + 1});
        }
        assert_int_equal(order_table_last(l)->overdue, k);
        order_table_free(l);
    }
}

TEST(names_say_what_is_final_however_they_are_written)
{
    static const char *const final[] = {
        "ORDER_DELIVERED",    "order.delivered",        "OrderCancelled", "delivered",
        "OrderRefundedEvent", "ORDER_STATUS_DELIVERED", "wc-completed",   "CANCELLED_BY_CUSTOMER",
        "Colis livré",        "Rückerstattet",          "Afgeleverd"};
    static const char *const open[] = {"PAYMENT_COMPLETED", "UNDELIVERED", "order.shipped",
                                       "delivered_partially", "ORDER_STATUS_PAID"};
    char label[STATUS_SIZE];

    (void)state;
    for (size_t i = 0; i < sizeof(final) / sizeof(final[0]); i++) {
        status_label(final[i], strlen(final[i]), label);
        assert_true(status_is_final(label));
    }
    for (size_t i = 0; i < sizeof(open) / sizeof(open[0]); i++) {
        status_label(open[i], strlen(open[i]), label);
        assert_false(status_is_final(label));
    }
    status_label("OrderAddressChanged", 19, label);
    assert_string_equal(label, "address changed");
    assert_true(status_is_event("OrderAddressChanged"));
    assert_true(status_is_event("confirmation_email_sent"));
    assert_false(status_is_event("card_mailed"));
}

TEST(the_origin_and_version_of_an_event_are_no_part_of_its_status)
{
    static const char *const cases[][2] = {
        {"com.example.shop.order.shipped.v2", "shipped"},
        {"com.example.shop.orders.OrderDelivered", "delivered"},
        {"Shop\\Events\\OrderShipped", "shipped"},
        {"urn:shop:order:payment_received:v1", "payment received"},
        {"https://schemas.example.com/order/cancelled/v12", "cancelled"},
        {"shop.order.v1", "shop order"},
        {"de.example.parcel.delivered", "parcel delivered"},
        {"orders/paid", "paid"},
        {"fulfillment_orders/cancelled", "fulfillment orders cancelled"},
        {"on.hold.now", "on hold now"},
        {"PHASE_2", "phase 2"},
        {"v2", "v2"},
        {"order", "order"},
    };
    char label[STATUS_SIZE];

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        status_label(cases[i][0], strlen(cases[i][0]), label);
        assert_string_equal(label, cases[i][1]);
    }
}

/* ---- any cut into journals, read in any order ---- */

enum { ORDERS = 40, PARTITIONS = 3, RECORDS = 400, JOURNALS = 4 };

struct made {
    struct record records[RECORDS]; /* partition after partition, in the order of offsets */
    char ids[ORDERS][16];
    size_t count;
};

/* Own times may be older than those of earlier records by less than a minute, as with clocks that
 * disagree, or by hours, as after a redrive. */
static void make_records(struct made *m, struct rng *rng)
{
    static const char *const statuses[] = {"CREATED", "PAID",      "PICKED", "order.updated",
                                           "SHIPPED", "DELIVERED", NULL};
    static const char *const currencies[] = {"EUR", "USD"};
    int64_t own[PARTITIONS] = {0};

    m->count = 0;
    for (int i = 0; i < ORDERS; i++)
        snprintf(m->ids[i], sizeof(m->ids[i]), "order-%d", i);
    for (int p = 0; p < PARTITIONS; p++)
        own[p] = NOW - 40 * HOUR;
    for (int i = 0; i < RECORDS; i++) {
        int p = i * PARTITIONS / RECORDS;
        int order = (int)rng_range(rng, 0, ORDERS - 1);
        int64_t back = rng_range(rng, 0, 9) == 0   ? rng_range(rng, 2, 20) * HOUR
                       : rng_range(rng, 0, 4) == 0 ? rng_range(rng, 0, 59) * 1000
                                                   : 0;

        if (rng_range(rng, 0, 3)) /* most orders stay in one partition */
            order = order / PARTITIONS * PARTITIONS + p;
        if (order >= ORDERS)
            order = ORDERS - 1;
        own[p] += rng_range(rng, 0, 10 * MINUTE);
        m->records[m->count++] = (struct record){
            .id = m->ids[order],
            .status = statuses[rng_range(rng, 0, 6)],
            .own = own[p] - back,
            .partition = p,
            .offset = i,
            .total = rng_range(rng, 0, 2) ? (double)rng_range(rng, 1, 100) : 0,
            .currency = currencies[rng_range(rng, 0, 1)],
            .reason = rng_range(rng, 0, 20) == 0   ? RECORD_PROCESS
                      : rng_range(rng, 0, 60) == 0 ? RECORD_NULL_VALUE
                                                   : RECORD_REASON_NONE,
        };
    }
}

static struct order_table *begin(void)
{
    struct order_table *l = order_table_new("", "30m, shipped 2h", 1000);

    /* currencies are listed as they come */
    add(l, &(struct record){.id = "-", .status = "NEW", .own = NOW, .total = 1, .currency = "EUR"});
    add(l, &(struct record){.id = "-", .status = "OLD", .own = NOW, .total = 1, .currency = "USD"});
    return l;
}

/* Gives the records to journals piece by piece, some of them to two, and reads these in any order:
 * each has the records of a partition in their order. */
static void read_cut(struct order_table *l, const struct made *m, struct rng *rng)
{
    static unsigned char in[RECORDS];
    int first = (int)rng_range(rng, 0, JOURNALS - 1);
    int owner = 0;

    for (size_t i = 0; i < m->count; i++) {
        if (rng_range(rng, 0, 5) == 0)
            owner = (int)rng_range(rng, 0, JOURNALS - 1);
        in[i] = (unsigned char)(1 << owner);
        if (rng_range(rng, 0, 7) == 0)
            in[i] |= (unsigned char)(1 << rng_range(rng, 0, JOURNALS - 1));
    }
    for (int j = 0; j < JOURNALS; j++) {
        int from = (int)rng_range(rng, 0, PARTITIONS - 1);

        for (int p = 0; p < PARTITIONS; p++)
            for (size_t i = 0; i < m->count; i++)
                if (m->records[i].partition == (from + p) % PARTITIONS &&
                    in[i] & 1 << (first + j) % JOURNALS) {
                    struct record r = m->records[i];

                    r.journaled = r.own + 1000 + rng_range(rng, 0, 100000);
                    add(l, &r);
                }
    }
}

static void write_table(struct order_table *l, struct strbuf *out)
{
    static struct order_summary r;

    r = *order_table_take(l, NOW, NOW - HOUR);
    r.since_ms = 0; /* of the lines, not of the orders */
    report_orders(&r, NOW, true, out);
    report_overdue(l, SIZE_MAX, NOW, NULL, true, out);
}

TEST(any_cut_into_journals_in_any_order_gives_the_same_table)
{
    static struct made m;
    struct rng rng;

    (void)state;
    for (uint64_t seed = 1; seed <= 100; seed++) {
        struct strbuf expected = {0};
        struct order_table *l = begin();

        rng_seed(&rng, seed);
        make_records(&m, &rng);
        for (size_t i = 0; i < m.count; i++)
            add(l, &m.records[i]);
        write_table(l, &expected);
        order_table_free(l);
        for (int cut = 0; cut < 5; cut++) {
            struct strbuf found = {0};

            l = begin();
            read_cut(l, &m, &rng);
            write_table(l, &found);
            assert_string_equal(strbuf_text(&found), strbuf_text(&expected));
            strbuf_release(&found);
            order_table_free(l);
        }
        strbuf_release(&expected);
    }
}

TEST(a_status_in_which_many_orders_end_gets_a_hint_and_they_stay_overdue)
{
    struct order_table *l = order_table_new("", "", 1000);
    const struct order_summary *r;
    struct strbuf out = {0};
    char id[16], alarm[300];

    for (int i = 0; i < 100; i++) {
        snprintf(id, sizeof(id), "o%d", i);
        add(l, &(struct record){id, "picked up", NOW - 5 * HOUR, 0, 2 * i});
        if (i >= 45)
            add(l, &(struct record){id, "delivered", NOW - 5 * HOUR + MINUTE, 0, 2 * i + 1});
    }
    r = TAKE(l, {"last", "delivered", NOW - MINUTE, 0, 200});
    assert_int_equal(r->overdue, 45);
    order_table_text(r, NOW, &out);
    assert_non_null(strstr(strbuf_text(&out), "many orders never left: picked up; if that is"));
    order_summary_first_overdue(r, NOW, alarm, sizeof(alarm));
    assert_non_null(strstr(alarm, "set order.final_statuses"));
    strbuf_release(&out);
    order_table_free(l);
}
