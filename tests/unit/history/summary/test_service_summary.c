#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/rng.h"
#include "support/test.h"
#include "support/traced_shop.h"
#include "text/format.h"

EACH_TEST(shop_begin, shop_end)

static struct shop_record order(const char *id)
{
    shop.now_ms += SECONDS(1);
    return RECORD("orders", id, "created", .key = id);
}

static void later(void)
{
    shop.now_ms += MINUTES(1);
}

/* ---- by the commits ---- */

TEST(a_record_is_taken_once_the_commit_is_beyond_it)
{
    order("1");
    order("2");
    GROUP("payment", 2, "orders", 2);
    GROUP("mail", 0, "orders", 1);
    assert_string_equal(shop_states("1"), "mail taken, payment taken");
    assert_string_equal(shop_states("2"), "mail waiting, payment taken");
    assert_int_equal(shop_service("mail")->waiting, 1);
    assert_int_equal(shop_service("payment")->waiting, 0);
}

TEST(what_waits_is_counted_in_lines_and_in_orders_and_not_in_offsets)
{
    for (int i = 0; i < 6; i++) {
        RECORD("orders", i % 2 ? "1" : "2", .partition = i % 3);
        shop_topic("orders")->end[i % 3] += 7; /* aborted records and markers */
    }
    GROUP("mail", 1, "orders", 0);
    assert_int_equal(shop_service("mail")->waiting, 6);
    assert_int_equal(shop_service("mail")->waiting_orders, 2);
}

TEST(without_a_commit_only_records_that_came_after_the_group_wait_for_it)
{
    order("1");
    later();
    GROUP("late", 1, "orders", NOWHERE, NOWHERE, NOWHERE);
    order("2");
    later();
    GROUP("late", 1, "orders", NOWHERE, NOWHERE, NOWHERE);
    assert_string_equal(shop_states("1"), "late unknown");
    assert_string_equal(shop_states("2"), "late waiting");
    assert_int_equal(shop_service("late")->waiting, 1);
}

TEST(a_group_that_has_never_committed_has_not_stopped_and_holds_up_no_finished_order)
{
    GROUP("dashboard", 1, "orders", NOWHERE, NOWHERE, NOWHERE);
    order("open");
    order("done");
    later();
    RECORD("orders", "done", "delivered");
    shop.now_ms += HOURS(1);
    GROUP("dashboard", 1, "orders", NOWHERE, NOWHERE, NOWHERE);
    assert_has(shop_check(), "CRIT services The service dashboard has been stuck");
    assert_has(shop_headline("open"), ": the trace has never seen the service commit");
    assert_string_equal(shop_headline("done"), "Done: delivered 1 h 0 min ago");
    assert_lacks(shop_story("done", false), "stopped");
    assert_lacks(shop_story("done", true), "\"is_stuck\":true");
    later();
    GROUP("dashboard", 0, "orders", NOWHERE, NOWHERE, NOWHERE);
    assert_lacks(shop_services(false), "stopped");
    GROUP("mail", 1, "orders", 0);
    assert_has(shop_headline("done"), "; waiting for mail");
    shop.now_ms += HOURS(1);
    assert_has(shop_headline("done"), "but stuck at mail");
    assert_has(shop_headline("done"), "has stopped committing");
}

#define SKIPPED "it may have been skipped"

static void commit_later(const char *group, int members, int64_t commit)
{
    later();
    GROUP(group, members, "orders", commit);
}

TEST(records_may_have_been_skipped_if_the_commit_jumps_after_the_members_have_left)
{
    for (int i = 0; i < 5; i++)
        order(format_text("%d", i).text);
    commit_later("mail", 1, 0);
    commit_later("mail", 0, 1); /* the last commit of a member that leaves */
    commit_later("mail", 0, 3);
    commit_later("mail", 0, 4);
    commit_later("mail", 1, 5);
    assert_lacks(shop_story("0", false), SKIPPED);
    assert_has(shop_story("1", false), SKIPPED);
    assert_has(shop_story("3", false), SKIPPED);
    assert_lacks(shop_story("4", false), SKIPPED);
    assert_string_equal(shop_states("1"), "mail taken");
    assert_lacks(shop_story("1", true), "skipped");
}

