/* What verdict, notes and metrics of a trace say when one of its files is lost. */

#include <stdio.h>
#include <sys/param.h>
#include <unistd.h>
#include <utime.h>

#include "monitor/report/openmetrics.h"
#include "support/test.h"
#include "support/traced_shop.h"

#define FILES_MAX 3

static int rotations;

/* The first rotation makes file 1, which is the oldest. */
static struct text_buffer file(int number, const char *end)
{
    return format_text("%s-2026010%d%s", shop.stored.path, number, end);
}

static void begin_file(void)
{
    SHOP_TOPICS({.name = "orders"}, {.name = "dlt", TOPIC_DEAD_LETTER, "orders"});
}

static void rotate(int64_t after_ms)
{
    const time_t now = shop.now_ms / 1000;

    assert_int_equal(utime(shop.stored.path, &(struct utimbuf){now, now}), 0);
    assert_int_equal(rename(shop.stored.path, file(++rotations, "").text), 0);
    shop.now_ms += after_ms;
    begin_file();
}

static void make_unreadable(int number)
{
    assert_int_equal(rename(file(number, "").text, file(number, ".xz").text), 0);
}

static int set_up(void **state)
{
    shop_begin(state);
    rotations = 0;
    begin_file();
    RECORD("orders", "SO-1");
    GROUP("mail", 1, "orders", AT_END);
    return 0;
}

static int tear_down(void **state)
{
    for (int i = 1; i <= FILES_MAX; i++) {
        unlink(file(i, "").text);
        unlink(file(i, ".xz").text);
    }
    return shop_end(state);
}

EACH_TEST(set_up, tear_down)

static const char *metrics(void)
{
    openmetrics_write(shop_take(), METRICS_CLASSIC, &shop.answer);
    return shop.answer.data;
}

/* File 2 has a refusal, and the current file follows it after so long. */
static void refuse_in_second_file(int64_t ago_ms)
{
    rotate(MINUTES(1));
    DEAD_LETTER("dlt", RECORD("orders", "SO-2"), .topic = NAMED, .error = "no address");
    GROUP("mail", 1, "orders", AT_END);
    rotate(SECONDS(1));
    shop.now_ms += ago_ms;
    RECORD("orders", "SO-3");
    GROUP("mail", 1, "orders", AT_END);
}

TEST(an_alarm_whose_file_is_missing_in_the_middle_gives_way_to_unknown_and_not_to_ok)
{
    refuse_in_second_file(MINUTES(1));
    assert_has(shop_check(), "WARN dlq");
    unlink(file(2, "").text);
    assert_has(shop_check(), "UNKNOWN reader a part of the journal is missing");
    assert_has(shop_check(), "orders/0 @1 to @1 are missing");
    assert_has(shop_check(), "1 open refusal is no longer shown");
    assert_has(shop_check(), " waiting=U retrying=U refused=U");
    assert_false(shop_take()->inbox->is_complete);
    assert_lacks(metrics(), "\norder_tracker_open_refusals ");
    assert_lacks(metrics(), "\norder_tracker_trace_refused_records ");
    assert_has(metrics(), "health{rule=\"dlq\"} 3");
    assert_has(metrics(), "service_members{service=\"mail\"} 1");
}

TEST(an_alarm_whose_file_cannot_be_read_is_back_with_the_file_and_leaves_no_note)
{
    refuse_in_second_file(MINUTES(1));
    shop_take();
    make_unreadable(2);
    assert_has(shop_check(), "UNKNOWN reader");
    assert_int_equal(rename(file(2, ".xz").text, file(2, "").text), 0);
    assert_has(shop_check(), "WARN dlq");
    assert_lacks(shop_check(), "no longer shown");
    assert_true(completeness_is_whole(&shop_take()->completeness));
}

TEST(an_old_hole_that_no_rule_depends_on_leaves_the_verdict_and_the_known_counts)
{
    refuse_in_second_file(HOURS(2));
    make_unreadable(1);
    assert_has(shop_check(), "not judged: reader");
    assert_int_equal(shop_take()->health.level, LEVEL_OK);
    assert_has(metrics(), "\norder_tracker_open_refusals 1");
}

TEST(a_service_whose_waiting_records_lie_in_the_hole_has_not_recovered)
{
    rotate(MINUTES(1));
    RECORD("orders", "SO-2");
    RECORD("orders", "SO-3");
    GROUP("mail", 0, "orders", 1);
    rotate(MINUTES(1));
    shop.now_ms += HOURS(2);
    GROUP("mail", 0, "orders", 1);
    assert_has(shop_check(), "CRIT services");
    make_unreadable(2);
    assert_has(shop_check(), "UNKNOWN reader");
    assert_has(shop_check(), "2 waiting records are no longer shown");
    assert_lacks(metrics(), "service_stuck{");
    DEAD_LETTER("dlt", RECORD("orders", "SO-4"), .topic = NAMED, .error = "no address");
    assert_has(shop_check(), "WARN dlq");
}

TEST(the_oldest_file_makes_no_hole_and_no_loss_of_records_that_were_committed_meanwhile)
{
    RECORD("orders", "SO-2");
    assert_int_equal(shop_service("mail")->waiting, 1);
    rotate(MINUTES(1));
    RECORD("orders", "SO-3");
    GROUP("mail", 1, "orders", AT_END);
    unlink(file(1, "").text);
    assert_true(completeness_is_whole(&shop_take()->completeness));
    assert_lacks(shop_check(), "no longer shown");
}

/* Does what tracker --read-again does, after Kafka has deleted the first records of each topic. */
static void read_again(int deleted)
{
    struct shop_topic *orders = shop_topic("orders");

    assert_int_equal(truncate(shop.stored.path, 0), 0);
    orders->end[0] = orders->end[1] = shop_topic("dlt")->end[0] = deleted;
    /* Waiting records are counted only if the commits are recent by the clock of the store. */
    shop.now_ms = MAX(shop.now_ms, clock_wall_ms(clock_system())) + MINUTES(1);
    begin_file();
    for (int i = deleted; i < 4; i++) {
        DEAD_LETTER("dlt", RECORD("orders", format_text("refused-%d", i).text), .topic = NAMED,
                    .error = "no address");
        RECORD("orders", format_text("waiting-%d", i).text, .partition = 1);
    }
    GROUP("mail", 1, "orders", AT_END, deleted);
}

TEST(what_a_new_journal_has_read_again_is_not_lost)
{
    read_again(0);
    assert_int_equal(shop_service("mail")->waiting, 4);
    read_again(0);
    assert_has(shop_check(), " refused=4");
    assert_lacks(shop_check(), "no longer shown");
}

TEST(what_kafka_has_deleted_before_a_new_journal_could_read_it_again_is_lost)
{
    read_again(0);
    shop_take();
    read_again(3);
    assert_has(shop_check(), "3 open refusals and 3 waiting records are no longer shown");
}
