
#include <string.h>

#include "monitor/report/openmetrics.h"
#include "monitor/report/report.h"
#include "support/feed_log.h"
#include "support/test.h"
#include "support/traced_shop.h"

EACH_TEST(shop_begin, shop_end)

static void order(int32_t partition)
{
    static int number;

    RECORD("orders", format_text("%d", ++number).text, "created", .partition = partition);
}

/* How a service behaves. */
struct habit {
    int commit_every_s;
    int order_every_s;
    int members;
    int one_less; /* 1: it commits the offset of the last record that it has handled */
};

/* Lets orders come for some minutes, and returns the worst verdict. */
static enum level run(struct habit h, int minutes)
{
    const struct shop_topic *t = shop_topic("orders");
    enum level worst = LEVEL_OK;

    for (int second = 1; second <= 60 * minutes; second++) {
        shop.now_ms += SECONDS(1);
        if (second % h.order_every_s == 0)
            order(0);
        if (shop_take()->services && shop.figures.health.level > worst)
            worst = shop.figures.health.level;
        if (second % h.commit_every_s == 0 && t->end[0] > 0)
            GROUP("sink", h.members, "orders", t->end[0] - h.one_less, NOWHERE, NOWHERE);
    }
    return worst;
}

/* Lets orders come until the verdict is CRIT, and returns how many seconds that takes. */
static int seconds_until_crit(void)
{
    int seconds = 0;

    while (shop_take()->health.level != LEVEL_CRIT && seconds < 3600) {
        shop.now_ms += SECONDS(1);
        order(0);
        seconds++;
    }
    return seconds;
}

/* ---- no false alarms ---- */

TEST(a_service_is_never_stuck_by_its_habits_but_within_three_intervals_after_it_hangs)
{
    static const struct habit habits[] = {
        {30, 1, 1, 0},  {60, 1, 1, 0},  {60, 47, 1, 0},
        {60, 1, -1, 0}, {120, 7, 0, 0}, {30, 13, 1, 1},
    };

    for (size_t i = 0; i < sizeof(habits) / sizeof(*habits); i++) {
        shop_end(state);
        shop_begin(state);
        assert_int_equal(run(habits[i], 20), LEVEL_OK);
        assert_in_range(seconds_until_crit(), habits[i].commit_every_s,
                        3 * habits[i].commit_every_s);
    }
}

TEST(a_service_whose_members_leave_is_stuck_sooner)
{
    run((struct habit){60, 1, 1, 0}, 10);
    GROUP("sink", 0, "orders", AT_END, NOWHERE, NOWHERE);
    assert_in_range(seconds_until_crit(), 60, 80);
    assert_has(shop_check(), "CRIT services The service sink has been stuck since 10:10, ");
    assert_has(shop_check(), " orders wait for it: it has no members");
}

TEST(a_service_that_once_had_members_may_commit_without_them)
{
    run((struct habit){20, 1, 1, 0}, 5);
    assert_int_equal(run((struct habit){20, 1, 0, 0}, 10), LEVEL_OK);
    assert_has(shop_services(false), "commits without members");
    assert_has(shop_services(false),
               "\nThe number refused is unknown if the trace knows no dead letter");
}

TEST(a_service_that_commits_one_less_is_not_stuck_when_it_is_quiet)
{
    run((struct habit){5, 3, 1, 1}, 2);
    shop.now_ms += HOURS(5);
    assert_has(shop_check(), "OK ");
    assert_int_equal(shop_service("sink")->oldest_waiting_ms, 0);
    order(0);
    assert_has(shop_check(), "OK ");
}

TEST(one_waiting_record_is_excused_at_first_sight_unless_another_partition_shows_exact_commits)
{
    order(0);
    order(0);
    GROUP("sink", 1, "orders", 1);
    shop.now_ms += HOURS(5);
    assert_has(shop_check(), "OK ");
    order(1);
    GROUP("sink", 1, "orders", 1, AT_END);
    assert_has(shop_check(), "it does not get past orders/0 @1");
}

TEST(a_partition_without_records_or_with_old_ones_and_no_commit_raises_no_alarm)
{
    RECORD("orders", "old", .partition = 1, .ago_ms = HOURS(100));
    assert_int_equal(run((struct habit){5, 1, 1, 0}, 2), LEVEL_OK);
    shop.now_ms += HOURS(5);
    assert_has(shop_check(), "OK ");
}