TEST(a_group_whose_members_cannot_be_counted_may_have_skipped_records_too)
{
    order("0");
    order("1");
    commit_later("mail", -1, 0);
    commit_later("mail", -1, 1);
    commit_later("mail", 0, 1);
    commit_later("mail", 0, 2);
    assert_has(shop_story("1", false), SKIPPED);
}

TEST(a_group_that_works_without_members_skips_nothing)
{
    for (int i = 0; i < 8; i++)
        order(format_text("%d", i).text);
    commit_later("flink", -1, 0);
    commit_later("flink", 0, 0);
    commit_later("flink", 0, 8);
    commit_later("rewritten", 1, 0);
    for (int commit = 0; commit <= 8; commit++)
        commit_later("rewritten", 0, commit);
    assert_lacks(shop_story("1", false), SKIPPED);
}

TEST(a_service_stays_when_kafka_expires_its_offsets)
{
    order("1");
    order("2");
    GROUP("mail", 0, "orders", 1);
    later();
    GROUP("mail", 0, "orders", NOWHERE, NOWHERE, NOWHERE);
    assert_string_equal(shop_states("1"), "mail taken");
    assert_string_equal(shop_states("2"), "mail waiting");
    shop.now_ms += HOURS(1);
    assert_has(shop_check(), "CRIT services The service mail has been stuck");
}

TEST(a_deleted_record_stays_missed_when_the_commit_has_jumped_over_it)
{
    order("1");
    order("2");
    order("3");
    shop_topic("orders")->first[0] = 2;
    GROUP("archive", 0, "orders", 1);
    assert_string_equal(shop_states("2"), "archive missed");
    assert_int_equal(shop_service("archive")->waiting, 1);
    later();
    GROUP("archive", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "archive taken");
    assert_string_equal(shop_states("2"), "archive missed");
    assert_string_equal(shop_states("3"), "archive taken");
    assert_int_equal(shop_service("archive")->missed, 1);
    assert_has(shop_headline("2"), "Missed by archive");
}

TEST(commits_and_dead_letters_of_a_recreated_topic_are_about_its_new_records)
{
    struct shop_record old = order("1");

    order("2");
    DEAD_LETTER("dlt", old, .topic = NAMED, .group = "mail");
    GROUP("mail", 1, "orders", 1);
    later();
    *shop_topic("orders") = (struct shop_topic){.name = "orders", .epoch = 1};
    order("3");
    order("4");
    GROUP("mail", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "mail refused");
    assert_string_equal(shop_states("2"), "mail missed");
    assert_string_equal(shop_states("3"), "mail taken");
    assert_int_equal(shop_service("mail")->waiting, 0);
}

TEST(a_dead_letter_of_a_former_topic_is_not_about_the_record_that_has_its_place_now)
{
    DEAD_LETTER("dlt", ((struct shop_record){.topic = "orders", "1", "created"}), .topic = NAMED,
                .group = "mail");
    later();
    order("3");
    GROUP("mail", 1, "orders", AT_END);
    assert_string_equal(shop_states("3"), "mail taken");
    assert_string_equal(shop_states("1"), "stray refused");
    assert_has(shop_story("1", false), "refused by mail; the original is in no journal");
}

TEST(a_group_that_reads_only_copies_or_is_ignored_or_reads_a_former_topic_is_no_service)
{
    SHOP_TOPICS({.name = "orders"}, {.name = "old"}, {.name = "dlt", TOPIC_DEAD_LETTER, "orders"});
    GROUP("mail", 1, "orders", 0);
    GROUP("mail-dlt", 1, "dlt", 0);
    GROUP("former", 1, "old", 0);
    later();
    SHOP_TOPICS({.name = "orders"}, {.name = "dlt", TOPIC_DEAD_LETTER, "orders"});
    assert_int_equal(shop_take()->services->all.count, 1);
}

TEST(the_lines_of_an_ignored_group_are_left_out)
{
    struct trace_settings settings = {0};

    trace_names_add(&settings.ignore_groups, "cons*", 5);
    shop_read("", &(struct store_options){.trace = &settings});
    DEAD_LETTER("dlt", order("1"), .topic = NAMED, .group = "console");
    GROUP("console", 0, "orders", 0);
    assert_int_equal(shop_take()->services->all.count, 0);
    assert_int_equal(shop_take()->services->refused, 0);
    trace_settings_release(&settings);
}

/* ---- the usual wait ---- */

