/* Discovery in made-up clusters. Each topic has one partition, and each record is read at once. */

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/mem.h"
#include "base/rng.h"
#include "support/fake_clock.h"
#include "support/test.h"
#include "tracker/discover/discover.h"
#include "tracker/discover/report.h"
#include "tracker/discover/sample.h"
#include "tracker/found_orders.h"

#define TOPICS_MAX 12
#define GROUPS_MAX 4
#define ORDERS     200
#define MINUTE_MS  INT64_C(60000)
#define BEGIN_MS   INT64_C(1700000000000)

static struct {
    struct topic {
        const char *name;
        struct message *records;
        size_t count, capacity;
        int64_t next; /* -1: it is not being read */
        bool is_denied, lacks_range, fails;
        size_t read; /* how many records were */
    } topics[TOPICS_MAX];
    size_t topic_count;
    struct cluster_group groups[GROUPS_MAX];
    struct cluster_place commits[GROUPS_MAX];
    size_t group_count;
    struct arena arena;
    struct rng rng;
    const char *patterns;
    struct fake_clock clock;        /* if it is set; otherwise all orders are long over */
    size_t counts, partitions_left; /* of the progress */
    struct discovery found;
    struct order_schema descriptors;
    struct strbuf yaml;
} w;

static int list_topics(void *, struct arena *arena, struct cluster_topic **topics, size_t *count,
                       int, struct err *)
{
    *topics = arena_alloc(arena, TOPICS_MAX * sizeof(**topics));
    for (*count = 0; *count < w.topic_count; ++*count)
        (*topics)[*count] = (struct cluster_topic){w.topics[*count].name, CLUSTER_OK, 1};
    return 0;
}

static struct topic *topic(const char *name)
{
    for (size_t i = 0; i < w.topic_count; i++)
        if (strcmp(w.topics[i].name, name) == 0)
            return &w.topics[i];
    w.topics[w.topic_count] = (struct topic){.name = name, .next = -1};
    return &w.topics[w.topic_count++];
}

static void read_ranges(void *, struct cluster_range *ranges, size_t count, int)
{
    for (struct cluster_range *r = ranges; r < ranges + count; r++) {
        const struct topic *t = topic(r->topic);

        *r = t->lacks_range ? (struct cluster_range){r->topic, 0, CLUSTER_NO_ANSWER, -1, -1}
                            : (struct cluster_range){r->topic, 0, CLUSTER_OK, 0, (int64_t)t->count};
    }
}

static int list_groups(void *, struct arena *, struct cluster_group **groups, size_t *count, int,
                       struct err *)
{
    *groups = w.groups;
    *count = w.group_count;
    return 0;
}

static void read_groups(void *, struct arena *, struct cluster_group *, size_t, int)
{
}

static void start(void *, const char *name, int32_t, int64_t offset)
{
    topic(name)->next = offset;
}

static void stop(void *self, const char *name, int32_t partition)
{
    start(self, name, partition, -1);
}

static enum cluster_read read_next(void *, struct message *m, int, struct err *)
{
    for (struct topic *t = w.topics; t < w.topics + w.topic_count; t++) {
        if (t->next < 0)
            continue;
        *m = (struct message){.topic = t->name, .offset = t->next};
        if (t->fails)
            return CLUSTER_READ_FAILED;
        if (t->is_denied || (size_t)t->next >= t->count)
            return t->is_denied ? CLUSTER_READ_DENIED : CLUSTER_READ_END;
        *m = t->records[t->next++];
        t->read++;
        return CLUSTER_READ_RECORD;
    }
    fail_msg("it waits although no partition is being read");
    return CLUSTER_READ_NOTHING;
}

static void ignore_progress(void *, const char *)
{
}

static void note_count(void *, const char *, size_t done, size_t count)
{
    w.counts++;
    w.partitions_left = count - done;
}

static void find_schemas(void *, struct message *m)
{
    m->schema = w.descriptors.is_known ? &w.descriptors : NULL;
}

static bool never(void *)
{
    return false;
}

static int set_up(void **)
{
    memset(&w, 0, sizeof(w));
    rng_seed(&w.rng, 1);
    return 0;
}

static int tear_down(void **)
{
    for (size_t i = 0; i < w.topic_count; i++)
        free(w.topics[i].records);
    discovery_release(&w.found);
    order_schema_release(&w.descriptors);
    strbuf_release(&w.yaml);
    arena_release(&w.arena);
    return 0;
}

EACH_TEST(set_up, tear_down)

/* ---- making a world ---- */

static int64_t time_of(int order)
{
    return BEGIN_MS + order * MINUTE_MS;
}

static int any(int max)
{
    return (int)rng_range(&w.rng, 1, max);
}

/* Adds a record. Its value is JSON with ' in place of ". */
[[gnu::format(printf, 3, 4)]] static struct message *add(const char *name, int64_t time_ms,
                                                         const char *fmt, ...)
{
    struct topic *t = topic(name);
    char value[400];
    va_list args;

    va_start(args, fmt);
    vsnprintf(value, sizeof(value), fmt, args);
    va_end(args);
    for (char *p = value; (p = strchr(p, '\''));)
        *p = '"';
    t->records = array_grow(t->records, t->count, &t->capacity, sizeof(*t->records));
    t->records[t->count] = (struct message){.topic = name,
                                            .offset = (int64_t)t->count,
                                            .timestamp_ms = time_ms,
                                            .value = arena_strndup(&w.arena, value, strlen(value)),
                                            .value_len = strlen(value)};
    return &t->records[t->count++];
}

static void set_key(struct message *m, int number)
{
    char *key = arena_alloc(&w.arena, 16);

    m->key_len = (size_t)snprintf(key, 16, "%d", number);
    m->key = key;
}

static void add_header(struct message *m, const char *name, const char *value)
{
    struct header *all = arena_alloc(&w.arena, (m->header_count + 1) * sizeof(*all));

    for (size_t i = 0; i < m->header_count; i++)
        all[i] = m->headers[i];
    all[m->header_count++] = (struct header){name, value, strlen(value)};
    m->headers = all;
}

#define ORDER "{'orderId':%d,'customerId':%d,'status':'created','total':%d.5}"

static struct message *add_order(const char *name, int n, int64_t delay_ms)
{
    return add(name, time_of(n) + delay_ms, ORDER, n, n * 7 % 90 + 1, n % 50);
}

static void add_orders(int count)
{
    for (int n = 1; n <= count; n++)
        add_order("orders", n, 0);
}

static void add_group(const char *name, const char *read, int64_t offset,
                      enum cluster_group_state state)
{
    w.commits[w.group_count] = (struct cluster_place){read, 0, .offset = offset};
    w.groups[w.group_count] = (struct cluster_group){
        .name = name, .state = state, .commits = &w.commits[w.group_count], .commit_count = 1};
    w.group_count++;
}

/* ---- looking at the result ---- */

static void run_from(const char *start_topic)
{
    const struct cluster cluster = {.list_topics = list_topics,
                                    .read_ranges = read_ranges,
                                    .list_groups = list_groups,
                                    .read_commits = read_groups,
                                    .read_members = read_groups,
                                    .start = start,
                                    .stop = stop,
                                    .read = read_next};
    const struct clock fake = fake_clock_port(&w.clock);
    const struct discover_options o = {.cluster = &cluster,
                                       .clock = w.clock.wall ? &fake : clock_system(),
                                       .start_topic = start_topic,
                                       .topics = w.patterns,
                                       .find_schemas = find_schemas,
                                       .progress = ignore_progress,
                                       .count = note_count,
                                       .must_stop = never};

    assert_int_equal(discover(&o, &w.found, NULL), 0);
    w.found.shows_examples = true;
    if (w.found.start)
        discovery_print(&w.found, "", &w.yaml);
    else
        discovery_explain_failure(&w.found, &w.yaml);
}

/* Compares the traced topics: NAME:ID for orders, NAME<SOURCE for dead letters, NAME~SOURCE for
 * retries. */
static void assert_flow(const char *expected)
{
    LOCAL_STRBUF flow = {0};

    if (!w.found.topics)
        run_from(NULL);
    for (const struct found_topic *t = w.found.topics; t < w.found.topics + w.found.topic_count;
         t++) {
        if (!t->is_traced)
            continue;
        strbuf_addf(&flow, "%s%s", flow.len ? " " : "", t->name);
        if (t->role == TOPIC_ORDERS)
            strbuf_addf(&flow, ":%s", t->match.field->path);
        else
            strbuf_addf(&flow, "%c%s%s%s", t->role == TOPIC_RETRY ? '~' : '<',
                        t->source ? t->source->name : "", t->service ? "@" : "",
                        t->service ? t->service : "");
    }
    assert_string_equal(strbuf_text(&flow), expected);
}

static void assert_says(const char *text)
{
    if (!strstr(w.yaml.data, text))
        fail_msg("'%s' is not in:\n%s", text, w.yaml.data);
}

/* ---- topics with orders ---- */