/* Kafka Streams, for one, gives its output the time of its input. */
TEST(a_record_that_comes_with_an_old_time_neither_raises_an_alarm_nor_delays_later_ones)
{
    SHOP_TOPICS({.name = "orders"});
    run((struct habit){5, 1, 1, 0}, 2);
    for (int i = 0; i < 2; i++) {
        shop.now_ms += HOURS(1);
        RECORD("orders", "late", .ago_ms = MINUTES(20));
        shop.now_ms += SECONDS(4);
        assert_has(shop_check(), "OK ");
        GROUP("sink", 1, "orders", AT_END, NOWHERE, NOWHERE);
    }
    assert_in_range(seconds_until_crit(), 30, 35);
}

TEST(a_service_that_got_stuck_while_the_trace_did_not_run_is_stuck_at_once)
{
    run((struct habit){5, 1, 1, 0}, 2);
    shop.now_ms += HOURS(1);
    SHOP_TOPICS({.name = "orders"});
    RECORD("orders", "late", .ago_ms = MINUTES(20));
    assert_has(shop_check(), "CRIT services");
}

TEST(a_first_start_raises_no_alarm_about_last_week)
{
    struct shop_record r = RECORD("orders", "1", .ago_ms = HOURS(170));

    r.ago_ms = HOURS(169);
    DEAD_LETTER("dlt", r, .topic = NAMED, .group = "slow", .error = "no postcode");
    RECORD("orders", "2", .ago_ms = HOURS(160));
    RECORD("orders", "3", .ago_ms = HOURS(150));
    GROUP("slow", 1, "orders", 1);
    assert_has(shop_check(), "OK ");
    assert_has(shop_check(), "Note: 1 refusal is open");
}

TEST(a_trace_that_has_ended_or_does_not_see_the_groups_blames_no_service)
{
    run((struct habit){5, 1, 1, 0}, 2);
    order(0);
    shop.now_ms += MINUTES(5);
    feed_log(shop.flow, shop.now_ms, "INFO", log_events[EVENT_TRACKER_METRICS].message,
             "{\"lag\":0,\"groups_age_ms\":299000}");
    assert_has(shop_check(),
               "WARN progress Kafka has not reported the groups' offsets since 10:02");
    assert_int_equal(shop_service("sink")->state, GROUP_KEEPS_UP);
    shop.now_ms += MINUTES(5);
    feed_log(shop.flow, shop.now_ms, "INFO", log_events[EVENT_TRACKER_STARTED].message, "{}");
    assert_has(shop_check(), "OK ");
}

TEST(after_an_orderly_end_the_services_are_as_they_were_then)
{
    run((struct habit){5, 1, 1, 0}, 2);
    order(0);
    feed_log(shop.flow, shop.now_ms, "INFO", log_events[EVENT_TRACKER_STOPPED].message,
             "{\"lag\":0}");
    shop.flow->events_reader.writer = WRITER_UNKNOWN;
    shop.now_ms += HOURS(5);
    assert_has(shop_check(), "CRIT freshness The tracker was stopped");
    assert_int_equal(shop_service("sink")->state, GROUP_KEEPS_UP);
}

/* ---- true alarms ---- */

TEST(a_service_that_was_dead_before_the_trace_began_is_stuck_at_once)
{
    for (int i = 0; i < 2000; i++)
        RECORD("orders", format_text("%d", i / 2).text, .ago_ms = MINUTES(25));
    GROUP("mail", 0, "orders", 0);
    assert_has(shop_check(), "CRIT services The service mail has been stuck since 09:35, 1 000 "
                             "orders wait for it: it has no members");
    assert_has(shop_check(), " lag=0;;;0 waiting=2000;;;0 ");
    assert_string_equal(
        shop_headline("5"),
        "Stuck at mail, where it has waited for 25 min: the service has no members");
}

TEST(a_service_with_members_that_was_never_seen_to_commit_is_a_warning_first)
{
    order(0);
    order(0);
    GROUP("sink", 1, "orders", 0);
    shop.now_ms += MINUTES(4);
    assert_has(shop_check(), "WARN services The service sink seems to have been stuck since 10:00");
    shop.now_ms += MINUTES(12);
    assert_has(shop_check(), "CRIT services");
}

TEST(a_commit_beyond_the_end_is_an_alarm_and_takes_nothing_even_when_the_partition_has_grown)
{
    RECORD("orders", "a");
    GROUP("mail", 1, "orders", 1);
    shop.now_ms += MINUTES(1);
    GROUP("mail", 1, "orders", 3);
    assert_has(shop_check(), "CRIT services The commit of mail has been beyond the end of orders/0 "
                             "since 10:01");
    for (int i = 0; i < 5; i++)
        RECORD("orders", i ? "c" : "b");
    shop.now_ms += MINUTES(1);
    GROUP("mail", 1, "orders", 3);
    assert_string_equal(shop_states("a"), "mail taken");
    assert_string_equal(shop_states("b"), "mail waiting");
    assert_has(shop_headline("b"), "its commit is beyond the end");
    shop.now_ms += MINUTES(1);
    GROUP("mail", 1, "orders", AT_END);
    assert_has(shop_check(), "OK ");
}

