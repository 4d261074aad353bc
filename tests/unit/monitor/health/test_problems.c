#include "monitor/health/problems.h"

#include <string.h>

#include "monitor/health/concerns.h"
#include "monitor/health/alarm.h"
#include "support/feed_log.h"
#include "support/test.h"
#include "support/traced_shop.h"
#include "history/summary/similar_causes.h"

static struct problems list;

static int tear_down(void **state)
{
    problems_release(&list);
    return shop_end(state);
}

EACH_TEST(shop_begin, tear_down)

/* Returns a line for each present problem: its level, key, count and address. */
static const char *take(void)
{
    problems_take(&list, shop_take());
    ARRAY_EACH (p, &list.all)
        strbuf_addf(&shop.answer, "%s %s %d %s\n", level_names[p->problem.level], p->key,
                    (int)p->problem.count, p->list ? p->list : "-");
    return strbuf_text(&shop.answer);
}

static bool is_over(int source, const char *key)
{
    take();
    return !problems_find(&list, key) &&
           !problems_may_hide(&list, &(struct alarm){.source = source, .key = key});
}

static void refuse(const char *service, const char *error)
{
    static int number;

    DEAD_LETTER("dlt", RECORD("orders", format_text("%d", ++number).text), .topic = NAMED,
                .group = service, .error = error);
    GROUP(service, 1, "orders", AT_END);
}

/* Words with digits would all be one cause. */
static struct text_buffer word(int number)
{
    return format_text("%c%c", 'a' + number / 26, 'a' + number % 26);
}

TEST(a_healthy_shop_has_no_problem)
{
    RECORD("orders", "1");
    GROUP("mail", 1, "orders", AT_END);
    assert_string_equal(take(), "");
}

TEST(the_page_leads_with_the_only_cause_or_with_the_sum_of_all)
{
    static const char *const causes[] = {"no stock", "no stock left", "no postcode", "no stock"};
    struct concerns all = {0};

    for (size_t i = 0; i < sizeof(causes) / sizeof(*causes); i++) {
        const struct figures *f;

        refuse("shipping", causes[i]);
        shop.now_ms += SECONDS(5);
        f = shop_take();
        problems_take(&list, f);
        concerns_take(&all, f, &list);
        assert_int_equal(all.count, list.all.count + (i > 0));
        assert_string_equal(all.items[0].key, i > 0 ? "dlq" : "dlq/shipping/no stock");
        assert_string_equal(all.items[0].list, i > 0 ? LIST_OF_REFUSED "&open" : LIST_OF_REFUSED);
        assert_has(f->health.alarms[HEALTH_DLQ].screen_text, all.items[0].what);
    }
    concerns_release(&all);
}

TEST(the_banner_has_the_list_of_a_cause_instead_of_its_command)
{
    struct concerns all = {0};
    const struct figures *f;

    refuse("shipping", "no stock");
    f = shop_take();
    problems_take(&list, f);
    concerns_take(&all, f, &list);
    assert_has(f->health.alarms[HEALTH_DLQ].remedy, "monitor refused lists them");
    assert_string_equal(all.items[0].remedy, "");
    assert_string_equal(all.items[0].list, LIST_OF_REFUSED);
    concerns_release(&all);
}

TEST(the_banner_points_to_the_log_for_a_command_of_a_log_line)
{
    struct alarm found = {.cause = "offsets were skipped; to read them, run tracker --read-again"};

    alarm_drop_commands(&found);
    assert_string_equal(found.cause, "offsets were skipped");
    assert_string_equal(found.remedy, "the tracker's log has the remedy");
}

TEST(the_page_leads_with_the_key_and_the_list_of_the_service_that_the_verdict_names)
{
    struct concerns all = {0};
    const struct figures *f;

    GROUP("mail", 1, "orders", AT_END);
    GROUP("pay", 1, "orders", AT_END);
    RECORD("orders", "1");
    GROUP("mail", 1, "orders", AT_END);
    GROUP("pay", 1, "orders", AT_END);
    RECORD("orders", "2");
    GROUP("mail", 1, "orders", AT_END);
    RECORD("orders", "3");
    shop.now_ms += HOURS(1);
    f = shop_take();
    problems_take(&list, f);
    concerns_take(&all, f, &list);
    assert_has(all.items[0].text, "also in trouble: mail");
    assert_string_equal(all.items[0].key, "services/pay");
    assert_string_equal(all.items[0].list, "?orders&waits_for=pay");
    assert_string_equal(all.items[1].key, "services/mail");
    concerns_release(&all);
}

TEST(each_stuck_service_is_a_problem_and_ends_by_itself)
{
    RECORD("orders", "1");
    GROUP("mail", 1, "orders", AT_END);
    GROUP("pay & go", 1, "orders", AT_END);
    RECORD("orders", "2");
    RECORD("orders", "3");
    shop.now_ms += HOURS(1);
    assert_string_equal(take(), "CRIT services/mail 2 ?orders&waits_for=mail\n"
                                "CRIT services/pay & go 2 ?orders&waits_for=pay%20%26%20go\n");
    assert_lacks(list.all.items[0].text, "also in trouble");
    GROUP("mail", 1, "orders", AT_END);
    assert_true(is_over(HEALTH_SERVICES, "services/mail"));
    assert_false(is_over(HEALTH_SERVICES, "services/pay & go"));
}