static int64_t usual_wait_ms(const char *service)
{
    return group_pace_usual_ms(&shop_service(service)->group.pace);
}

/* The waits go down from 60 s to 21 s. Of the last 16, the second longest is 35 s. */
static void commit_ever_sooner(bool asks_each_time)
{
    GROUP("mail", 1, "orders", AT_END, AT_END);
    for (int wait_s = 60; wait_s > 20; wait_s--) {
        RECORD("orders", "1", .partition = wait_s % 2);
        shop.now_ms += SECONDS(wait_s - 5);
        RECORD("orders", "2", .partition = 1 - wait_s % 2);
        shop.now_ms += SECONDS(5);
        GROUP("mail", 1, "orders", AT_END, AT_END);
        later();
        shop_topic("orders")->end[0] += 2; /* a commit that takes no record says nothing */
        GROUP("mail", 1, "orders", AT_END, AT_END);
        if (asks_each_time)
            shop_take();
    }
}

TEST(the_usual_wait_comes_from_the_latest_commits)
{
    commit_ever_sooner(false);
    assert_int_equal(usual_wait_ms("mail"), SECONDS(35));
}

TEST(the_usual_wait_is_the_same_if_the_journal_is_read_in_steps)
{
    commit_ever_sooner(true);
    assert_int_equal(usual_wait_ms("mail"), SECONDS(35));
}

static void add_commit(struct groups *groups, struct topics *topics, int64_t at_ms, int64_t commit)
{
    const struct trace_position at = {.commit = commit, .end = 20};
    const struct trace_group_topic topic = {
        .name = "orders", .partitions = &at, .partition_count = 1};

    groups_add(groups, topics,
               &(struct trace_group){
                   .timestamp_ms = at_ms, .name = "mail", .topics = &topic, .topic_count = 1});
}

TEST(a_commit_in_the_millisecond_of_a_rotation_is_not_taken_for_the_one_before)
{
    struct groups all = {0}, of_file = {0};
    struct topics topics = {0};
    const struct group_move *moves;

    add_commit(&all, &topics, 100, 8);
    add_commit(&all, &topics, 200, 8); /* the heading of the next file */
    add_commit(&of_file, &topics, 200, 8);
    add_commit(&of_file, &topics, 200, 9);
    add_commit(&of_file, &topics, 300, 10);
    groups_join(&all, &topics, of_file.all.items[0]);
    moves = all.all.items[0]->moves.items;
    assert_int_equal(moves[0].since_ms, 100);
    assert_int_equal(moves[1].since_ms, 200);
    assert_int_equal(moves[1].from, 9);
    groups_release(&all);
    groups_release(&of_file);
    topics_release(&topics);
}

TEST(a_record_that_a_commit_does_not_reach_says_nothing_about_the_usual_wait)
{
    GROUP("mail", 1, "orders", 0);
    shop_topic("orders")->end[0] += 9;
    order("1");
    later();
    GROUP("mail", 1, "orders", 9);
    assert_int_equal(usual_wait_ms("mail"), -1);
}

/* ---- groups that are no services any more ---- */

TEST(nothing_waits_for_a_group_that_has_ended_but_a_dead_one_is_stuck)
{
    order("1");
    order("2");
    GROUP("back", 0, "orders", 1);
    GROUP("ignored", 0, "orders", 1);
    later();
    GROUP_WITH("back", 0, "orders", 1, .retired = trace_group_deleted);
    GROUP_WITH("ignored", -1, "orders", 1, .retired = trace_group_ignored);
    GROUP_WITH("old", 0, "orders", 0, .retired = trace_group_replaced, .replaced_by = "new");
    GROUP_LEFT("moved", 1, "orders", 0);
    GROUP("new", 1, "orders", AT_END);
    shop.now_ms += HOURS(1);
    assert_has(shop_check(), "OK ");
    assert_string_equal(shop_states("1"), "back taken, new taken");
    assert_string_equal(shop_states("2"), "new taken");
    assert_has(
        shop_services(false),
        "back no longer counts as a service: Kafka has deleted the group (1 unread)\n"
        "moved no longer counts as a service: it no longer reads a topic with orders (2 unread)\n"
        "old no longer counts as a service: replaced by new (2 unread)\n");
    assert_has(shop_check(), "Note: moved has stopped reading a topic (2 unread)");
    assert_lacks(shop_services(true), "ignored");
    GROUP("back", 0, "orders", 1);
    assert_has(shop_check(), "CRIT services The service back has been stuck");
}