TEST(records_that_kafka_deletes_before_a_service_has_them_are_a_warning)
{
    order(0);
    order(0);
    GROUP("mail", 1, "orders", 0);
    shop.now_ms += SECONDS(10);
    shop_topic("orders")->first[0] = 2;
    GROUP("mail", 1, "orders", 0);
    assert_has(shop_check(), "WARN services Kafka has deleted records that mail had not committed");
    shop.now_ms += MINUTES(20);
    assert_has(shop_check(), "OK ");
}

TEST(a_dead_letter_after_the_commit_is_a_warning_that_names_the_total_and_the_largest_cause)
{
    static const char *const values[] = {"a", "b", "c", "d", "e"};

    for (int i = 0; i < 5; i++) {
        struct shop_record r = RECORD("orders", "SO-17", .value = values[i]);

        GROUP("shipping", 1, "orders", AT_END);
        shop.now_ms += MINUTES(1);
        DEAD_LETTER("dlt", r, .topic = NAMED,
                    .error = i < 3 ? "no postcode" : "SO-17 is too heavy");
        shop.now_ms += MINUTES(1);
    }
    assert_has(shop_check(), "WARN dlq 1 order (5 events) refused since 10:01: "
                             "no postcode (at shipping, +1 cause); ");
    assert_has(shop_services(false), "no postcode (3)");
    shop.now_ms += MINUTES(11); /* the larger cause is old now */
    assert_has(shop_check(), "2 records have been refused by shipping since 10:07: SO-17 is too "
                             "heavy; 3 more refusals are open with other causes");
}

TEST(one_more_refusal_of_an_old_heap_does_not_hide_the_present_cause)
{
    for (int i = 0; i < 7; i++) {
        struct shop_record r = RECORD("orders", format_text("%d", i).text);

        GROUP("shipping", 1, "orders", AT_END);
        DEAD_LETTER("dlt", r, .topic = NAMED, .error = i < 5 ? "no postcode" : "too heavy");
        shop.now_ms += MINUTES(i == 3 ? 20 : 2);
    }
    assert_has(shop_check(), ": too heavy (at shipping, +1 cause)");
}

TEST(a_service_that_refuses_most_of_its_records_is_critical)
{
    shop.now_ms += SECONDS(1);
    for (int i = 0; i < 10; i++)
        DEAD_LETTER("dlt", RECORD("orders", format_text("%d", i).text), .topic = NAMED);
    GROUP("shipping", 1, "orders", AT_END);
    shop.now_ms += SECONDS(2);
    assert_has(shop_check(), "CRIT dlq 10 records have been refused by shipping");
}

/* ---- no more is claimed than is known ---- */

TEST(nothing_says_that_a_taken_order_has_succeeded)
{
    const char *words[] = {"succe", "processed", "failed:", "outcome=", "handler"};
    LOCAL_STRBUF all = {0};

    run((struct habit){5, 1, 1, 0}, 1);
    RECORD("orders", "x", "delivered");
    GROUP("sink", 1, "orders", AT_END);
    strbuf_adds(&all, shop_check());
    strbuf_adds(&all, shop_story("x", false));
    strbuf_adds(&all, shop_story("x", true));
    report_text(shop_take(), 0, &all);
    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
        assert_lacks(all.data, words[i]);
    strbuf_reset(&all);
    openmetrics_write(shop_take(), METRICS_CLASSIC, &all);
    report_json(shop_take(), &all);
    assert_lacks(all.data, "outcome=");
    assert_lacks(all.data, "rule=\"success\"");
    assert_lacks(all.data, "service_refused_records{");
    assert_has(all.data, "order_tracker_service_waiting_records{service=\"sink\"} 0\n");
    assert_has(all.data, "\"ok_total\":null,\"failed_total\":null");
    assert_has(all.data, "\"success_60s\":null,\"success_total\":null");
}

TEST(refusals_are_unknown_without_a_dead_letter_topic_that_can_only_be_the_services_own)
{
    SHOP_TOPICS({.name = "orders"});
    GROUP("mail", 1, "orders", 0);
    assert_has(shop_check(), "not judged: dlq (the trace reads no dead letter topic)");
    assert_has(shop_check(), "Note: Refusals by mail are unknown");
    assert_has(shop_services(false), " unknown\n");
    shop.now_ms++;
    SHOP_TOPICS({.name = "orders"}, {.name = "dlt", TOPIC_DEAD_LETTER, "orders"});
    assert_true(shop_service("mail")->knows_refusals);
    assert_lacks(shop_check(), "Note");
    GROUP("billing", 1, "orders", 0);
    assert_false(shop_service("mail")->knows_refusals);
}