TEST(topics_are_joined_by_values_wherever_the_id_is)
{
    add_orders(ORDERS);
    for (int n = 1, payment = 1; n <= ORDERS; n++) {
        if (n % 20 == 0)
            continue;
        add("payments", time_of(n) + any(900), "{'id':%d,'kauf':%d,'ergebnis':'approved'}",
            payment++, n);
        set_key(add("parcels", time_of(n) + 5000 + any(900), "{'kg':%d}", any(30)), n);
        add("invoices", time_of(ORDERS) + any(100000), "{'order':{'id':%d}}", n);
    }
    assert_flow("orders:/orderId payments:/kauf parcels:key invoices:/order/id");
    assert_says("status_path: ergebnis");
}

TEST(small_numbers_that_match_by_chance_join_nothing)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        set_key(add("customers", time_of(n * 9 - 1500), "{'id':%d,'status':'active'}", n), n);
        add("logs", time_of(n), "{'thread':%d,'ms':%d}", any(16), any(ORDERS));
        add("products", time_of(n), "{'sortOrder':%d,'orderCount':%d}", any(ORDERS), any(ORDERS));
        add("purchase-orders", time_of(n * 3 - 300), "{'id':%d}", n);
    }
    assert_flow("orders:/orderId");
    assert_says("only by chance: customers (id),");
}

TEST(orders_that_were_sent_at_once_are_joined_too)
{
    for (int n = 1001; n <= 1020; n++) {
        add("orders", BEGIN_MS, ORDER, n, n, n);
        set_key(add("parcels", BEGIN_MS + any(9000), "{}"), n);
        set_key(add("order-paid", time_of(any(90)), "{}"), n);
        set_key(add("customers", time_of(any(90)), "{}"), n);
    }
    assert_flow("orders:/orderId parcels:key order-paid:key");
}

TEST(ids_that_are_not_consecutive_need_no_other_evidence)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), ORDER, 5000 + 7 * n, n, n);
        add("returns", time_of(n + any(500)), "{'ref':%d}", 5000 + 7 * n);
        add("mails", time_of(n), "{'about':%d}", n % 5 ? n : 5000 + 7 * n);
    }
    assert_flow("orders:/orderId returns:/ref");
    assert_says("Left out: mails: only 40 of 200 records");
}

TEST(ids_that_count_in_steps_of_two_match_by_chance_too)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), ORDER, 2 * n - 1, n, n);
        add("customers", time_of(any(ORDERS)), "{'id':%d}", n);
    }
    assert_flow("orders:/orderId");
}

TEST(a_few_records_are_enough_if_each_follows_its_order_closely)
{
    add_orders(ORDERS);
    for (int n = 40; n <= ORDERS; n += 40) {
        set_key(add("holds", time_of(n) + any(900), "{}"), n);
        set_key(add("reviews", time_of(n + any(60)), "{}"), n);
    }
    assert_flow("orders:/orderId holds:key");
}

TEST(of_two_ids_of_an_order_the_one_counts_that_the_services_use)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), "{'id':'u%d','orderNumber':'N%d'}", n, n);
        add("parcels", time_of(n), "{'for':'u%d','parcel':{'state':'IN_TRANSIT'}}", n);
    }
    assert_flow("orders:/id parcels:/for");
    assert_says("status_path: parcel.state");
}

TEST(a_word_that_changes_with_each_event_of_an_order_is_its_status)
{
    static const char *const steps[] = {"nowe", "oplacone", "wyslane"};

    for (int n = 0; n < ORDERS; n++)
        add("orders", time_of(n), "{'id':%d,'kanal':'%s','etap':'%s'}", n / 3,
            n / 3 % 2 ? "web" : "app", steps[n % 3]);
    assert_flow("orders:/id");
    assert_says("status_path: etap");
}

TEST(the_ids_are_read_further_back_than_the_sample)
{
    add_orders(5000);
    for (int n = 2000; n < 2100; n++)
        add("slow", time_of(n + 2900), "{'orderId':%d}", n);
    assert_flow("orders:/orderId slow:/orderId");
}

TEST(only_topics_that_may_have_the_orders_are_read_beyond_a_glance)
{
    for (int n = 1; n <= 3000; n++) {
        add("orders", time_of(n), ORDER, 500000 + 7 * n, n, n);
        add("parcels", time_of(n) + 900, "{'about':%d}", 500000 + 7 * n);
        add("clicks", time_of(n), "{'page':'/p/%d'}", n);
        add("clicks-dlq", time_of(n), "{'page':'/p/%d'}", n);
        if (n <= 50)
            add("dlq", time_of(n), ORDER, 500000 + 7 * n, n, n);
        else
            add("dlq", time_of(n), "{'page':'/p/%d'}", n);
    }
    assert_flow("orders:/orderId parcels:/about dlq<orders");
    assert_int_equal(topic("clicks")->read, 100);
    assert_int_equal(topic("clicks-dlq")->read, 100);
    assert_int_equal(discovery_find_topic(&w.found, "parcels")->sample.count, 2000);
}

TEST(a_topic_that_fell_silent_before_the_known_ids_is_found_by_its_oldest_records)
{
    for (int n = 1; n <= 105000; n++) {
        add("orders", time_of(n), ORDER, 500000 + 7 * n, n, n);
        if (n <= 4000)
            add("parcels", time_of(n) + 900, "{'about':%d}", 500000 + 7 * n);
    }
    assert_flow("orders:/orderId parcels:/about");
}

TEST(patterns_limit_the_topics_that_are_searched)
{
    for (int n = 1; n <= ORDERS; n++) {
        add_order("orders", n, 0);
        add("shop.paid", time_of(n) + 900, "{'orderId':%d}", n);
        add("billing", time_of(n) + 900, "{'orderId':%d}", n);
    }
    w.patterns = "shop.*, order?";
    assert_flow("orders:/orderId shop.paid:/orderId");
    assert_int_equal(topic("billing")->read, 0);
}

TEST(the_search_may_begin_in_the_middle_of_the_flow)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++)
        if (n % 4 < 1 || n % 8 == 1)
            add("shipments", time_of(n) + 900, "{'orderId':%d}", n);
    run_from("shipments");
    assert_flow("orders:/orderId shipments:/orderId");
}

TEST(the_id_of_an_event_is_not_taken_for_that_of_its_order)
{
    static const char *const steps[] = {"booked", "paid", "done"};

    for (int n = 0; n < 3 * ORDERS; n++)
        add("trips", time_of(n),
            "{'id':'e%d','type':'%s','data':{'trip':'T%d','car':'C%d','userId':%d,'total':7}}", n,
            steps[n % 3], n / 3, n / 3 % 20, n / 3 % 90);
    assert_flow("trips:/data/trip");
}

TEST(the_key_is_the_id_if_only_some_events_have_it_in_their_value)
{
    for (int n = 1; n <= ORDERS; n++) {
        set_key(add_order("orders", n, 0), n);
        if (n % 2)
            set_key(add("orders", time_of(n), "{'status':'paid'}"), n);
    }
    assert_flow("orders:key");
}

/* ---- topics of copies ---- */

TEST(copies_are_known_by_headers_values_or_name)
{
    add_orders(ORDERS);
    for (int n = 10; n <= ORDERS; n += 10) {
        add_header(add_order("graveyard", n, 9), "kafka_dlt-original-topic", "orders");
        add_order("orders-retry-5s", n, 9);
        add("errors", time_of(n), "{'error':'no','payload':" ORDER "}", n, n * 7 % 90 + 1, n % 50);
        add("billing.failed", time_of(n),
            "{'tries':3,'total':%d.5,'status':'created','customerId':%d,'orderId':%d}", n % 50,
            n * 7 % 90 + 1, n);
        add_header(add("logs-dlq", time_of(n), "%d", n), "kafka_dlt-original-topic", "logs");
    }
    topic("error.orders.mail");
    topic("mail-dlq");
    topic("other-dlq");
    topic("other");
    add_group("mail", "orders", 5, CLUSTER_GROUP_ACTIVE);
    assert_flow("orders:/orderId graveyard<orders orders-retry-5s~orders errors<orders "
                "billing.failed<orders error.orders.mail<orders@mail mail-dlq<@mail");
}

TEST(events_about_failures_and_resent_records_are_no_copies)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        struct message *m = add(n % 5 ? "payments" : "payment-failed", time_of(n) + 9,
                                "{'orderId':%d,'amount':%d,'reason':'card'}", n, n);

        if (n % 10 == 1)
            add_header(m, "kafka_dlt-original-topic", "orders");
        if (n % 5 == 0 && n % 3 == 0)
            add_header(add("payment-failed-dlt", time_of(n), "{}"), "original-topic",
                       "payment-failed");
        add_header(add_order("mirror", n, 9), "source_topic", "orders");
    }
    assert_flow("orders:/orderId payments:/orderId mirror:/orderId payment-failed:/orderId "
                "payment-failed-dlt<payment-failed");
}

TEST(an_order_as_a_string_beside_an_error_is_a_copy_and_as_an_object_it_is_not)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), "{'orderId':%d,'total':3}", n);
        add("unloved", time_of(n), "{'error':'no','raw':'{\\'orderId\\':%d,\\'total\\':3}'}", n);
        add("cancellations", time_of(n), "{'reason':'late','order':{'orderId':%d,'total':3}}", n);
    }
    assert_flow("orders:/orderId unloved<orders cancellations:/order/orderId");
}