TEST(a_service_that_has_left_one_topic_is_judged_by_the_other)
{
    order("1");
    RECORD("payments", "1");
    GROUP_LEFT("shipping", 1, "orders", 0);
    GROUP("shipping", 1, "payments", 0);
    assert_int_equal(shop_service("shipping")->waiting, 1);
    assert_has(shop_services(false), "no longer reads orders (1 unread)");
    assert_has(shop_services(true), "\"topics\":[\"payments\"],\"left_topics\":[\"orders\"]");
    later();
    GROUP("shipping", 0, "payments", 0);
    shop.now_ms += MINUTES(2);
    assert_has(shop_check(), "CRIT services The service shipping has been stuck");
}

TEST(a_note_doubts_a_topic_that_was_left_for_a_week_if_records_are_unread)
{
    order("1");
    RECORD("payments", "1");
    GROUP_LEFT("shipping", 1, "orders", 1);
    GROUP("shipping", 1, "payments", AT_END);
    assert_lacks(shop_check(), "has stopped reading");
    order("2");
    assert_has(shop_check(), "Note: shipping has stopped reading a topic (1 unread)");
    shop.now_ms += HOURS(7 * 24 + 1);
    assert_lacks(shop_check(), "has stopped reading");
}

TEST(the_successor_of_a_replaced_group_is_stuck_when_it_dies)
{
    GROUP_WITH("old", 0, "orders", 0, .retired = trace_group_replaced, .replaced_by = "new");
    GROUP("new", 1, "orders", 0);
    later();
    GROUP("new", 0, "orders", 0);
    order("1");
    shop.now_ms += MINUTES(2);
    assert_has(shop_check(), "CRIT services The service new has been stuck");
    assert_lacks(shop_check(), "also in trouble");
}

TEST(the_refusal_of_a_replaced_group_stays_open_until_its_successor_takes_the_record)
{
    DEAD_LETTER("dlt", order("1"), .topic = NAMED, .group = "old");
    GROUP_WITH("old", 0, "orders", 1, .retired = trace_group_replaced, .replaced_by = "new");
    GROUP("new", 1, "orders", 1);
    assert_int_equal(shop_service("old")->refused, 1);
    assert_has(shop_services(true), "\"remark\":\"replaced by new;");
    order("1");
    assert_int_equal(shop_take()->services->refused, 1);
    GROUP("new", 1, "orders", AT_END);
    assert_int_equal(shop_take()->services->refused, 0);
    assert_int_equal(shop_take()->services->all.count, 1);
}

TEST(a_group_that_had_ended_before_a_record_is_not_suspected_of_its_dead_letter)
{
    GROUP_WITH("gone", 0, "orders", 0, .retired = trace_group_deleted);
    GROUP("mail", 1, "orders", 0);
    DEAD_LETTER("dlt", order("1"), .topic = NAMED);
    assert_string_equal(shop_states("1"), "mail refused");
}

TEST(the_dead_letters_of_a_group_that_the_journal_calls_ignored_are_left_out)
{
    DEAD_LETTER("dlt", order("1"), .topic = NAMED, .group = "console");
    assert_int_equal(shop_take()->services->refused, 1);
    GROUP_WITH("console", -1, "orders", 0, .retired = trace_group_ignored);
    assert_int_equal(shop_take()->services->refused, 0);
    assert_int_equal(shop_take()->services->all.count, 0);
}

TEST(a_service_is_stuck_if_its_commit_on_an_internal_topic_does_not_move)
{
    order("1");
    GROUP_WITH("pricing", 1, "orders", AT_END, .internal_waiting = 16,
               .internal_oldest = {"pricing-a-repartition", 2, 4, shop.now_ms});
    assert_int_equal(shop_service("pricing")->waiting, 16);
    assert_has(shop_check(), "OK ");
    shop.now_ms += MINUTES(16);
    assert_has(shop_check(), "CRIT services The service pricing has been stuck since 10:00: 16 "
                             "records wait on its internal topics, and it does not get past "
                             "pricing-a-repartition/2 @4");
    GROUP("pricing", 1, "orders", AT_END);
    assert_has(shop_check(), "OK ");
}

/* ---- by the copies ---- */