TEST(a_dead_letter_topic_that_cannot_be_read_is_a_doubt_that_changes_no_level)
{
    SHOP_TOPICS({.name = "orders"},
                {.name = "dlt", TOPIC_DEAD_LETTER, "orders", .problem = "a transaction is open"});
    GROUP("mail", 1, "orders", 0);
    assert_has(shop_check(), "OK ");
    assert_has(shop_check(), "Note: The trace cannot read the topic dlt: a transaction is open");
    assert_false(shop_service("mail")->knows_refusals);
}

TEST(a_trace_that_can_read_no_topic_with_orders_is_not_well)
{
    order(0);
    GROUP("mail", 1, "orders", AT_END);
    SHOP_TOPICS({.name = "orders", .problem = "no permission"}, {.name = "payments"});
    assert_has(shop_check(), "OK ");
    SHOP_TOPICS({.name = "orders", .problem = "no permission"}, {.name = "dlt", TOPIC_DEAD_LETTER});
    assert_has(shop_check(), "WARN progress The trace has been unable to read any topic with");
    assert_has(shop_check(), "no permission");
}

TEST(a_service_whose_commits_are_hidden_is_unknown_and_not_stuck)
{
    order(0);
    GROUP("mail", 1, "orders", 1);
    GROUP("mail", DENIED, "orders", 1);
    RECORD("orders", "later");
    shop.now_ms += HOURS(1);
    order(0);
    assert_has(shop_check(), "OK ");
    assert_has(shop_check(), "Note: The trace cannot tell whether orders wait for mail");
    assert_has(shop_services(true), "\"state\":\"unknown\"");
    assert_string_equal(shop_states("later"), "mail unknown");
    GROUP("mail", 1, "orders", AT_END);
    assert_lacks(shop_check(), "cannot tell");
    assert_string_equal(shop_states("later"), "mail taken");
}

TEST(a_topic_with_a_wrong_path_is_a_doubt_until_a_record_can_be_read)
{
    RECORD("orders", NULL, .error = "/idd: missing");
    assert_has(shop_check(), "no order in the newest records of the topic orders: /idd: missing");
    order(0);
    assert_lacks(shop_check(), "finds no order");
}

TEST(a_topic_whose_records_change_is_a_doubt_after_ten_of_them)
{
    for (int i = 0; i < 100; i++)
        order(0);
    for (int i = 0; i < 10; i++) {
        assert_lacks(shop_check(), "finds no order");
        RECORD("orders", NULL, .error = "/id: missing");
    }
    assert_has(shop_check(), "finds no order");
}

TEST(a_share_group_is_named_and_its_dead_letters_count)
{
    DEAD_LETTER("dlt", RECORD("orders", "1"), .topic = NAMED, .group = "workers");
    shop.now_ms += HOURS(1);
    assert_has(shop_check(),
               "Note: The commits of workers cannot be read, as is usual for a share group");
    assert_int_equal(shop_service("workers")->refused, 1);
}

TEST(a_trace_without_services_says_so)
{
    order(0);
    assert_has(shop_check(), "Note: The trace has seen no consumer group");
}

TEST(a_service_that_commits_but_does_not_catch_up_is_behind_and_raises_no_alarm)
{
    for (int minute = 1; minute <= 40; minute++) {
        shop.now_ms += MINUTES(1);
        order(0);
        order(0);
        GROUP("sink", 1, "orders", minute, NOWHERE, NOWHERE);
        if (minute == 25)
            assert_lacks(shop_services(false), "behind");
    }
    assert_has(shop_services(false), "behind");
    assert_has(shop_check(), "OK ");
    GROUP("sink", 1, "orders", AT_END, NOWHERE, NOWHERE);
    assert_has(shop_services(true), "\"is_behind\":false");
}

TEST(a_job_that_takes_everything_once_an_hour_is_never_behind)
{
    for (int minute = 1; minute <= 300; minute++) {
        shop.now_ms += MINUTES(1);
        order(0);
        if (minute % 60 == 0)
            GROUP("job", 0, "orders", AT_END, NOWHERE, NOWHERE);
        assert_lacks(shop_services(false), "behind");
    }
}

TEST(an_order_that_is_finished_in_the_millisecond_of_its_previous_step_does_not_stay_open)
{
    RECORD("left", "1", "paid");
    RECORD("right", "1", "delivered");
    RECORD("right", "2", "paid");
    RECORD("left", "2", "delivered");
    assert_int_equal(shop_take()->order_summary->open, 0);
}