TEST(a_running_trace_is_kept_from_a_topic_whose_name_misleads)
{
    add_orders(ORDERS);
    add("orders-retry-settings", time_of(1), "{'seconds':'many'}");
    assert_flow("orders:/orderId");
    assert_says("ignore_topics:\n    - orders-retry-settings\n");
}

TEST(a_topic_that_is_read_and_passes_its_copies_on_is_a_retry_topic)
{
    add_orders(ORDERS);
    for (int n = 10; n <= ORDERS; n += 10) {
        add_header(add_order("orders-again", n, 9), "kafka_original-topic", "orders");
        if (n % 20 == 0)
            add_header(add_order("orders-over", n, 99), "kafka_original-topic", "orders");
    }
    add_group("stock-again", "orders-again", 5, CLUSTER_GROUP_ACTIVE);
    add_group("stock-over", "orders-over", 5, CLUSTER_GROUP_ACTIVE);
    assert_flow("orders:/orderId orders-again~orders orders-over<orders");
}

/* ---- what is printed ---- */

TEST(a_group_without_members_that_is_days_behind_is_ignored)
{
    add_orders(3000);
    add_group("old*test", "orders", 5, CLUSTER_GROUP_EMPTY);
    add_group("down", "orders", 2900, CLUSTER_GROUP_EMPTY);
    add_group("slow", "orders", 5, CLUSTER_GROUP_ACTIVE);
    add_group("console-consumer-17", "orders", 2900, CLUSTER_GROUP_EMPTY);
    run_from(NULL);
    assert_says("- \"old\\\\*test\"  # it has no members and is 2 days behind");
    assert_says("Read by down, slow.");
    assert_says("1 topic with orders, 2 services, 0 dead letter topics");
}

TEST(a_stopped_tracker_with_an_old_deferred_order_is_not_behind)
{
    add_orders(3000);
    add_group("billing", "orders", 5, CLUSTER_GROUP_EMPTY);
    w.commits[0].deferred = "F";
    w.commits[0].next = 2900;
    run_from(NULL);
    assert_says("Read by billing.");
}

TEST(a_topic_that_may_not_be_read_is_named_and_left_out)
{
    add_orders(ORDERS);
    add_order("secret", 1, 0);
    topic("secret")->is_denied = true;
    assert_flow("orders:/orderId");
    assert_says("Left out: secret: this user may not READ it.");
}

TEST(an_error_of_one_partition_does_not_end_the_search_or_its_progress)
{
    add_order("leaderless", 1, 0);
    add_order("damaged", 1, 0);
    topic("leaderless")->lacks_range = topic("damaged")->fails = true;
    add_orders(ORDERS);
    assert_flow("orders:/orderId");
    assert_says("Left out: leaderless: Kafka did not report the offsets of all its partitions.");
    assert_says("Left out: damaged: it could not be read.");
    assert_true(w.counts > 1);
    assert_int_equal(w.partitions_left, 0);
}

TEST(without_orders_it_says_what_it_saw)
{
    for (int n = 1; n <= ORDERS; n++)
        add("products", time_of(n), "{'id':%d,'price':3,'status':'listed'}", n);
    topic("orders");
    assert_flow("");
    assert_says("products: 200 records read, with id, price, status\n  orders: empty\n");
}

TEST(text_from_kafka_cannot_add_settings)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), "{'orderId':'A%d\\nevil: 1','status':'x\\u2028evil: 1'}", n);
        add("true", time_of(n), "{'a: #':'A%d\\nevil: 1'}", n);
    }
    add_group("g\nevil: 1", "orders", 5, CLUSTER_GROUP_ACTIVE);
    run_from(NULL);
    assert_says("    \"true\":\n");
    assert_says("id_path: \"a: #\"");
    assert_null(strstr(w.yaml.data, "\nevil"));
    assert_null(strstr(w.yaml.data, "\xe2\x80\xa8"));
}

/* ---- what an order is ---- */

#define SECOND_MS INT64_C(1000)

static void add_step(const char *name, int n, int64_t delay_ms, const char *status)
{
    add(name, time_of(n) + delay_ms, "{'orderId':%d,'status':'%s'}", n, status);
}

/* Compares the values of a key in the settings: TOPIC=VALUE for each topic that has it. */
static void assert_setting(const char *key, const char *expected)
{
    LOCAL_STRBUF found = {0}, start = {0};
    const char *name = "";

    if (!w.found.topics)
        run_from(NULL);
    strbuf_addf(&start, "      %s: ", key);
    for (const char *line = w.yaml.data; *line; line = strchr(line, '\n') + 1) {
        const char *value, *end;

        if (strspn(line, " ") == 4 && line[4] != '#')
            name = line + 4;
        if (strncmp(line, start.data, start.len) != 0)
            continue;
        value = line + start.len;
        end = value + strcspn(value, "#\n");
        strbuf_addf(&found, "%s%.*s=%.*s", found.len ? " " : "", (int)strcspn(name, ":"), name,
                    (int)(end - value) - (*end == '#' ? 2 : 0), value);
    }
    if (strcmp(strbuf_text(&found), expected) != 0)
        fail_msg("%s is '%s' and not '%s' in:\n%s", key, strbuf_text(&found), expected,
                 w.yaml.data);
}

static void assert_summary(const char *text)
{
    discovery_tell_omissions(&w.found, &w.yaml);
    found_orders_tell(&w.found, &w.yaml);
    assert_says(text);
}

TEST(a_completed_payment_does_not_finish_an_order_that_goes_on)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        if (n % 20 != 0) {
            add_step("shipments", n, 600 * SECOND_MS, "SHIPPED");
            add_step("shipments", n, 3000 * SECOND_MS, "DELIVERED");
        }
        add_step("payments", n, 4 * SECOND_MS, "COMPLETED");
        if (n % 10 == 3)
            add_step("refunds", n, 5000 * SECOND_MS, "COMPLETED");
    }
    assert_setting("final", "payments=[] refunds=[]");
    assert_setting("format", "orders=json payments=json shipments=json refunds=json");
    assert_says("190 of 200 orders went on after COMPLETED.");
    assert_says("# order.overdue_after: \"created 5m, completed 30m, shipped 2h\"");
}

TEST(a_history_that_shows_only_the_fast_parcels_gives_no_limit_for_them)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        add_step("shipments", n, 60 * SECOND_MS, "SHIPPED");
        if (n < ORDERS / 2)
            add_step("shipments", n, 100 * MINUTE_MS, "DELIVERED");
    }
    w.clock.wall = time_of(ORDERS + 1);
    run_from(NULL);
    assert_says("The history is too short to propose a limit");
    assert_says("# order.overdue_after: created 5m\n");
}

TEST(each_open_status_without_a_limit_is_named)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        if (n % 50 == 0)
            add_step("shipments", n, 30 * SECOND_MS, "REVIEWING");
        add_step("shipments", n, 60 * SECOND_MS, n == 7 ? "PENDING" : "DELIVERED");
    }
    run_from(NULL);
    assert_says("propose a limit for: pending, reviewing.\n");
    assert_says("\n# order.overdue_after: created 5m\n");
}

TEST(a_shop_with_too_few_orders_for_any_limit_learns_of_the_setting)
{
    add_orders(5);
    run_from("orders");
    assert_says("propose a limit for: created.\n");
    assert_null(strstr(w.yaml.data, "order.overdue_after:"));
}

/* Without `key`, the key is the order's id. */
static void add_closings(const char *name, const char *key)
{
    for (int n = 1; n <= ORDERS; n++) {
        struct message *m =
            add(name, time_of(n) + 900,
                "{'timestamp':'2026-01-01T00:00:00Z','event_type':'order.closed','id':'SO/%d'}", n);
        LOCAL_STRBUF id = {0};

        strbuf_addf(&id, "SO/%d", n);
        m->key = key ? key : arena_strdup(&w.arena, id.data);
        m->key_len = strlen(m->key);
    }
}

TEST(our_topic_of_actions_is_left_out_whatever_its_name_is)
{
    for (int n = 1; n <= ORDERS; n++)
        add("orders", time_of(n), "{'orderId':'SO/%d','status':'created','total':1.5}", n);
    add_closings("ops", "orders/depot");
    add_closings("orders-retry", "orders/depot");
    add_closings("actions", NULL);
    assert_flow("orders:/orderId actions:/id");
    assert_says("ops: it is the tracker.actions_topic");
    assert_says("ignore_topics:\n    - orders-retry\n");
}

TEST(a_topic_with_dead_letters_is_not_said_to_have_no_reader)
{
    add_orders(ORDERS);
    for (int n = 7; n <= 8; n++) {
        struct message *letter = add_order("orders-dlq", n, 100);

        add_header(letter, "__dlq.errors.topic", "orders");
        add_header(letter, "__dlq.errors.group", "workers");
    }
    assert_flow("orders:/orderId orders-dlq<orders");
    assert_says("share group");
    assert_says("1 service,");
}