TEST(a_dead_letter_with_an_old_timestamp_is_an_alarm_if_the_trace_saw_it_come)
{
    struct shop_record late = RECORD("orders", "1", .ago_ms = MINUTES(20));

    GROUP("sink", 1, "orders", AT_END);
    DEAD_LETTER("dlt", late, .topic = NAMED, .written_after_ms = shop.now_ms - 2000);
    assert_has(shop_check(), "WARN dlq");
}

TEST(a_record_is_retried_until_a_group_commits_the_copy_and_then_it_may_be_refused)
{
    struct shop_record r = order("1");

    GROUP("stock", 1, "orders", AT_END);
    RETRY("retry-0", r, .topic = NAMED, .group = "stock", .error = "timeout");
    GROUP("stock-retry-0", 1, "retry-0", 0);
    assert_string_equal(shop_states("1"), "stock retrying");
    assert_int_equal(shop_service("stock")->retrying, 1);
    later();
    assert_string_equal(shop_headline("1"),
                        "Being retried by stock, which failed 1 min ago: timeout");
    GROUP("stock-retry-0", 1, "retry-0", AT_END);
    assert_string_equal(shop_states("1"), "stock taken");
    DEAD_LETTER("dlt", r, .topic = NAMED, .group = "stock-retry-0",
                .error = "Listener failed; no postcode\n\tat shop.Stock");
    shop.now_ms += MINUTES(14);
    assert_string_equal(shop_headline("1"), "Refused by stock 14 min ago: no postcode");
    assert_has(shop_story("1", false), "refused after 1 retry");
    assert_int_equal(shop_take()->services->all.count, 1);
}

TEST(a_dead_letter_counts_before_the_commit_and_after_the_group_was_set_back)
{
    DEAD_LETTER("dlt", order("1"), .topic = NAMED);
    GROUP("mail", 1, "orders", 0);
    assert_string_equal(shop_states("1"), "mail refused");
    assert_int_equal(shop_service("mail")->waiting, 0);
}

TEST(what_one_service_refuses_is_not_ended_by_another_that_takes_it)
{
    DEAD_LETTER("dlt", order("1"), .topic = NAMED, .group = "connect-billing");
    GROUP("connect-billing", 1, "orders", AT_END);
    GROUP("connect-mail", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "connect-billing refused, connect-mail taken");
    assert_has(shop_refusals(false), "STILL REFUSED");
}

TEST(the_same_value_again_ends_a_refusal_once_the_service_has_taken_it)
{
    DEAD_LETTER("dlt", order("1"), .topic = NAMED, .group = "mail");
    later();
    RECORD("orders", "2", .value = "1 created", .key = "2"); /* the id is in the key */
    GROUP("mail", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "mail refused");
    order("1");
    assert_string_equal(shop_states("1"), "mail resent; mail waiting");
    assert_int_equal(shop_service("mail")->sent_again, 1);
    assert_has(shop_refusals(false), "1 refusal, 1 of them sent again");
    GROUP("mail", 1, "orders", AT_END);
    assert_int_equal(shop_service("mail")->refused, 0);
}

TEST(a_record_that_was_sent_again_with_its_old_origin_fails_as_itself)
{
    struct shop_record first = order("1");

    DEAD_LETTER("dlt", first, .topic = NAMED, .group = "stock");
    later();
    order("1");
    later();
    RETRY("retry", first, .topic = NAMED, .group = "stock");
    GROUP("stock", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "stock resent; stock retrying");
    later();
    DEAD_LETTER("dlt", first, .topic = NAMED, .group = "stock");
    assert_string_equal(shop_states("1"), "stock resent; stock refused");
    assert_int_equal(shop_service("stock")->refused, 1);
    assert_has(shop_refusals(false), "STILL REFUSED\n1 refusal, 1 of them sent again");
}

TEST(without_a_source_the_value_of_a_copy_counts_more_than_the_id_that_was_guessed)
{
    struct shop_record r = RECORD("orders", "1", "created", .value = "{}");

    later();
    r.id = "of the event";
    DEAD_LETTER("shared", r, .error = "no");
    GROUP("stock", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "stock refused");
}

TEST(a_duplicate_that_came_before_the_dead_letter_ends_no_refusal)
{
    struct shop_record r = order("1");

    order("1");
    later();
    DEAD_LETTER("dlt", r, .topic = NAMED, .group = "mail");
    GROUP("mail", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "mail refused; mail taken");
}

