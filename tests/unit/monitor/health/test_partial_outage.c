/* The figures while only some events fail. A real flow writes the journal and the log, and the
 * monitor's figures are compared with what the endpoint has done. */

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/json_doc.h"
#include "base/time_units.h"
#include "monitor/health/health.h"
#include "monitor/report/report.h"
#include "support/feed_log.h"
#include "support/flow_world.h"
#include "support/stored_journal.h"
#include "support/test.h"
#include "support/usual_settings.h"

#define PARTITIONS 3
#define TIMEOUT_MS 5000

/* What the endpoint does with the payments that it cannot book. HANG_LAST hits an order's last
 * event instead, and the last two hit all events. */
enum trouble { NONE, ERROR_500, HANG, HANG_LAST, ERROR_422, SLOW, ALL_500, UNREACHABLE };

struct shop {
    enum trouble trouble;
    int every;      /* of so many orders, one has that trouble */
    int per_second; /* events; each order has the three below */
    bool keeps_trying;
    size_t max_in_flight;
};

enum { PLACED, PAID, SHIPPED, STATUSES };

static struct shop shop;
static struct world *world;
static struct flow_summary *summary;
static struct stored_journal stored;
static struct figures figures;
static size_t followed;  /* batches of the journal */
static int errors_every; /* of so many orders, one fails in another way; 0: none */
static int sent;         /* events */

/* ---- the shop ---- */

static struct fake_answer decide(void *, const struct attempt *a)
{
    int number = (int)strtol(a->order->id, NULL, 10);
    int hit_status = shop.trouble == HANG_LAST ? SHIPPED : PAID;
    bool is_hit = strtol(a->order->status, NULL, 10) == hit_status && number % shop.every == 0;
    struct fake_answer answer = {.later = true, .after_ms = 2};

    if (errors_every > 0 && strtol(a->order->id, NULL, 10) % errors_every == 0)
        return (struct fake_answer){ATTEMPT_RETRY, .later = true, .after_ms = 2,
                                    .text = "no stock"};
    switch (is_hit || shop.trouble >= ALL_500 ? shop.trouble : NONE) {
    case NONE:
        break;
    case ERROR_500:
    case ALL_500:
        answer.kind = ATTEMPT_RETRY;
        answer.status = 500;
        break;
    case HANG:
    case HANG_LAST:
        answer.kind = ATTEMPT_RETRY;
        answer.reason = RECORD_TIMEOUT;
        answer.hint = HINT_NO_ANSWER;
        answer.text = "no answer";
        answer.after_ms = TIMEOUT_MS;
        break;
    case ERROR_422:
        answer.kind = ATTEMPT_REJECT;
        break;
    case UNREACHABLE:
        answer.kind = ATTEMPT_UNAVAILABLE;
        break;
    case SLOW:
        answer.after_ms = 3000;
        break;
    }
    answer.handler_ms = answer.after_ms;
    return answer;
}

static void follow_log(void *, const struct log_entry *entry)
{
    feed_log_entry(summary, world->clock.wall, entry);
}

static void follow_journal(void)
{
    for (size_t i = followed; i < world->journal.count; i++) {
        const struct fake_batch *b = &world->journal.batches[i];

        if (b->len > 0)
            stored_journal_add_line(&stored, b->lines, b->len - 1);
    }
    feed_journal(summary, &world->journal, &followed, world->clock.wall);
}