TEST(a_group_whose_topics_cannot_be_seen_is_named_as_a_possible_reader)
{
    add_orders(ORDERS);
    add_group("elsewhere", "clicks", 0, CLUSTER_GROUP_ACTIVE);
    w.groups[w.group_count++] = (struct cluster_group){.name = "old", .state = CLUSTER_GROUP_EMPTY};
    w.groups[w.group_count++] = (struct cluster_group){.name = "pickers"};
    assert_flow("orders:/orderId");
    assert_says("No known service reads");
    assert_says("The topics of pickers cannot be seen");
}

TEST(no_limit_above_three_weeks_is_proposed)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        add_step("shipments", n, 60 * SECOND_MS, "SHIPPED");
        add_step("shipments", n, 8 * DAY_MS, "DELIVERED");
    }
    w.clock.wall = time_of(ORDERS) + 60 * DAY_MS;
    run_from(NULL);
    assert_says("# order.overdue_after: created 5m\n");
}

/* Each fifth order has the second value in the field, and is paid `slow_ms` later. */
static void add_two_kinds(const char *field, int64_t slow_ms)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n),
            "{'orderId':%d,'status':'created','total':1.5,'%s':'%s','country':'%s'}", n, field,
            n % 5 ? "quick" : "by post", n % 3 ? "DE" : "FR");
        add_step("shipments", n, n % 5 ? 9 * SECOND_MS : slow_ms, "SHIPPED");
        add_step("shipments", n, slow_ms + 9 * MINUTE_MS, "DELIVERED");
    }
    run_from(NULL);
}

TEST(a_field_that_separates_the_waits_is_the_kind_and_is_turned_on)
{
    add_two_kinds("lane", 60 * MINUTE_MS);
    assert_says("monitor.fields: \"Lane=lane, Country=country\"");
    assert_says("order.kind_field: Lane\n");
    assert_says("created 4h for by post, created 5m for quick");
    assert_says("created for any other kind");
}

TEST(a_field_that_makes_little_difference_is_no_kind)
{
    add_two_kinds("lane", 12 * SECOND_MS);
    assert_null(w.found.kind_name);
}

TEST(a_field_that_looks_sensitive_is_no_kind)
{
    add_two_kinds("medication", 60 * MINUTE_MS);
    assert_null(w.found.kind_name);
}

/* As piomin/sample-spring-kafka-microservices: a join in Kafka Streams answers with the time of the
 * later reply, and loses the orders whose replies are far apart. */
TEST(the_statuses_in_which_orders_stop_are_final_whatever_they_are_called)
{
    for (int n = 1; n <= ORDERS; n++) {
        bool is_paid = n % 4 != 0, is_stocked = n % 5 != 0, is_lost = n > 130;

        add_order("orders", n, 0);
        add_step("stock-orders", n, 20 + n % 2 * 20, is_stocked ? "ACCEPT" : "REJECT");
        add_step("payment-orders", n, is_lost ? 50000 : 30, is_paid ? "ACCEPT" : "REJECT");
        if (!is_lost)
            add_step("orders", n, 30 + n % 2 * 10,
                     is_paid != is_stocked ? "ROLLBACK"
                     : is_paid             ? "CONFIRMED"
                                           : "REJECTED");
    }
    assert_setting("done", "orders=[CONFIRMED]");
    assert_setting("failed", "orders=[REJECTED, ROLLBACK]");
    assert_setting("final", "");
    assert_says("\n  endings: guessed");
}

TEST(a_cancelled_order_is_finished_although_its_payment_is_then_released)
{
    for (int n = 1; n <= ORDERS; n++) {
        add_order("orders", n, 0);
        add_step("payments", n, SECOND_MS, "AUTHORIZED");
        add_step("orders", n, 9 * SECOND_MS,
                 n % 5    ? "DELIVERED"
                 : n % 10 ? "CANCELLED"
                          : "ON_HOLD");
        if (n % 10 == 5)
            add_step("payments", n, 10 * SECOND_MS, "RELEASED");
    }
    assert_setting("final", "");
    assert_setting("done", "orders=[DELIVERED]");
    assert_setting("failed", "orders=[CANCELLED]");
    assert_summary("20  failed");
    assert_says("created > authorized > cancelled > released\n");
}

TEST(a_cancellation_is_final_although_most_follow_a_rejected_payment)
{
    for (int n = 1; n <= ORDERS; n++) {
        add_order("orders", n, 0);
        add_step("payments", n, SECOND_MS, n % 10 < 3 ? "REJECTED" : "PAID");
        add_step(n % 10 < 5 ? "cancellations" : "parcels", n, 9 * SECOND_MS,
                 n % 10 < 5 ? "CANCELLED" : "DELIVERED");
    }
    assert_setting("final", "");
}

TEST(if_orders_take_longer_than_what_was_read_no_unknown_word_is_final)
{
    for (int n = 1; n <= 21000; n++) {
        add_order("orders", n, 0);
        add_step("payments", n, SECOND_MS, "CAPTURED");
        add_step("shipments", n, 30000 * MINUTE_MS, "DELIVERED");
    }
    for (int n = 21001; n <= 51000; n++) {
        add_order("orders", n, 0);
        add_step("payments", n, SECOND_MS, "CAPTURED");
    }
    assert_setting("done", "shipments=[DELIVERED]");
    assert_summary("less time than an order takes");
}

TEST(orders_with_one_event_are_not_finished_by_it)
{
    add_orders(ORDERS);
    assert_setting("done", "");
    assert_summary("200  open");
}

TEST(mails_and_items_set_no_status)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        add("order_items", time_of(n), "{'op':'c','after':{'id':%d,'order_id':%d}}", 900 + n, n);
        add_step("payment-notifications", n, 4 * SECOND_MS, "PAID");
        add_step("outreach", n, 5 * SECOND_MS, "SENT");
        add_step("shipments", n, 20 * SECOND_MS, "HANDED_OVER");
        add_step("outreach", n, 21 * SECOND_MS, "SENT");
        add_step("sent-emails", n, 22 * SECOND_MS, "DELIVERED");
    }
    assert_setting("sets_status", "order_items=false outreach=false sent-emails=false");
    assert_setting("done", "shipments=[HANDED_OVER]");
}

TEST(the_id_of_a_parcel_is_a_part_and_that_of_an_event_is_not)
{
    static const char event[] =
        "{'id':'e%d-%d','orderId':%d,'paymentId':'P%d','parcelNo':'S%d-%d','status':'%s'}";

    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        for (int k = 0; k < (n % 5 ? 2 : 4); k++)
            add("shipments", time_of(n) + 100 + k, event, n, k, n, n, n, k / 2,
                k % 2 ? "DELIVERED" : "SHIPPED");
        for (int k = 0; k < 2; k++)
            add("checks", time_of(n) + k, "{'checkId':'c%d-%d','orderId':%d,'status':'%s'}", n, k,
                n, k ? "PASSED" : "STARTED");
    }
    assert_setting("part_path", "shipments=parcelNo");
    assert_says("240 such ids in 200 orders");
}

TEST(the_id_of_a_database_transaction_is_no_part_and_joins_no_topic)
{
    static const char row[] = "{'op':'u','after':{'order_id':%d,'status':'%s'},"
                              "'source':{'table':'t','txId':%d},'transaction':{'id':'%d:7'}}";

    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), row, n, "NEW", 9000 + 7 * n, 9000 + 7 * n);
        for (int k = 0; k < (n % 5 ? 2 : 4); k++)
            add("payments", time_of(n) + 9 + k, row, n, k % 2 ? "PAID" : "STARTED",
                50000 + 7 * n + k / 2, 50000 + 7 * n + k / 2);
        add("stock", time_of(n) + 1, "{'op':'u','after':{'left':7},'transaction':{'id':'%d:7'}}",
            9000 + 7 * n);
    }
    assert_flow("orders:/after/order_id payments:/after/order_id");
    assert_setting("part_path", "");
}

TEST(the_id_of_a_conversation_is_a_part_only_if_replies_need_it)
{
    static const char *const names[][2] = {{"stock", "correlationId"},
                                           {"fraud", "traceId"},
                                           {"tax", "requestId"},
                                           {"credit", "correlationId"},
                                           {"service", "returnRequestId"}};

    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        for (int i = 0; i < 5; i++)
            for (int k = 0; k < (n % 5 ? 2 : 4); k++)
                add(names[i][0], time_of(n) + 10 * (i + 1) + k,
                    "{'orderId':%d,'%s':'c%d-%d-%d','status':'%s'}", n, names[i][1], i, n, k / 2,
                    k % 2 ? "CHECKED" : "STARTED");
        add("answers", time_of(n) + 90, "{'correlationId':'c3-%d-0','status':'OK'}", n);
    }
    assert_setting("part_path",
                   "credit=correlationId service=returnRequestId answers=correlationId");
}

TEST(a_reply_without_an_order_id_is_joined_by_the_id_of_its_request)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        set_key(add("credit.request", time_of(n) + 1, "{'orderId':%d}", n), 70000 + 13 * n);
        set_key(add("pay.request", time_of(n) + 10, "{'orderId':%d}", n), 70000 + 13 * n);
        set_key(add("pay.response", time_of(n) + 90, "{'status':'OK'}"), 70000 + 13 * n);
    }
    assert_setting("part_path", "credit.request=key pay.request=key pay.response=key");
    assert_setting("id_path", "orders=orderId credit.request=orderId pay.request=orderId");
    assert_setting("done", "pay.response=[OK]");
}