TEST(a_dead_letter_with_the_time_of_its_original_is_not_ended_by_that_original)
{
    struct shop_record r = order("1");

    later();
    r.ago_ms = MINUTES(1);
    RETRY("retry", r, .topic = NAMED);
    DEAD_LETTER("dlt", r, .topic = NAMED);
    GROUP("connect-sink", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "connect-sink refused");
}

TEST(a_copy_without_headers_is_about_the_latest_earlier_record_with_its_value_and_key)
{
    struct shop_record r = RECORD("orders", "1", .value = "same", .key = "1");

    later();
    RECORD("orders", "1", .value = "same", .key = "1");
    RECORD("orders", "2", .value = "same", .key = "2");
    RECORD("orders", "1", .value = "other", .key = "1");
    later();
    DEAD_LETTER("dlt", r, .source = "orders");
    GROUP("mail", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "mail taken; mail refused; mail taken");
    assert_string_equal(shop_states("2"), "mail taken");
}

TEST(a_copy_with_another_value_is_about_the_latest_earlier_record_of_its_order_on_its_source)
{
    struct shop_record r = order("1");

    later();
    RECORD("payments", "1");
    r.value = "a wrapper";
    DEAD_LETTER("dlt", r, .source = "orders");
    later();
    RECORD("orders", "1", "cancelled");
    GROUP("mail", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "mail refused; ; mail taken");
}

TEST(a_dead_letter_without_an_id_gets_that_of_its_original)
{
    struct shop_record r = order("1");

    r.id = r.key = NULL;
    DEAD_LETTER("dlt", r, .topic = NAMED, .group = "shared");
    assert_has(shop_refusals(true), "{\"id\":\"1\",\"record\":null,");
    assert_string_equal(shop_states("1"), "shared refused");
}

TEST(a_copy_that_fits_nothing_is_listed_and_one_about_another_topic_is_not)
{
    struct shop_record junk = {.topic = "orders", NULL, "", "upstream connect error"};

    order("1");
    DEAD_LETTER("dlt", junk, .error = "junk");
    DEAD_LETTER("dlt", junk, .topic = "logs", .is_foreign = true, .error = "foreign");
    assert_has(shop_refusals(true), "{\"id\":null,\"record\":\"dlt/0 @0\"");
    assert_lacks(shop_refusals(true), "foreign");
}

TEST(a_copy_without_a_group_is_of_the_only_service_beyond_the_record_or_of_nobody)
{
    DEAD_LETTER("dlt", order("1"), .source = "orders", .error = "no VAT rate");
    GROUP("billing", 1, "orders", AT_END);
    GROUP("mail", 1, "orders", 0);
    assert_string_equal(shop_states("1"), "billing refused, mail waiting");
    later();
    GROUP("mail", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "billing unknown, mail unknown");
    assert_string_equal(shop_headline("1"),
                        "Refused by one of billing, mail 1 min ago: no VAT rate");
    assert_has(shop_refusals(true), "\"service\":null,\"refused_by\":\"one of billing, mail\"");
    assert_int_equal(shop_service("billing")->refused, 0);
}

TEST(an_order_whose_dead_letter_no_service_has_committed_yet_is_shown_as_refused)
{
    DEAD_LETTER("dlt", order("1"), .source = "orders");
    GROUP("billing", 1, "orders", 0);
    GROUP("mail", 1, "orders", 0);
    assert_string_equal(shop_states("1"), "billing waiting, mail waiting");
    assert_has(shop_headline("1"), "Refused by one of billing, mail");
}

TEST(the_settings_name_the_service_unless_the_headers_do)
{
    DEAD_LETTER("dlt", order("1"), .topic = NAMED, .service = "mail");
    DEAD_LETTER("dlt", order("2"), .topic = NAMED, .service = "mail", .group = "billing");
    GROUP("billing", 1, "orders", AT_END);
    GROUP("mail", 1, "orders", AT_END);
    assert_string_equal(shop_states("1"), "billing taken, mail refused");
    assert_string_equal(shop_states("2"), "billing refused, mail taken");
}