static void open_shop(struct shop s)
{
    static const char *const paths[ORDER_PATH_COUNT] = {
        [ORDER_PATH_ID] = "id", [ORDER_PATH_STATUS] = "status", [ORDER_PATH_TIME] = "at"};

    shop = s;
    followed = 0;
    sent = errors_every = 0;
    stored_journal_open(&stored, NULL);
    stored_journal_buffer(&stored);
    summary = flow_summary_new(10, 10);
    summary->late_ms = usual_settings.latency_warn_ms;
    summary->answers = store_answers(stored.store);
    world_set_up((void **)&world);
    world->policy.lane.format = order_format_make(ORDER_JSON, paths);
    world->policy.lane.ordering = LANE_ORDER_KEY;
    world->policy.lane.window = 256;
    world->policy.lane.max_in_flight = s.max_in_flight ? s.max_in_flight : 64;
    world->policy.lane.retry.initial_delay_ms = 100;
    world->policy.max_buffered_bytes = 64 << 20;
    world->policy.topic_partitions = PARTITIONS;
    if (s.keeps_trying)
        world_keep_trying(world, 6 * HOUR_MS);
    world->processor.decide = decide;
    world->log_port = (struct log){.write = follow_log};
    log_with(&world->log_port, EVENT_TRACKER_STARTED, NULL, LOG_TEXT("processor", "http"),
             LOG_JSON("reports_holds", "true"),
             LOG_TEXT_IF_ANY("keep_trying", s.keeps_trying ? "6h" : NULL));
    world_begin(world);
    fake_source_assign(&world->source, 0, PARTITIONS - 1);
    world_settle(world);
}

static int close_shop(void **)
{
    if (!world)
        return 0;
    figures_release(&figures);
    world_tear_down((void **)&world);
    world = NULL;
    flow_summary_free(summary);
    stored_journal_close(&stored);
    return 0;
}

EACH_TEST(NULL, close_shop)

static void send_event(void)
{
    int number = sent / STATUSES;
    struct fake_partition *p = &world->source.partitions[number % PARTITIONS];
    char key[20], value[100];

    p->age_ms = world->clock.wall - FAKE_SOURCE_TIME_MS - p->end; /* the record's time is now */
    snprintf(key, sizeof(key), "%d", number);
    snprintf(value, sizeof(value), "{\"id\":\"%d\",\"status\":\"%d\",\"at\":%lld}", number,
             sent++ % STATUSES, (long long)world->clock.wall);
    fake_source_add_bytes(&world->source, number % PARTITIONS, key, strlen(key), value,
                          strlen(value));
}

static void live(int seconds)
{
    int steps = MAX(shop.per_second, 1);

    for (int i = 0; i < seconds * steps; i++) {
        if (shop.per_second > 0)
            send_event();
        world_run_for(world, 1000 / steps);
        follow_journal();
    }
    stored_journal_take(&stored, world->clock.wall);
    figures_take(&figures, summary, &usual_settings, world->clock.wall);
    health_take(&figures);
}

/* Returns a number in an object of --json. */
static double reported(const char *object, const char *member)
{
    LOCAL_STRBUF text = {0};
    cJSON *json;
    double number;

    report_json(&figures, &text);
    json = cJSON_Parse(text.data);
    number = cJSON_GetNumberValue(json_doc_get(json_doc_get(json, object), member));
    cJSON_Delete(json);
    return number;
}

/* ---- the latency ---- */

static enum level worst_latency(int seconds)
{
    enum level worst = LEVEL_OK;

    for (int i = 0; i < seconds; i += 5) {
        live(5);
        worst = MAX(worst, figures.health.alarms[HEALTH_LATENCY].problem.level);
    }
    return worst;
}

TEST(orders_are_delayed_only_if_they_were_answered_late)
{
    static const struct {
        const char *name;
        struct shop shop;
        bool is_delayed;
    } cases[] = {
        {"a healthy day", {NONE, 1, 10, true, 0}, false},
        {"a few hang in a quiet shop", {HANG, 7, 1, true, 0}, false},
        {"a few hang in a busy shop", {HANG, 21, 10, true, 0}, false},
        {"a few hang, and become dead letters", {HANG_LAST, 7, 10, false, 0}, false},
        {"they do so in a quiet shop", {HANG_LAST, 3, 1, false, 0}, false},
        {"events wait for a hanging one of their order, and are retrying with it",
         {HANG, 7, 10, false, 0},
         false},
        {"orders wait for the only place", {HANG, 7, 2, true, 1}, true},
        {"events wait for a slow one of their order", {SLOW, 7, 10, true, 0}, true},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        open_shop(cases[i].shop);
        shop.trouble = NONE;
        live(65);
        shop.trouble = cases[i].shop.trouble;
        if ((worst_latency(90) >= LEVEL_WARN) != cases[i].is_delayed)
            fail_msg("%s: %s", cases[i].name, figures.health.alarms[HEALTH_LATENCY].text);
        close_shop(state);
    }
}