TEST(topics_with_equal_times_are_in_the_order_of_the_services)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        add_step("fraud-checked", n, 0, "APPROVED");
        add_step("orders-validated", n, 0, "VALIDATED");
    }
    add_group("fraud", "orders-validated", ORDERS, CLUSTER_GROUP_EMPTY);
    assert_setting("format", "orders=json orders-validated=json fraud-checked=json");
    assert_setting("done", "fraud-checked=[APPROVED]");
}

TEST(an_id_may_have_capitals_or_zeros_and_an_order_a_number)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), "{'id':'%08x-aaaa-4bbb-8ccc-dddddddddddd','orderNumber':%d}", n,
            7000 + n);
        add("parcels", time_of(n) + 9, "{'for':'%08X-AAAA-4BBB-8CCC-DDDDDDDDDDDD'}", n);
    }
    assert_flow("orders:/id parcels:/for");
    assert_setting("number_path", "orders=orderNumber");
}

TEST(leading_zeros_are_ignored_where_other_topics_lack_them)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++)
        add("erp", time_of(n) + 9, "{'orderId':'%010d','status':'BOOKED'}", n);
    assert_setting("ignore_leading_zeros", "erp=true");
    assert_setting("done", "erp=[BOOKED]");
}

TEST(the_first_event_has_the_total_and_a_later_one_names_the_new_state)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), "{'orderId':%d,'type':'OrderCreated','customerId':7,'total':9.5}",
            n);
        add("orders", time_of(n) + 1, "{'orderId':%d,'type':'OrderPacked'}", n);
        add("orders", time_of(n) + 1,
            "{'orderId':%d,'type':'OrderStateChanged','orderState':'Confirmed'}", n);
        add("orders", time_of(n) + 2,
            "{'orderId':%d,'type':'OrderStateChanged','orderState':'Complete','oldOrderState':'"
            "Open'}",
            n);
    }
    assert_setting("status_path", "orders=\"orderState, type\"");
    assert_setting("total_path", "orders=total");
    assert_setting("customer_path", "orders=customerId");
}

TEST(a_change_has_the_time_of_the_database_also_if_the_connector_lags)
{
    for (int n = 1; n <= ORDERS; n++)
        add("orders", time_of(n),
            "{'payload':{'op':'u','ts_ms':%lld,'source':{'ts_ms':%lld},'after':{'id':%d}}}",
            (long long)time_of(n), (long long)time_of(n - 20), n % 100);
    assert_setting("time_path", "orders=payload.source.ts_ms");
}

TEST(a_snapshot_has_the_times_of_its_rows_and_op_is_no_status)
{
    for (int n = 1; n <= ORDERS; n++)
        add("orders", time_of(n), "{'op':'%s','ts_ms':%lld,'after':{'id':%d,'updated_at':%lld}}",
            n < 100 ? "r" : "u", (long long)time_of(n), n % 100,
            (long long)time_of(n < 100 ? n - 90000 : n));
    assert_setting("time_path", "orders=after.updated_at");
    assert_setting("status_path", "");
}

#define NO_TIMESTAMP INT64_MIN

/* Adds an event of each order, `delay_ms` after its beginning. Its record is `late_ms` newer. */
static void add_timed(const char *name, const char *field, int64_t delay_ms, int64_t late_ms)
{
    for (int n = 1; n <= ORDERS; n++) {
        int64_t own_ms = time_of(n) + delay_ms;

        add(name, late_ms == NO_TIMESTAMP ? -1 : own_ms + late_ms, "{'orderId':%d,'%s':%lld}", n,
            field, (long long)own_ms);
    }
}

TEST(the_time_of_an_event_is_taken_if_it_agrees_with_the_records)
{
    add_timed("orders", "occurredAt", 0, 20);
    add_timed("payments", "timestamp", 1000, 30000);
    add_timed("parcels", "occurredAt", 50000, 10 * MINUTE_MS);
    assert_setting("time_path", "orders=occurredAt payments=timestamp");
    assert_says("tolerate_skew: true");
}

TEST(the_time_of_the_order_is_not_taken_and_then_neither_is_that_of_later_topics)
{
    add_timed("orders", "createdAt", 0, 20);
    add_timed("payments", "occurredAt", 1000, 20);
    assert_setting("time_path", "");
    assert_says("the earlier topic orders has none");
}

TEST(a_time_that_all_events_of_an_order_have_is_not_taken_whatever_its_name_is)
{
    for (int n = 2; n < ORDERS; n++)
        add("orders", time_of(n / 2) + n % 2, "{'orderId':%d,'status':'%s','timestamp':%lld}",
            n / 2, n % 2 ? "paid" : "created", (long long)time_of(n / 2));
    assert_setting("time_path", "");
}

TEST(without_timestamps_the_own_times_count_and_put_the_topics_in_order)
{
    add_timed("orders", "occurredAt", 0, NO_TIMESTAMP);
    add_timed("parcels", "occurredAt", 9000, NO_TIMESTAMP);
    add_timed("payments", "occurredAt", 1000, 20);
    assert_setting("time_path", "orders=occurredAt payments=occurredAt parcels=occurredAt");
}

TEST(a_later_topic_without_timestamps_is_not_left_out_for_its_times)
{
    add_timed("orders", "occurredAt", 0, 20);
    add_timed("payments", "occurredAt", 1000, NO_TIMESTAMP);
    add_timed("parcels", "occurredAt", 9000, 20);
    assert_setting("follows", "payments=orders parcels=payments");
}

TEST(records_without_any_time_are_mentioned)
{
    add_timed("orders", "createdAt", 0, NO_TIMESTAMP);
    assert_setting("time_path", "");
    assert_says("Kafka has no timestamps for these records");
    assert_summary("Kafka has no timestamps for the records of orders.");
}

TEST(times_that_are_whole_hours_off_are_mentioned_and_not_taken)
{
    add_timed("orders", "occurredAt", 0, 20);
    add_timed("payments", "occurredAt", 120 * MINUTE_MS, -120 * MINUTE_MS + 900);
    assert_setting("time_path", "orders=occurredAt");
    assert_says("in 200 of 200 records, the time at occurredAt is 2 hours later");
    assert_summary("as with a wrong time zone: payments\n");
}

TEST(a_topic_follows_the_last_one_that_always_comes_before_it)
{
    for (int n = 1; n <= ORDERS; n++) {
        add_order("orders", n, 0);
        add("payments", time_of(n) + 100 + any(900), "{'orderId':%d}", n);
        add("stock", time_of(n) + 300 + any(900), "{'orderId':%d}", n);
        if (n % 5 == 0)
            add("reviews", time_of(n) + 2000, "{'orderId':%d}", n);
        add("parcels", time_of(n) + 3000, "{'orderId':%d}", n);
    }
    assert_setting("follows", "payments=orders stock=orders reviews=stock parcels=stock");
}

TEST(a_topic_that_seems_to_precede_the_orders_follows_them_if_its_service_reads_them)
{
    for (int n = 1; n <= ORDERS; n++) {
        add_order("orders", n, 0);
        add("checkouts", time_of(n) - 3000, "{'orderId':%d}", n);
        add("payments", time_of(n) - 2000, "{'orderId':%d}", n);
    }
    add_group("payment-service", "orders", ORDERS, CLUSTER_GROUP_ACTIVE);
    add_group("checkout-service", "orders", ORDERS, CLUSTER_GROUP_ACTIVE);
    add_group("order-service", "checkouts", ORDERS, CLUSTER_GROUP_ACTIVE);
    assert_setting("follows", "orders=checkouts payments=orders");
}

TEST(a_fast_clock_does_not_put_a_topic_behind_the_one_whose_service_reads_it)
{
    for (int n = 1; n <= ORDERS; n++) {
        add_order("orders", n, 0);
        add("payments", time_of(n) + 7000, "{'orderId':%d}", n);
        add("shipments", time_of(n) + 5000, "{'orderId':%d}", n);
    }
    add_group("shipping", "payments", ORDERS, CLUSTER_GROUP_ACTIVE);
    assert_setting("follows", "payments=orders shipments=payments");
}

TEST(a_service_that_also_reads_a_later_topic_stays_in_its_place)
{
    for (int n = 1; n <= ORDERS; n++) {
        add_order("orders", n, 0);
        add("payments", time_of(n) + 1000, "{'orderId':%d}", n);
        add("parcels", time_of(n) + 5000, "{'orderId':%d}", n);
    }
    add_group("order-service", "parcels", ORDERS, CLUSTER_GROUP_ACTIVE);
    add_group("payment-charge", "orders", ORDERS, CLUSTER_GROUP_ACTIVE);
    add_group("payment-capture", "parcels", ORDERS, CLUSTER_GROUP_ACTIVE);
    assert_setting("follows", "payments=orders parcels=payments");
}

