#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "config/config.h"
#include "config/trace_section.h"
#include "support/no_settings.h"
#include "support/test.h"

#define FILE_NAME "trace.yaml"
#define ORDERS    "trace:\n  topics:\n    orders:\n"

static const char shop[] =
    ORDERS "      id_path: orderId\n"
           "      total_in_cents: true\n"
           "      final: [DONE, 'a, b']\n"
           "    payments: {format: bytes, status: paid, final: [], sets_status: false,\n"
           "      follows: orders}\n"
           "  retry_topics:\n"
           "    again:\n"
           "  dead_letter_topics:\n"
           "    payments-dlt: {source: payments, service: shipping}\n"
           "  tolerate_skew: true\n"
           "  empty_topics: [returns]\n"
           "  ignore_groups: [console-*, 'a,b', 'old[1]']\n"
           "  groups: console-mine, streams\n";

static int leave_folder(void **state)
{
    unlink(FILE_NAME);
    return no_settings_leave(state);
}

ALL_TESTS(no_settings_enter, leave_folder)

static int load(struct config *cfg, const char *text, struct err *e)
{
    FILE *f = fopen(FILE_NAME, "we");

    assert_non_null(f);
    fputs(text, f);
    assert_int_equal(fclose(f), 0);
    config_init(cfg);
    return load_file(cfg, FILE_NAME, e) < 0 ? -1 : config_check(cfg, e);
}

static void assert_is_the_shop(const struct config *cfg)
{
    const struct trace_topic *t = cfg->trace.topics;

    assert_true(config_is_trace(cfg));
    assert_int_equal(cfg->trace.topic_count, 4);
    assert_int_equal(t[0].format, ORDER_JSON);
    assert_string_equal(t[0].paths[ORDER_PATH_ID], "orderId");
    assert_true(t[0].total_in_cents);
    assert_true(t[0].sets_status && t[0].has_final && trace_names_has(&t[0].final, "a, b"));
    assert_true(!t[1].sets_status && t[1].has_final && t[1].final.count == 0);
    assert_int_equal(t[1].format, ORDER_BYTES);
    assert_string_equal(t[1].paths[ORDER_PATH_ID], "");
    assert_string_equal(t[1].status, "paid");
    assert_string_equal(t[1].follows, "orders");
    assert_true(cfg->trace.tolerates_skew);
    assert_int_equal(t[2].role, TOPIC_RETRY);
    assert_string_equal(t[2].source, "");
    assert_int_equal(t[3].role, TOPIC_DEAD_LETTER);
    assert_string_equal(t[3].source, "payments");
    assert_string_equal(t[3].service, "shipping");
    assert_true(trace_settings_ignores(&cfg->trace, "console-17"));
    assert_true(trace_settings_ignores(&cfg->trace, "a,b"));
    assert_true(trace_settings_ignores(&cfg->trace, "old[1]"));
    assert_false(trace_settings_ignores(&cfg->trace, "a"));
    assert_false(trace_settings_ignores(&cfg->trace, "console-mine"));
    assert_true(trace_names_has(&cfg->trace.groups, "streams"));
    assert_true(trace_names_has(&cfg->trace.empty_topics, "returns"));
}

TEST(each_topic_has_its_own_settings_and_the_print_can_be_read_again)
{
    LOCAL_STRBUF printed = {0};
    struct config cfg;
    struct err e;

    assert_int_equal(load(&cfg, shop, &e), 0);
    assert_is_the_shop(&cfg);
    config_print(&cfg, &printed);
    config_release(&cfg);
    assert_int_equal(load(&cfg, printed.data, &e), 0);
    assert_is_the_shop(&cfg);
    config_release(&cfg);
}

TEST(a_trace_has_files_of_its_own_unless_they_are_set)
{
    struct config cfg;
    struct err e;

    assert_int_equal(load(&cfg, "tracker: {log_file: mine.log}\n" ORDERS, &e), 0);
    assert_string_equal(cfg.tracker.events_file, "trace.events");
    assert_string_equal(cfg.monitor.events_file, "trace.events");
    assert_string_equal(cfg.monitor.log_file, "mine.log");
    config_release(&cfg);
}