TEST(each_cause_is_a_problem_whichever_is_the_newest)
{
    refuse("mail", "no postcode in order 17");
    refuse("mail", "no postcode in order 18");
    shop.now_ms += MINUTES(10);
    refuse("mail", "too heavy");
    assert_string_equal(take(),
                        "WARN dlq/mail/no postcode in order # 2 "
                        "?refused&open&cause=no%20postcode%20in%20order%20%23&service=mail\n"
                        "WARN dlq/mail/too heavy 1 ?refused&open&cause=too%20heavy&service=mail\n");
    assert_lacks(list.all.items[0].text, "another cause");
    shop.now_ms += MINUTES(6);
    assert_true(is_over(HEALTH_DLQ, "dlq/mail/no postcode in order #"));
    assert_false(is_over(HEALTH_DLQ, "dlq/mail/too heavy"));
}

TEST(a_flood_is_critical_only_for_its_own_cause)
{
    refuse("mail", "too heavy");
    shop.now_ms += MINUTES(2);
    for (int i = 0; i < 10; i++)
        refuse("mail", "offline");
    shop.now_ms += SECONDS(2);
    assert_has(take(), "CRIT dlq/mail/offline 10");
    assert_has(take(), "WARN dlq/mail/too heavy 1");
}

TEST(similar_causes_become_one_problem_and_none_of_them_is_over)
{
    for (int i = 0; i < 2 * SIMILAR_CAUSES_MIN; i++)
        refuse("mail", format_text("No zone for city '%s'", word(i).text).text);
    assert_has(take(), " dlq/mail/No zone for city '#' 10 ?refused&open&like=No%20zone");
    assert_int_equal(list.all.count, 1);
    assert_false(is_over(HEALTH_DLQ, "dlq/mail/No zone for city 'aa'"));
}

TEST(of_hundreds_of_causes_the_largest_are_listed_and_the_others_are_not_over)
{
    for (int i = 0; i < 300; i++)
        refuse("mail", format_text("fault %s", word(i).text).text);
    refuse("mail", "offline");
    refuse("mail", "offline");
    assert_has(take(), " dlq+ 281 ?refused\n");
    assert_int_equal(list.all.count, PROBLEMS_LISTED + 1);
    assert_string_equal(list.all.items[0].key, "dlq/mail/offline");
    assert_false(is_over(HEALTH_DLQ, "dlq/mail/fault ka"));
    assert_true(is_over(HEALTH_DLQ, "dlq/mail/another"));
}

TEST(each_overdue_status_is_a_problem_that_names_no_order)
{
    shop_read("", &(struct store_options){.waits.overdue_after = "1h"});
    RECORD("orders", "SO-1", "created");
    RECORD("orders", "SO-2", "PAYMENT_DUE");
    RECORD("orders", "SO-3", "PAYMENT_DUE");
    shop.now_ms += HOURS(2);
    assert_has(take(), "WARN overdue/orders/created 1 ?orders&overdue&status=created\n");
    assert_has(take(), "WARN overdue/orders/payment due 2 ?orders&overdue&status=PAYMENT_DUE\n");
    assert_lacks(list.all.items[0].text, "SO-");
}

TEST(nothing_is_over_while_the_trace_is_stopped)
{
    refuse("mail", "too heavy");
    feed_log(shop.flow, shop.now_ms, "INFO", log_events[EVENT_TRACKER_STOPPED].message, "{}");
    shop.now_ms += HOURS(1);
    assert_has(take(), "CRIT freshness ");
    assert_false(is_over(HEALTH_DLQ, "dlq/mail/too heavy"));
    assert_false(is_over(HEALTH_SERVICES, "services/mail"));
}

TEST(nothing_is_over_while_the_history_is_read_or_has_a_new_hole)
{
    const struct completeness lacking[] = {
        {.level = COMPLETENESS_READING},
        {.level = COMPLETENESS_HOLE, .has_hole = true, .hole_until_ms = SHOP_START_MS + HOURS(1)}};

    refuse("mail", "too heavy");
    shop.now_ms += HOURS(1);
    assert_true(is_over(HEALTH_DLQ, "dlq/mail/too heavy"));
    for (size_t i = 0; i < sizeof(lacking) / sizeof(*lacking); i++) {
        shop.figures.completeness = lacking[i];
        problems_take(&list, &shop.figures);
        assert_true(list.is_blind[HEALTH_DLQ] && list.is_blind[HEALTH_SERVICES] &&
                    list.is_blind[HEALTH_OVERDUE] && list.is_blind[PROBLEM_OF_NOTE]);
    }
}