TEST(the_empty_topics_that_are_left_out_are_listed_for_the_trace)
{
    add_orders(ORDERS);
    add("weather", BEGIN_MS, "{'rain':true}");
    topic("returns");
    topic("orders-dlq");
    run_from(NULL);
    assert_says("  empty_topics:\n    - returns\n  #");
}

TEST(a_generic_class_is_no_status)
{
    static const char *const classes[] = {
        "java.lang.String",
        "[B",
        "byte[]",
        "java.util.LinkedHashMap",
        "HashMap",
        "java.lang.Object",
        "com.fasterxml.jackson.databind.node.ObjectNode",
        "JsonNode",
        "System.String, mscorlib",
        "System.Byte[]",
        "System.Collections.Generic.Dictionary`2[System.String,System.Object]",
        "urn:message:System:String"};

    for (size_t i = 0; i < sizeof(classes) / sizeof(classes[0]); i++) {
        tear_down(state);
        set_up(state);
        for (int n = 1; n <= 20; n++) {
            add_header(add("orders", time_of(n), "{'orderId':'a%d'}", n), "__TypeId__", classes[i]);
            add_header(add("payments", time_of(n) + 9, "{'orderId':'a%d'}", n), "__TypeId__",
                       "shop.PaymentTaken");
        }
        assert_setting("status_path", "payments=header:__TypeId__");
    }
}

TEST(a_generic_class_among_other_classes_gives_the_name_of_the_topic)
{
    for (int n = 1; n <= ORDERS; n++)
        add_header(add("orders", time_of(n), "{'orderId':%d}", n), "__TypeId__",
                   n % 4 ? "shop.OrderPlaced" : "java.lang.String");
    assert_setting("status_path", "orders=class:header:__TypeId__");
    assert_int_equal(w.found.flow.steps.count, 2);
    ARRAY_EACH (s, &w.found.flow.steps)
        assert_string_equal((*s)->status,
                            (*s)->orders > ORDERS / 2 ? "shop.OrderPlaced" : "orders");
}

TEST(records_with_several_orders_are_mentioned)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), "{'orderIds':[%d],'status':'NEW'}", n);
        if (n % 2 == 0)
            add("orders", time_of(n) + 1, "{'orderIds':[%d,%d],'status':'DONE'}", n - 1, n);
    }
    assert_flow("orders:/orderIds/0");
    assert_summary("several orders, and only the first is followed: orders");
}

/* ---- topics that only look alike ---- */

/* A shop whose orders count from 1, `pace` times as slowly as those of add_orders. */
static void add_family(const char *orders, const char *payments, int count, int pace)
{
    for (int n = 1; n <= count; n++) {
        add(orders, time_of(n * pace), ORDER, n, any(90), any(50));
        add(payments, time_of(n * pace) + any(900), "{'orderId':%d}", n);
    }
}

TEST(production_is_traced_even_if_a_test_is_busier)
{
    add_family("dev.orders", "dev.payments", ORDERS, 1);
    add_family("prod.orders", "prod.payments", 50, 1);
    add_order("dev.orders-dlq", 1, 5);
    assert_flow("prod.orders:/orderId prod.payments:/orderId");
    assert_says("another stage, country or shop: dev.orders, dev.payments,");
}

TEST(the_family_that_the_user_names_is_traced)
{
    add_family("orders", "payments", ORDERS, 1);
    add_family("staging-orders", "staging-payments", 50, 2);
    run_from("staging-orders");
    assert_flow("staging-orders:/orderId staging-payments:/orderId");
}

TEST(of_two_countries_the_clearly_busier_one_is_traced)
{
    add_family("shop.at.orders", "shop.at.payments", 40, 5);
    add_family("shop.de.orders", "shop.de.payments", ORDERS, 1);
    assert_flow("shop.de.orders:/orderId shop.de.payments:/orderId");
}

TEST(between_equal_families_discovery_does_not_choose)
{
    add_family("orders_de", "payments_de", ORDERS, 1);
    add_family("orders_fr", "payments_fr", 150, 1);
    assert_flow("");
    assert_int_equal(w.found.twins.count, 2);
}

TEST(equal_ids_with_other_customers_are_other_orders_and_so_are_their_payments)
{
    add_family("orders", "payments", ORDERS, 1);
    add_family("wholesale", "remittances", 100, 2);
    assert_flow("orders:/orderId payments:/orderId");
    assert_says(
        "wholesale: its records have the ids of these orders, but the customers are others");
    assert_string_equal(discovery_find_topic(&w.found, "remittances")->rival->name, "wholesale");
}

TEST(equal_ids_from_long_before_the_orders_are_other_orders)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++)
        add("procurement", time_of(n * 9 - 1700), "{'purchaseOrderId':%d,'supplier':7}", n);
    assert_flow("orders:/orderId");
    assert_says("their timestamps do not match");
}

TEST(binary_records_lead_to_the_descriptor_file)
{
    add("orders", BEGIN_MS,
        "\n\x02"
        "ab\x10\x07");
    assert_flow("");
    assert_says("set ORDER_DESCRIPTOR_FILE=FILE");
}

TEST(a_carrier_is_joined_by_the_tracking_number_that_a_parcel_gets_late)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        add("wms", time_of(n) + 10, "{'orderId':%d,'status':'PACKED','price':4.95}", n);
        add("wms", time_of(n) + 20, "{'orderId':%d,'status':'SENT','trackingNo':'Z%d'}", n, n);
        add("carrier", time_of(n) + 30, "{'trackingNo':'Z%d','status':'DELIVERED'}", n);
        add("outbox", time_of(n) + 40, "{'orderId':%d,'channel':'SMS','status':'OK'}", n);
    }
    assert_setting("part_path", "wms=trackingNo carrier=trackingNo");
    assert_setting("final", "");
    assert_setting("sets_status", "outbox=false");
    assert_setting("total_path", "orders=total");
}

TEST(a_part_with_an_unknown_name_is_known_by_its_statuses)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++)
        for (int k = 0; k < (n % 5 ? 2 : 4); k++)
            add("lager", time_of(n) + k, "{'orderId':%d,'kollinummer':'K%d-%d','status':'%s'}", n,
                n, k / 2, k % 2 ? "ZUGESTELLT" : "VERSANDT");
    assert_setting("part_path", "lager=kollinummer");
}

TEST(what_follows_a_final_status_on_its_topic_does_not_open_the_order_for_ever)
{
    for (int n = 1; n <= ORDERS; n++) {
        add_order("orders", n, 0);
        add_step("orders", n, 10, "DELIVERED");
        if (n % 3 == 0)
            add_step("orders", n, 20, "REVIEW_REQUESTED");
    }
    assert_setting("done", "orders=[DELIVERED, REVIEW_REQUESTED]");
}

TEST(a_carrier_that_repeats_a_status_is_no_topic_of_mails)
{
    for (int n = 1; n <= ORDERS; n++) {
        add_order("orders", n, 0);
        add_step("royal-mail-tracking", n, 10, "IN_TRANSIT");
        add_step("orders", n, 20, "SHIPPED");
        add_step("royal-mail-tracking", n, 30, "IN_TRANSIT");
        add_step("royal-mail-tracking", n, 40, "DELIVERED");
    }
    assert_setting("sets_status", "");
}

TEST(families_may_differ_in_their_stage_and_in_their_country)
{
    add_family("dev.at.orders", "dev.at.payments", 30, 1);
    add_family("prod.at.orders", "prod.at.payments", 40, 5);
    add_family("prod.de.orders", "prod.de.payments", ORDERS, 1);
    assert_flow("prod.de.orders:/orderId prod.de.payments:/orderId");
}

/* With a time that grows with the square of the length, this would take hours. */
TEST(a_value_of_very_many_zeros_is_the_number_0)
{
    static char zeros[8 << 20];

    memset(zeros, '0', sizeof(zeros));
    assert_int_equal(sample_code(zeros, sizeof(zeros)), sample_code("0", 1));
}

/* ---- where a status is ---- */

static void set_text_key(struct message *m, const char *key)
{
    m->key = arena_strdup(&w.arena, key);
    m->key_len = strlen(key);
}

TEST(a_status_is_found_in_the_key_a_flag_a_member_or_a_string)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        int64_t ms = time_of(n);

        set_text_key(add("a", ms + 1, "{'orderId':%d}", n),
                     n % 9 ? "PackageWasSent" : "OutOfStock");
        add("b", ms + 2, "{'orderId':%d,'type':'Reply','authorized':%s}", n,
            n % 9 ? "true" : "false");
        add("c", ms + 3, "{'orderId':%d,'meta':{},'%s':{},'expired':null}", n,
            n % 9 ? "held" : "refused");
        add("d", ms + 4, "'{\\'orderId\\':%d,\\'state\\':\\'PACKED\\'}'", n);
        add("f", ms + 6, "{'orderId':%d,'suspicious':%s}", n, n % 9 ? "false" : "true");
        add("g", ms + 7, "{'orderId':%d,'type':'Cancelled','after':'%s'}", n,
            n % 9 ? "sold" : "failed");
        add("e", ms + 5, "{'orderId':%d,'type':'Checked','check':'%s'}", n,
            n % 9 ? "PASS" : "FAIL");
    }
    assert_setting("status_path",
                   "orders=status a=kafka:key b=flag:authorized "
                   "c=\"which:held|expired|refused\" d=state e=check f=flag:suspicious g=type");
}