TEST(the_time_of_the_handler_leaves_out_the_attempts_without_an_answer)
{
    const char *cause = figures.health.alarms[HEALTH_LATENCY].cause;

    open_shop((struct shop){HANG, 7, 2, true, 1});
    live(95);
    if (!strstr(cause, ", the handler takes 2 ms, and 2 recent attempts got no answer"))
        fail_msg("%s", figures.health.alarms[HEALTH_LATENCY].text);
    assert_true(reported("processor", "handler_ms") > 100);
}

/* ---- the remedies ---- */

/* Only the policy of an endpoint has a timeout. */
static void open_shop_with_endpoint(struct shop s)
{
    open_shop(s);
    world->c.policy.lane.timeout_ms = TIMEOUT_MS;
    pace_init(&world->c.env.pace, world->policy.lane.max_in_flight, TIMEOUT_MS);
}

static const char *alarm_text(void)
{
    assert_true(figures.health.level >= LEVEL_WARN);
    return figures.health.alarms[figures.health.reason].text;
}

TEST(the_alarm_names_hanging_requests_only_if_they_take_the_places_of_other_orders)
{
    static const struct {
        struct shop shop;
        bool is_named;
    } cases[] = {
        {{HANG, 1, 10, true, 8}, true},       /* they need 17 places */
        {{HANG, 1, 30, true, 4}, true},       /* they time out together */
        {{HANG, 1, 10, true, 64}, false},     /* and have them */
        {{ERROR_500, 1, 10, true, 8}, false}, /* they take none */
        {{SLOW, 1, 10, true, 8}, false},      /* they take all, but get their responses */
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        open_shop_with_endpoint(cases[i].shop);
        live(90);
        for (int k = 0; k < 10; k++) {
            live(10);
            if (!strstr(alarm_text(), "hanging requests take") == cases[i].is_named)
                fail_msg("case %zu: %s", i, alarm_text());
        }
        close_shop(state);
    }
}

TEST(the_alarm_about_an_endpoint_says_where_to_look)
{
    static const struct {
        struct shop shop;
        int rule;
        enum lead lead;
    } cases[] = {
        {{HANG, 2, 2, true, 0}, HEALTH_PROCESSOR, LEAD_TIMEOUT},
        {{HANG, 20, 1, false, 0}, HEALTH_DLQ, LEAD_TIMEOUT},
        {{ERROR_500, 2, 2, true, 0}, HEALTH_PROCESSOR, LEAD_NO_REASON},
        {{ERROR_422, 20, 1, true, 0}, HEALTH_DLQ, LEAD_NONE},
    };

    for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(*cases); i++) {
        const char *text = figures.health.alarms[cases[i / 2].rule].text;
        bool is_command = i % 2;

        (is_command ? open_shop : open_shop_with_endpoint)(cases[i / 2].shop);
        if (is_command)
            strcpy(summary->log.kind, "command");
        live(100);
        assert_true(figures.health.alarms[cases[i / 2].rule].problem.level >= LEVEL_WARN);
        for (int lead = LEAD_NONE + 1; lead < LEADS; lead++) {
            bool is_expected = !is_command && lead == (int)cases[i / 2].lead;

            if (!strstr(text, lead_advice((enum lead)lead)) == is_expected)
                fail_msg("case %zu: %s", i, text);
        }
        close_shop(state);
    }
}

TEST(that_advice_stays_while_fewer_orders_fail_in_another_way)
{
    open_shop_with_endpoint((struct shop){HANG, 1, 3, true, 0});
    errors_every = 3;
    live(75);
    for (int i = 0; i < 20; i++) {
        live(10);
        if (!strstr(alarm_text(), lead_advice(LEAD_TIMEOUT)))
            fail_msg("%s", alarm_text());
    }
}