TEST(a_mistake_is_named_with_its_line)
{
    static const char *const cases[][2] = {
        {"trace:\n", ":1: trace.topics: at least one topic with orders is needed"},
        {"trase:\n  topics:\n", ":1: trase: unknown section (did you mean trace?)"},
        {"trace:\n  topic:\n", ":2: trace.topic: unknown key (did you mean trace.topics?)"},
        {"trace:\n  topics: [orders]\n", ":2: trace.topics: write each topic as a key"},
        {"trace:\n  topics:\n    a b:\n", ":3: trace.topics: \"a b\""},
        {ORDERS "      idpath: x\n",
         ":4: trace.topics.orders.idpath: unknown key (did you mean id_"},
        {ORDERS "      finals: [DONE]\n", "orders.finals: unknown key (did you mean final?)"},
        {ORDERS "      failed_attempts: {a: b}\n",
         ":4: trace.topics.orders.failed_attempts: a list is"},
        {ORDERS "      failed: [declined]\n      failed_attempts: [DECLINED]\n",
         ":3: trace.topics.orders: DECLINED is under both failed_attempts and failed"},
        {ORDERS "      done: [ok]\n      failed_attempts: [ok]\n", "both failed_attempts and done"},
        {ORDERS "      format: xml\n", ":4: trace.topics.orders.format: \"xml\""},
        {ORDERS "      status:\n", ":4: trace.topics.orders.status: no value is given"},
        {ORDERS "      source: x\n", "orders.source: only a retry or dead letter topic has this"},
        {ORDERS "      format: avro\n", ":3: trace.topics.orders: format: avro needs order.regis"},
        {ORDERS "      format: bytes\n      id_path: a\n",
         "id_path needs format: json, avro or protobuf"},
        {ORDERS "  retry_topics:\n    orders:\n", ":5: trace.retry_topics: orders: given twice"},
        {ORDERS "  retry_topics:\n    r: {source: order}\n",
         ":5: trace.retry_topics.r: source: order: is not one of trace.topics (did you mean "
         "orders?)"},
        {ORDERS "  groups: {a: b}\n", ":4: trace.groups: a list is expected here"},
        {ORDERS "  groups:\n    - a\n    - [b]\n", ":6: trace.groups: a single value is expected"},
        {ORDERS "      id_path: a,,b\n", "trace.yaml:4: "},
        {ORDERS "      total_path: a, b..c\n", "is not a list of paths"},
        {ORDERS "      id_path: [a, b]\n", "id_path: write the elements on one line"},
        {ORDERS "      part_path: a,\n", "is not a list of paths"},
        {ORDERS "      id_path: a[*].id\n", "which only monitor.fields takes"},
        {ORDERS "order: {id_path: id}\n", "order.id_path (from trace.yaml:4): in a trace each"},
        {ORDERS "processor: {kind: watch}\n", "processor.kind (from trace.yaml:4): a trace only"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct config cfg;
        struct err e = {0};

        if (load(&cfg, cases[i][0], &e) == 0 || !strstr(e.text, cases[i][1]))
            fail_msg("%s\ngave: %s", cases[i][0], e.text);
        assert_int_equal(e.kind, ERR_USAGE);
        config_release(&cfg);
    }
}

TEST(pasted_blanks_in_lists_do_not_count_unless_they_are_in_quotes)
{
    struct config cfg;
    struct err e = {0};

    assert_int_equal(load(&cfg,
                          "kafka:\n  broker: a:9092,\u00a0b:9092\u200b\n" ORDERS
                          "  ignore_groups: [a,\u00a0b\u200b, '\u00a0c']\n"
                          "  groups: d,\u202fe\n",
                          &e),
                     0);
    assert_string_equal(cfg.kafka.broker, "a:9092,b:9092");
    assert_string_equal(cfg.trace.ignore_groups.items[1], "b");
    assert_string_equal(cfg.trace.ignore_groups.items[2], "\u00a0c");
    assert_string_equal(cfg.trace.groups.items[1], "e");
    config_release(&cfg);
    assert_int_equal(load(&cfg, ORDERS "  ignore_groups: [a,\u00a0'b*']\n", &e), -1);
    assert_non_null(strstr(e.text, "before its quote"));
    config_release(&cfg);
}

TEST(final_statuses_that_the_monitor_would_cut_still_load)
{
    for (int len = 1999; len <= 2000; len++) {
        LOCAL_STRBUF text = {0};
        struct config cfg;
        struct err e = {0};

        strbuf_addf(&text, ORDERS "      final: [%01000d, %0*d]\n", 1, len - 1002, 2);
        assert_int_equal(load(&cfg, text.data, &e), 0);
        assert_int_equal(trace_section_cuts_final(&cfg.trace.topics[0]), len == 2000);
        config_release(&cfg);
    }
}