TEST(what_only_describes_an_order_is_no_status)
{
    for (int n = 1; n <= ORDERS; n++) {
        const char *flag = n % 3 ? "true" : "false";

        set_text_key(add("orders", time_of(n),
                         "{'orderId':%d,'giftWrapped':%s,'termsAccepted':%s,'%s':{}}", n, flag,
                         flag, n % 2 ? "card" : "paypal"),
                     n % 2 ? "north" : "south");
    }
    assert_setting("status_path", "");
}

TEST(an_id_is_found_in_a_key_of_several_members)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        char key[40];

        snprintf(key, sizeof(key), "{\"shop\":\"de\",\"orderId\":%d}", n);
        set_text_key(add("parcels", time_of(n) + 9, "{'status':'DELIVERED'}"), key);
    }
    assert_setting("id_path", "orders=orderId parcels=kafka:key.orderId");
    assert_summary("200  done");
}

/* Appends a field of Protobuf that has bytes. */
static void put(struct strbuf *out, int number, const char *bytes, size_t len)
{
    strbuf_addf(out, "%c%c%c", number << 3 | 2, (int)(len & 127) | 128, (int)(len >> 7));
    strbuf_add(out, bytes, len);
}

/* Appends the descriptor of a message with an orderId, and a oneof of messages Note. */
static void put_message(struct strbuf *file, const char *name, const char *const *cases)
{
    LOCAL_STRBUF message = {0};

    put(&message, 1, name, strlen(name));
    for (int i = 0; i == 0 || cases[i - 1]; i++) {
        const char *member = i > 0 ? cases[i - 1] : "orderId";
        LOCAL_STRBUF field = {0};

        put(&field, 1, member, strlen(member));
        strbuf_addf(&field, "\x18%c\x28%c", i + 1, i > 0 ? PROTOBUF_MESSAGE : PROTOBUF_STRING);
        if (i > 0) {
            put(&field, 6, ".Note", strlen(".Note"));
            strbuf_add(&field, "\x48\0", 2);
        }
        put(&message, 2, field.data, field.len);
    }
    put(file, 4, message.data, message.len);
}

TEST(each_topic_gets_its_message_and_all_cases_of_its_oneof)
{
    LOCAL_STRBUF file = {0}, set = {0};

    put_message(&file, "Note", (const char *[]){NULL});
    put_message(&file, "OrderEvent", (const char *[]){"created", "cancelled", NULL});
    put_message(&file, "PaymentEvent", (const char *[]){"paid", "failed", NULL});
    put_message(&file, "Scan", (const char *[]){"packed", "shipped", "delivered", NULL});
    put(&set, 1, file.data, file.len);
    assert_int_equal(order_schema_from_descriptors(&w.descriptors, &set, "", NULL), 0);
    w.found.has_descriptor = true;
    for (int n = 100; n < ORDERS; n++) {
        add("orders", time_of(n), "\n\4A%d\x12\3\n\1x", n);
        add("payments", time_of(n) + 1, "\n\4A%d\x12\3\n\1x", n);
        add("parcels", time_of(n) + 2, "\n\4A%d\x22\3\n\1x", n);
    }
    assert_setting("message_type", "orders=OrderEvent payments=PaymentEvent parcels=Scan");
    assert_says("status_path: \"which:created|cancelled\"");
    assert_summary("created > paid > delivered\n");
}

/* ---- no part of the flow is lost ---- */

TEST(if_nothing_is_called_an_order_the_search_begins_where_ids_change_their_status)
{
    static const char *const steps[] = {"REQUESTED", "STARTED", "ENDED"};

    for (int k = 0; k < 3; k++)
        for (int n = 1; n <= ORDERS; n++)
            add("rides", time_of(n + k * ORDERS),
                "{'traceId':'t%d','km':%d.5,'rideId':'R%d','state':'%s'}", n, n, n, steps[k]);
    for (int n = 1; n <= ORDERS; n++) {
        add("charges", time_of(n + 3 * ORDERS), "{'id':'c%d','rideId':'R%d','userId':7,'amount':9}",
            n, n);
        add("drivers", time_of(n), "{'id':'D%d','status':'%s'}", n % 7, n % 2 ? "ON" : "OFF");
        add("spans", time_of(n), "{'traceId':'t%d'}", n);
        add("gateway", time_of(n), "{'traceId':'t%d'}", n);
    }
    assert_setting("id_path", "rides=rideId charges=rideId");
    assert_string_equal(w.found.start->name, "rides");
}

TEST(the_statuses_of_a_ride_may_be_the_names_of_topics_and_its_logs_are_no_replies)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("ride-requested", time_of(n), "{'rideId':'R%d','traceId':'t%d'}", n, n);
        add(n % 9 ? "ride-completed" : "ride-cancelled", time_of(n) + 9, "{'rideId':'R%d'}", n);
        add("app", time_of(n) + 1, "{'traceId':'t%d','level':'INFO'}", n);
    }
    assert_flow("ride-requested:/rideId ride-completed:/rideId ride-cancelled:/rideId");
}

TEST(the_topics_of_another_outcome_are_no_other_family_and_no_copies)
{
    static const char *const names[][2] = {{"payment-confirmed", "order-confirmed"},
                                           {"payment-failed", "order-failed"},
                                           {"payment-nok", "order-nok"}};

    for (int n = 1; n <= ORDERS; n++)
        for (int k = 0; k < 3; k++)
            add(k ? names[n % 3][k - 1] : "saga", time_of(n) + k, "{'orderId':'A%d','total':9.5}",
                n);
    topic("order-cancelled");
    run_from(NULL);
    assert_says("8 topics with orders, 0 services, 0 dead letter topics");
    assert_says("order-cancelled:\n      format: json\n      id_path: orderId\n");
}

TEST(topics_whose_orders_begin_on_one_topic_are_one_family)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("saga", time_of(n), "{'orderId':'A%d'}", n);
        add(n % 4 ? "stock-gut" : "stock-schlecht", time_of(n) + 1, "{'orderId':'A%d'}", n);
        add(n % 4 ? "order-gut" : "order-schlecht", time_of(n) + 2, "{'orderId':'A%d','total':1}",
            n);
    }
    run_from(NULL);
    assert_says("5 topics with orders");
}

TEST(an_empty_dead_letter_topic_is_traced_unless_its_name_is_that_of_another_flow)
{
    add_orders(ORDERS);
    add("click-events", time_of(1), "{}");
    topic("dead-letter-events");
    topic("acme.dlq");
    topic("errors");
    topic("clicks-dlq");
    add("messages", time_of(1), "{}");
    topic("messages-dlq");
    topic("login-failed");
    assert_flow("orders:/orderId dead-letter-events< acme.dlq< errors<");
}

TEST(errors_about_orders_are_dead_letters)
{
    add_orders(ORDERS);
    for (int n = 10; n <= ORDERS; n += 10)
        add("errors", time_of(n) + 9, "{'type':'Error','errorMessage':'down','orderId':%d}", n);
    assert_flow("orders:/orderId errors<");
}

TEST(the_key_of_a_customer_is_no_order)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        int customer = n * 7 % 90 + 1;

        set_key(add("sign-ups", time_of(n) + 9, "{'customerId':%d}", n), n);
        set_key(add("credit", time_of(n) + 9, "{'customerId':%d,'orderId':%d}", customer, n),
                customer);
        for (int k = 0; k < 2; k++)
            set_key(add("credit", time_of(n) + 9, "{'customerId':%d}", n), n);
    }
    assert_flow("orders:/orderId credit:/orderId");
    assert_setting("ignore_key", "credit=true");
}

TEST(a_total_that_a_later_service_calculates_is_read)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), "{'orderId':%d,'total':0.0}", n);
        add("prices", time_of(n) + 9, "{'orderId':%d,'total':%d.5}", n, n);
    }
    assert_setting("total_path", "orders=total prices=total");
}

TEST(a_total_that_is_not_recognized_is_mentioned)
{
    for (int n = 1; n <= ORDERS; n++)
        add("orders", time_of(n), "{'orderId':%d,'owed':%d.5}", n, n);
    assert_setting("total_path", "");
    assert_summary("No total was recognized");
}

TEST(an_amount_that_is_requested_or_due_is_a_total)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), "{'orderId':%d,'taxAmount':2,'requestedAmount':%d.5}", n, n);
        add("payments", time_of(n) + 9, "{'orderId':%d,'payment-due':%d.5}", n, n);
    }
    assert_setting("total_path", "orders=requestedAmount payments=payment-due");
}

TEST(a_record_that_no_service_has_taken_is_no_end)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++)
        add_step("commands", n, 9, "ChargeCard");
    add_group("payment", "commands", 0, CLUSTER_GROUP_EMPTY);
    assert_setting("done", "");
}

TEST(in_a_shop_that_delivers_orders_that_stop_earlier_are_open)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++)
        add_step("orders", n, 9, n < 150 ? "DELIVERED" : "PAID");
    assert_setting("done", "orders=[DELIVERED]");
}