TEST(no_rule_says_that_the_journal_is_silent_while_other_orders_go_on)
{
    open_shop((struct shop){HANG, 2, 3, true, 0});
    live(100);
    assert_true(figures.liveness.is_wait_explained);
    assert_null(strstr(figures.health.alarms[HEALTH_FRESHNESS].text, "no new journal line"));
}

/* ---- the success rate ---- */

#define NO_RATE (-1)

/* Each order has three events. If its payment keeps failing, the last one only waits, and so one of
 * two events succeeds. If the payment is refused, two of three do. */
TEST(the_success_rate_is_that_of_the_endpoint)
{
    static const struct {
        const char *name;
        bool keeps_trying;
        int every;
        struct {
            enum trouble trouble;
            int seconds;
        } steps[2];
        double min, max; /* percent */
    } cases[] = {
        {"a healthy day", true, 1, {{NONE, 70}}, 100, 100},
        {"slow answers are no failures", true, 1, {{SLOW, 70}}, 100, 100},
        {"500 for each payment", true, 1, {{ERROR_500, 45}}, 47, 53},
        {"500 for every fourth", true, 4, {{ERROR_500, 45}}, 88, 93},
        {"each payment hangs", true, 1, {{HANG, 50}}, 45, 58},
        {"422 for each payment", true, 1, {{ERROR_422, 45}}, 64, 69},
        {"after a healthy time", true, 1, {{NONE, 200}, {ERROR_500, 70}}, 47, 53},
        {"for five minutes", true, 1, {{ERROR_500, 300}}, 49, 51},
        {"for longer than the longest period", true, 1, {{ERROR_500, 1200}}, 41, 45},
        {"the retries succeed", true, 1, {{ERROR_500, 20}, {NONE, 40}}, 100, 100},
        {"the retries are refused", true, 1, {{ERROR_500, 20}, {ERROR_422, 39}}, 64, 69},
        {"a minute after the last refusal", true, 1, {{ERROR_422, 20}, {NONE, 62}}, 100, 100},
        {"500 for all", true, 1, {{NONE, 70}, {ALL_500, 70}}, 0, 2},
        {"no connection", true, 1, {{NONE, 70}, {UNREACHABLE, 15}}, NO_RATE, NO_RATE},
        {"500 makes dead letters", false, 4, {{ERROR_500, 55}}, 89, 94},
        {"hanging payments hold up the journal", false, 4, {{HANG, 21}}, 85, 95},
        {"they become dead letters", false, 4, {{HANG, 95}}, 88, 94},
        {"all are parked", false, 1, {{NONE, 70}, {ALL_500, 130}}, 0, 0},
        {"the parked ones succeed", false, 1, {{ALL_500, 70}, {NONE, 100}}, 100, 100},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        double percent;

        open_shop((struct shop){NONE, cases[i].every, 2, cases[i].keeps_trying, 0});
        for (int k = 0; k < 2; k++) {
            shop.trouble = cases[i].steps[k].trouble;
            live(cases[i].steps[k].seconds);
        }
        percent = reported("success_rate", "percent");
        percent = isnan(percent) ? NO_RATE : percent;
        if (percent < cases[i].min || percent > cases[i].max)
            fail_msg("%s: %.2f %%", cases[i].name, percent);
        close_shop(state);
    }
}

/* Sends 15 orders at once, and then nothing. */
static void send_burst(enum trouble trouble, bool keeps_trying)
{
    open_shop((struct shop){trouble, 1, 0, keeps_trying, 0});
    while (sent < 15 * STATUSES)
        send_event();
}

static void expect_counts(int processed, int refused, int failing)
{
    assert_int_equal(figures.success_rate.processed, processed);
    assert_int_equal(figures.success_rate.refused, refused);
    assert_int_equal(figures.success_rate.failing, failing);
}

TEST(each_event_counts_once_while_it_fails_and_when_it_has_ended)
{
    send_burst(ERROR_500, true);
    live(10);
    expect_counts(15, 0, 15);
    live(120);
    expect_counts(15, 0, 15);
    assert_int_equal(figures.success_rate.seconds, 130);
    shop.trouble = ERROR_422;
    world_retry_now(world, 0, -1);
    live(10);
    expect_counts(15, 15, 0); /* the first 15 are older than a minute */
    assert_int_equal(figures.success_rate.seconds, 60);
}