TEST(the_group_of_a_retry_topic_stands_for_the_service_with_whose_name_it_begins)
{
    DEAD_LETTER("dlt", order("1"), .topic = NAMED, .group = "stock-eu.again");
    DEAD_LETTER("dlt", order("2"), .topic = NAMED,
                .group = "stock-retry-0"); /* has no commit yet */
    GROUP("stock", 1, "orders", AT_END);
    GROUP("stock-eu", 1, "orders", AT_END);
    GROUP("stock-eu.again", 1, "retry", AT_END);
    assert_string_equal(shop_states("1"), "stock taken, stock-eu refused");
    assert_string_equal(shop_states("2"), "stock refused, stock-eu taken");
}

TEST(an_order_that_is_done_says_so_before_what_is_wrong)
{
    DEAD_LETTER("dlt", order("1"), .topic = NAMED, .group = "mail");
    later();
    RECORD("shipments", "1", "delivered");
    assert_string_equal(shop_headline("1"),
                        "Done (delivered), but created was refused by mail 1 min ago");
}

TEST(an_order_that_does_not_go_on_has_no_culprit)
{
    GROUP("payment", 1, "orders", 0);
    GROUP("mail", 1, "orders", 0);
    for (int i = 0; i < 30; i++) {
        struct text_buffer id = format_text("%d", i);

        order(id.text);
        shop.now_ms += SECONDS(2);
        if (i != 7)
            RECORD("payments", id.text, "paid");
    }
    GROUP("payment", 1, "orders", AT_END);
    GROUP("mail", 1, "orders", AT_END);
    assert_has(shop_headline("7"), "Last seen: created 1 min ago"); /* a commit takes its time */
    shop.now_ms += MINUTES(30);
    assert_has(shop_headline("7"), "Overdue: created 31 min ago, taken by mail and payment; "
                                   "paid usually follows within ");
}

TEST(a_status_on_two_topics_is_two_steps_unless_it_is_final)
{
    const struct order_summary *all;
    LOCAL_STRBUF names = {0};

    order("1");
    later();
    RECORD("credit", "1", "ACCEPT");
    later();
    RECORD("stock", "1", "ACCEPT");
    RECORD("credit", "2", "cancelled");
    RECORD("stock", "3", "cancelled");
    all = shop_take()->order_summary;
    for (int i = 0; i < all->shown_count; i++)
        strbuf_addf(&names, "%s: %d, ", all->statuses[all->shown[i]].name,
                    (int)all->statuses[all->shown[i]].orders);
    assert_string_equal(names.data,
                        "created: 0, ACCEPT (credit): 0, ACCEPT (stock): 1, cancelled: 2, ");
}

static bool is_listed_as_refused(const char *id)
{
    const struct answers *a = shop_take()->flow->answers;
    struct order_list list;
    bool is_refused;

    a->list(a->self, LIST_OLDEST(1, LIST_WHERE(SELECT_ORDER, id)), &list);
    assert_int_equal(list.rows.count, 1);
    is_refused = list.rows.items->refusal != NULL;
    order_list_release(&list);
    return is_refused;
}

TEST(lists_mark_an_order_until_the_service_has_taken_it)
{
    DEAD_LETTER("dlt", order("1"), .topic = NAMED, .group = "mail");
    order("2");
    GROUP("mail", 1, "orders", AT_END);
    assert_true(is_listed_as_refused("1"));
    assert_false(is_listed_as_refused("2"));
    order("1");
    assert_true(is_listed_as_refused("1"));
    later();
    GROUP("mail", 1, "orders", AT_END);
    assert_false(is_listed_as_refused("1"));
}

/* ---- in any order, and in any amount ---- */