TEST(what_undoes_a_failed_order_is_no_success)
{
    add_orders(ORDERS);
    for (int n = 1; n <= ORDERS; n++) {
        add_step("payments", n, 9, n % 5 ? "PAID" : "FAILED");
        add_step("stock", n, 19, n % 5 ? "PICKED" : "RELEASED");
    }
    assert_setting("done", "stock=[PICKED]");
    assert_setting("failed", "stock=[RELEASED]");
}

/* ---- fields ---- */

static void add_callers(void)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), "{'orderId':%d,'email':'c%d@shop.example'}", n, n);
        add_header(
            add("payments", time_of(n) + 9, "{'orderId':%d,'payerEmail':'p%d@shop.example'}", n, n),
            "X-Provider", n % 2 ? "north" : "south");
    }
}

TEST(the_fields_of_all_topics_become_one_setting_which_the_summary_names)
{
    add_callers();
    run_from(NULL);
    assert_says(
        "\nmonitor.fields: \"E-mail=email, E-mail=payerEmail, Provider=header:X-Provider\"\n");
    discovery_tell_fields(&w.found, &w.yaml);
    assert_says("(monitor.fields): E-mail, Provider\n");
}

TEST(fields_are_only_a_comment_if_the_journal_keeps_no_values)
{
    add_callers();
    w.found.keeps_no_values = true;
    run_from(NULL);
    assert_says("\n# monitor.fields: ");
}

/* ---- alternatives ---- */

static void add_articles_after(const char *name, const char *member)
{
    for (int n = 1; n <= ORDERS; n++) {
        add(name, time_of(n), "{'orderId':%d,'status':'created','%s':1}", n, member);
        add("parcels", time_of(n) + 9, "{'orderId':%d,'status':'shipped','sku':'A%d'}", n, n);
    }
    run_from(name);
}

TEST(articles_are_only_offered_if_another_topic_has_a_patient)
{
    add_articles_after("orders", "patientId");
    assert_says("may see:\n#   Article=sku\n");
}

TEST(articles_are_only_offered_if_the_name_of_a_topic_speaks_of_health)
{
    add_articles_after("prescription-orders", "x");
    assert_says("may see:\n#   Article=sku\n");
}

TEST(a_phone_in_a_later_topic_needs_a_known_owner)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n), "{'orderId':%d,'status':'created','email':'%d@b.c'}", n, n);
        add("parcels", time_of(n) + 9, "{'orderId':%d,'runner':{'phone':'+49 %d'}}", n, n);
    }
    run_from(NULL);
    assert_says("may see:\n#   Phone=runner.phone\n");
}

TEST(the_phones_of_thirty_clerks_are_only_offered)
{
    for (int n = 1; n <= ORDERS; n++)
        add("orders", time_of(n),
            "{'orderId':%d,'clerk':{'phone':'+49 %d'},'p':{'email':'%d@b.c'}}", n, n % 30, n);
    run_from(NULL);
    assert_says("monitor.fields: \"E-mail=p.email\"");
}

TEST(one_topic_for_all_messages_is_found_although_few_of_them_say_order)
{
    static const char *const types[] = {"Placed", "Charge", "Paid", "Ship", "Shipped", "Completed"};

    for (int n = 1; n <= ORDERS; n++)
        for (int i = 0; i < 6; i++)
            add("retail", time_of(n) + i, "{'id':'m%d','type':'%s','data':{'%s':'A-%d'}}",
                n * 6 + i, types[i], i % 5 ? "refId" : "orderId", n);
    run_from(NULL);
    assert_says("id_path: \"data.orderId, data.refId\"");
}

TEST(an_id_at_several_places_gets_alternatives)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("events", time_of(n), "{'type':'Placed','order':{'orderId':%d,'total':1.5}}", n);
        add("events", time_of(n) + 1, "{'type':'Paid','orderId':%d,'id':%d}", n, n + 3);
        add("events", time_of(n) + 2, "{'type':'Packed','orderId':%d}", n);
        add("events", time_of(n) + 3, "{'type':'Sent','parcel':{'order_id':%d},'id':%d}", n, n + 3);
        add("payments", time_of(n) + 9, n % 3 ? "{'orderId':%d}" : "{'order':{'id':%d}}", n);
    }
    run_from(NULL);
    assert_says("id_path: \"orderId, order.orderId, parcel.order_id\"");
    assert_says("id_path: \"orderId, order.id\"");
    assert_says("total_path: order.total");
}

TEST(rides_are_found_although_no_place_has_the_id_of_all_records)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("rides", time_of(n), "{'status':'REQUESTED','ride':{'id':'r%d'}}", n);
        add("rides", time_of(n) + 1, "{'status':'FINISHED','rideId':'r%d'}", n);
    }
    run_from(NULL);
    assert_says("id_path: \"ride.id, rideId\"");
}

TEST(a_counter_in_other_records_is_no_alternative_but_a_second_customer_is)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("orders", time_of(n),
            n % 3 ? "{'orderId':%d,'customerId':%d}" : "{'orderId':%d,'customer':{'id':%d}}", n,
            any(50));
        if (n % 4 == 0)
            add("orders", time_of(n), "{'productId':%d}", any(ORDERS));
    }
    run_from(NULL);
    assert_says("id_path: orderId ");
    assert_says("customer_path: \"customerId, customer.id\"");
}

/* ---- the id that people know ---- */

#define SAGA "3f2b8c1e-0000-4000-8000-%012d"

static void set_saga_key(struct message *m, int number)
{
    char *key = arena_alloc(&w.arena, 40);

    m->key_len = (size_t)snprintf(key, 40, SAGA, number);
    m->key = key;
}

TEST(a_booking_is_the_order_and_the_key_of_its_saga_a_part)
{
    for (int n = 1; n <= ORDERS; n++) {
        set_saga_key(add("rooms.in", time_of(n), "{'reservationId':'R-%d','type':'REQUEST'}", n),
                     n);
        set_saga_key(add("rooms.out", time_of(n) + 5, "{'status':'HELD'}"), n);
        set_saga_key(add("rooms.out", time_of(n) + 9, "{'status':'BOOKED'}"), n);
    }
    assert_flow("rooms.in:/reservationId rooms.out:key");
    assert_says("part_path: key");
}

TEST(the_id_of_a_workflow_gives_way_and_ties_the_replies)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("repairs", time_of(n), "{'processInstanceKey':'p%d','repairId':'R-%d'}", n, n);
        add("tasks", time_of(n) + 5, "{'processInstanceKey':'p%d','status':'BEGUN'}", n);
        add("tasks", time_of(n) + 9, "{'processInstanceKey':'p%d','status':'DONE'}", n);
    }
    assert_flow("repairs:/repairId tasks:/processInstanceKey");
    assert_says("part_path: processInstanceKey");
}

TEST(a_saga_is_a_part_in_a_topic_that_has_its_replies_too)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("steps", time_of(n), "{'sagaId':'s%d','bookingId':'B-%d','status':'BEGUN'}", n, n);
        add("steps", time_of(n) + 5, "{'sagaId':'s%d','status':'PAID'}", n);
        add("steps", time_of(n) + 9, "{'sagaId':'s%d','status':'DONE'}", n);
    }
    assert_flow("steps:/bookingId");
    assert_says("part_path: sagaId");
    assert_says("None of 200 orders went on after DONE");
}

TEST(a_sagas_id_stays_if_only_a_later_step_has_another)
{
    for (int n = 1; n <= ORDERS; n++) {
        add("steps", time_of(n), "{'sagaId':'s%d','status':'BEGUN'}", n);
        add("steps", time_of(n) + 9000, "{'sagaId':'s%d','status':'DONE'}", n);
        if (n % 4)
            add("tickets", time_of(n) + 5000, "{'sagaId':'s%d','ticketId':'T-%d'}", n, n);
    }
    assert_flow("steps:/sagaId tickets:/sagaId");
}

TEST(a_status_may_come_twice_but_a_vehicle_that_begins_again_is_no_order)
{
    static const char *const statuses[] = {"RECEIVED", "WORKING", "WAITING", "WORKING", "CLOSED"};

    for (int n = 1; n <= ORDERS; n++)
        for (int i = 0; i < 5; i++)
            add("repairs", time_of(n) + i, "{'vanId':'V-%d','jobId':'J-%d','status':'%s'}", n / 2,
                n, statuses[i]);
    assert_flow("repairs:/jobId");
}

TEST(a_price_beside_a_quantity_is_doubted_and_left_out_if_it_ignores_the_quantity)
{
    for (int n = 1; n <= ORDERS; n++) {
        int product = any(9), count = any(5);

        add("orders", time_of(n), "{'orderId':%d,'flavor':%d,'quantity':%d,'price':%d.5}", n,
            product, count, product);
        add("bills", time_of(n) + 9, "{'orderId':%d,'productId':%d,'quantity':%d,'price':%d.5}", n,
            product, count, product * count);
    }
    run_from(NULL);
    assert_string_equal(w.found.start->paths[ORDER_PATH_TOTAL], "");
    assert_says("# no total_path: the price is a unit price");
    assert_says(ORDER_PIECE_HINT);
}