TEST(hanging_events_count_as_failing_until_they_have_an_outcome)
{
    send_burst(HANG, false);
    shop.every = 5;
    live(11);
    expect_counts(39, 0, 3);
    shop.trouble = NONE;
    live(8); /* the next metrics are not written yet */
    assert_int_equal(figures.success_rate.failing, 0);
    assert_int_equal(figures.success_rate.processed + figures.success_rate.refused, 45);
}

TEST(a_tracker_whose_orders_only_a_watcher_lists_counts_them_by_its_metrics)
{
    send_burst(ERROR_500, true);
    live(11);
    store_answers(stored.store)->inbox.is_at_watcher = true;
    store_answers(stored.store)->failing.count = 99;
    figures_take(&figures, summary, &usual_settings, world->clock.wall);
    expect_counts(15, 0, 15);
    assert_false(figures.success_rate.is_minimum);

    feed_log(summary, world->clock.wall, "INFO", "periodic metrics",
             "{\"deferred\":{\"orders\":15,\"records\":30}}"); /* as 0.16.0 writes it */
    figures_take(&figures, summary, &usual_settings, world->clock.wall);
    expect_counts(15, 0, 15);
    assert_true(figures.success_rate.is_minimum);
}

TEST(metrics_that_count_retries_but_list_none_add_no_failing_event)
{
    send_burst(NONE, false);
    live(2);
    feed_log(summary, world->clock.wall, "INFO", "periodic metrics",
             "{\"last_success\":null,\"retrying\":{\"count\":3,\"finished\":0,\"orders\":[]}}");
    figures_take(&figures, summary, &usual_settings, world->clock.wall);
    expect_counts(45, 0, 0);
}

static void add_deferred(const char *id, int offset, const char *watched_group)
{
    LOCAL_STRBUF text = {0};
    const struct record_line r = {.timestamp_ms = world->clock.wall,
                                  .message = {.topic = "other", .offset = offset},
                                  .order = &(struct order_facts){.is_decoded = true, .id = id},
                                  .watched_group = watched_group};

    journal_line_write_deferred(&r, world->clock.wall, -1, &text);
    stored_journal_add(&stored, text.data);
    live(1);
}

TEST(a_deferred_event_without_an_error_has_not_failed_but_a_watcher_cannot_know_that)
{
    send_burst(NONE, true);
    add_deferred("slow", 0, NULL);
    live(1);
    expect_counts(45, 0, 0);
    add_deferred("watched", 1, "billing");
    add_deferred("watched", 2, "billing");
    expect_counts(45, 0, 1);
    assert_true(figures.success_rate.is_minimum);
}

TEST(an_event_whose_retries_should_have_ended_may_have_succeeded_at_another_tracker)
{
    LOCAL_STRBUF text = {0};
    struct record_line r = {.message.topic = "other",
                            .order = &(struct order_facts){.is_decoded = true, .id = "moved"},
                            .error = "answered 500"};

    send_burst(NONE, true);
    r.timestamp_ms = world->clock.wall;
    journal_line_write_deferred(&r, r.timestamp_ms, r.timestamp_ms + 10000, &text);
    stored_journal_add(&stored, text.data);
    live(2);
    expect_counts(45, 0, 1);
    assert_false(figures.success_rate.is_minimum);
    live(20);
    expect_counts(45, 0, 1);
    assert_true(figures.success_rate.is_minimum);
}

TEST(the_alarm_and_the_released_shares_count_only_refusals)
{
    const struct alarm *found = &figures.health.alarms[HEALTH_SUCCESS];

    open_shop((struct shop){ERROR_500, 1, 2, true, 0});
    live(45);
    assert_true(figures.minute.success == 1);
    assert_int_equal(found->problem.level, LEVEL_OK);
    assert_null(strstr(found->text, "100"));
}