static void make_random_history(struct rng *rng)
{
    static const char *const groups[] = {"billing", "mail", NULL};
    int64_t commits[2][SHOP_PARTITIONS] = {{0}};
    struct shop_topic *topic = shop_topic("orders");

    SHOP_TOPICS({.name = "orders"}, {.name = "retry", TOPIC_RETRY, "orders"},
                {.name = "dlt", TOPIC_DEAD_LETTER, "orders"});
    for (int i = 0; i < 300; i++) {
        struct text_buffer id = format_text("%d", (int)(i < 40 ? i : rng_range(rng, 0, 39)));
        struct shop_record r = RECORD("orders", id.text, rng_range(rng, 0, 1) ? "new" : "paid",
                                      .partition = (int32_t)rng_range(rng, 0, 2));
        struct trace_copy says = {.role = rng_range(rng, 0, 1) ? TOPIC_RETRY : TOPIC_DEAD_LETTER,
                                  .source = "orders",
                                  .topic = rng_range(rng, 0, 1) ? NAMED : NULL,
                                  .group = groups[rng_range(rng, 0, 2)]};
        int64_t g = rng_range(rng, 0, 1);

        shop.now_ms += rng_range(rng, 1, 20000);
        if (rng_range(rng, 0, 3) == 0)
            shop_copy(says.role == TOPIC_RETRY ? "retry" : "dlt", r, says);
        if (rng_range(rng, 0, 40) == 0)
            topic->first[r.partition] = topic->end[r.partition];
        if (rng_range(rng, 0, 2) == 0)
            commits[g][r.partition] = rng_range(rng, 0, topic->end[r.partition]);
        shop_group(groups[g], 1, "orders", commits[g]);
        if (rng_range(rng, 0, 20) == 0)
            GROUP("mail-retry", 1, "retry", AT_END, 0, AT_END);
        if (i == 200) {
            *topic = (struct shop_topic){.name = "orders", .epoch = 1};
            memset(commits, 0, sizeof(commits));
        }
    }
}

static void add_all_states(struct strbuf *out)
{
    for (int i = 0; i < 40; i++)
        strbuf_addf(out, "%d: %s\n", i, shop_states(format_text("%d", i).text));
    strbuf_adds(out, shop_refusals(true));
    for (size_t i = 0; i < 2; i++) {
        const struct service *v = &shop_take()->services->all.items[i];

        strbuf_addf(out, "%s %d %d %d %d\n", v->name, (int)v->waiting, (int)v->retrying,
                    (int)v->refused, (int)v->missed);
    }
}

/* Some lines come twice. */
static void shuffle_lines(struct rng *rng, char *text, struct strbuf *out)
{
    char *lines[2000];
    int64_t count = 0;

    for (char *line; (line = strsep(&text, "\n")) && *line;)
        lines[count++] = line;
    while (count > 0) {
        int64_t at = rng_range(rng, 0, count - 1);

        strbuf_addf(out, "%s\n", lines[at]);
        if (rng_range(rng, 0, 9) > 0)
            lines[at] = lines[--count];
    }
}

static int count_of(const char *text, const char *part)
{
    int count = 0;

    for (; (text = strstr(text, part)); text++)
        count++;
    return count;
}

static int count_open_refusals(const char *service)
{
    const struct inbox *inbox = shop_take()->inbox;
    int count = 0;

    ARRAY_EACH (r, &inbox->refusals)
        count += refusal_is_open(*r) && (*r)->service && strcmp((*r)->service, service) == 0;
    return count;
}

TEST(lines_in_any_order_give_the_same_states_and_the_counts_agree_with_them)
{
    for (uint64_t seed = 1; seed <= 10; seed++) {
        LOCAL_STRBUF in_order = {0};
        LOCAL_STRBUF shuffled = {0};
        LOCAL_STRBUF lines = {0};
        struct rng rng;
        char *copy;
        int refused;

        rng_seed(&rng, seed);
        shop_end(state);
        shop_begin(state);
        make_random_history(&rng);
        add_all_states(&in_order);
        assert_int_equal(shop_service("mail")->waiting, count_of(in_order.data, "mail waiting"));
        assert_int_equal(shop_service("mail")->missed, count_of(in_order.data, "mail missed"));
        refused = count_open_refusals("mail");
        assert_int_equal(shop_service("mail")->refused, refused);
        assert_int_equal(shop_service("mail")->retrying, count_of(in_order.data, "mail retrying"));
        copy = mem_strdup(shop.journal.data);
        shuffle_lines(&rng, copy, &lines);
        free(copy);
        shop_read(lines.data, NULL);
        add_all_states(&shuffled);
        assert_string_equal(shuffled.data, in_order.data);
    }
}

TEST(no_record_and_no_refusal_is_forgotten)
{
    for (int i = 0; i < 11000; i++)
        DEAD_LETTER("dlt", order(format_text("%d", i).text), .topic = NAMED, .group = "billing");
    GROUP("mail", 1, "orders", 100);
    assert_int_equal(shop_service("mail")->waiting_orders, 10900);
    assert_int_equal(shop_service("billing")->refused, 11000);
    assert_string_equal(shop_states("0"), "billing refused, mail taken");
    assert_string_equal(shop_states("100"), "billing refused, mail waiting");
}
