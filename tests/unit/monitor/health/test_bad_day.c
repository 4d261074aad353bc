#include <math.h>
#include <stdio.h>
#include <string.h>

#include "actions/command.h"
#include "base/json_doc.h"
#include "monitor/health/deferred_orders.h"
#include "monitor/health/health.h"
#include "monitor/notify/chat_message.h"
#include "monitor/report/openmetrics.h"
#include "monitor/report/report.h"
#include "support/feed_log.h"
#include "support/flow_world.h"
#include "support/test.h"
#include "support/traced_shop.h"
#include "support/usual_settings.h"
#include "text/format.h"
#include "monitor/health/retried.h"

/* The troubles of a bad day, with and without retry.keep_trying, and with one and two trackers.
 * Real flows write the journals and the logs, and the rules judge them each second. */

#define PER_SECOND 4 /* orders of the shop */

/* How the endpoint behaves. */
enum trouble {
    NONE,
    PROVIDER_DOWN, /* every second order gets 500 */
    POISON,        /* one order gets 500 */
    DATABASE_DOWN, /* all get 500 */
    DEPLOYMENT,    /* all get 502 */
    BAD_RELEASE,   /* all get 400 */
    QUOTA,         /* all get 429 */
    LONG_QUOTA,    /* likewise, and each answer asks for a wait of a minute */
    SMALL_QUOTA,   /* 20 requests pass in each minute, and the others wait for the next */
    QUOTA_503,     /* likewise, with 503 */
    ASKS_TO_WAIT,  /* all get 503, with a wait of a minute */
    MAINTENANCE,   /* a person has paused the trackers */
    TWO_TROUBLES,  /* the provider is down for the first tracker, and the second one's is slow */
    SLOW,          /* each takes two seconds, two at a time */
};

struct tracker {
    struct world *world;
    struct flow_summary *summary;
    size_t followed; /* batches of the journal */
    int64_t retried_ms;
    bool is_killed;
};

static struct tracker trackers[2];
static int tracker_count;
static struct flow_summary *all; /* of two trackers; otherwise that of the one */
static struct figures figures;
static struct problems problems;
static struct announcer announcer;
static struct strbuf chat;        /* all messages, a line each */
static const struct inbox *inbox; /* for the chat; NULL: an empty one */
static enum trouble trouble;
static int placed, poison;
static int64_t now_ms;
static bool is_old; /* the logs are like those of 0.11.0, which report no hold */

/* ---- the shop ---- */

static struct fake_answer over_quota(int64_t wait_ms)
{
    return (struct fake_answer){.later = true,
                                .after_ms = 1,
                                .kind = ATTEMPT_RETRY,
                                .hint = HINT_BUSY,
                                .is_over_quota = true,
                                .retry_after_ms = wait_ms,
                                .text = "answered 429: Too Many Requests"};
}

/* Each tracker has its own, since the first of two would otherwise get all. */
static bool is_over_small_quota(int tracker)
{
    static int64_t minutes[2];
    static int requests[2];

    if (minutes[tracker] != now_ms / MINUTE_MS)
        requests[tracker] = 0;
    minutes[tracker] = now_ms / MINUTE_MS;
    return ++requests[tracker] > 20;
}

static struct fake_answer decide(void *, const struct attempt *a)
{
    int number = (int)strtol(a->order->id + strlen("A-"), NULL, 10);
    bool is_slow = trouble == SLOW || (trouble == TWO_TROUBLES && number % 2 == 1);
    bool is_of_provider = (trouble == PROVIDER_DOWN && number % 4 < 2) ||
                          (trouble == TWO_TROUBLES && number % 4 == 0);
    struct fake_answer answer = {.later = true, .after_ms = is_slow ? 2000 : 1};

    if (is_of_provider || (trouble == POISON && number == poison) || trouble == DATABASE_DOWN) {
        answer.kind = ATTEMPT_RETRY;
        answer.text = "answered 500: no connection";
    } else if (trouble == DEPLOYMENT) {
        answer.kind = ATTEMPT_RETRY;
        answer.hint = HINT_NO_SERVICE;
        answer.text = "answered 502: Bad Gateway";
    } else if (trouble == QUOTA || trouble == LONG_QUOTA) {
        answer = over_quota(trouble == LONG_QUOTA ? MINUTE_MS : 0);
    } else if (trouble == SMALL_QUOTA && is_over_small_quota(tracker_count > 1 ? number % 2 : 0)) {
        answer = over_quota(MINUTE_MS - now_ms % MINUTE_MS);
    } else if (trouble == QUOTA_503 && is_over_small_quota(tracker_count > 1 ? number % 2 : 0)) {
        answer = over_quota(MINUTE_MS - now_ms % MINUTE_MS);
        answer.is_over_quota = false;
        answer.status = 503;
        answer.text = "answered 503";
    } else if (trouble == ASKS_TO_WAIT) {
        answer = over_quota(MINUTE_MS);
        answer.is_over_quota = false;
        answer.text = "answered 503";
    } else if (trouble == BAD_RELEASE) {
        answer.kind = ATTEMPT_REJECT;
        answer.text = "answered 400: vat_id is required";
    }
    return answer;
}

static void feed_old_metrics(const struct tracker *t, const char *metadata)
{
    cJSON *json = cJSON_Parse(metadata);
    char *text;

    cJSON_DeleteItemFromObject(json, "hold");
    cJSON_DeleteItemFromObject(json, "last_hold");
    text = cJSON_PrintUnformatted(json);
    feed_log(t->summary, t->world->clock.wall, "INFO", "periodic metrics", text);
    cJSON_free(text);
    cJSON_Delete(json);
}

/* As in a flood or in an old log, only the first of a run of retries has a line with its error. */
static void follow_log(void *self, const struct log_entry *entry)
{
    struct tracker *t = self;

    if (entry->event == &log_events[EVENT_RECORD_RETRIED] &&
        !t->world->policy.lane.patience.counts_attempts) {
        bool is_repeat = t->world->clock.wall - t->retried_ms < MINUTE_MS;

        t->retried_ms = t->world->clock.wall;
        if (is_repeat)
            return;
    }
    if (is_old && entry->event == &log_events[EVENT_TRACKER_METRICS])
        feed_old_metrics(t, entry->fields[0].text);
    else if (!is_old || entry->event != &log_events[EVENT_TRACKER_HOLD])
        feed_log_entry(t->summary, t->world->clock.wall, entry);
}

static void begin_run(int number)
{
    struct world *w = trackers[number].world;
    const char *keep_trying = w->policy.lane.patience.counts_attempts ? "off" : "6h";

    log_with(&w->log_port, EVENT_TRACKER_STARTED, NULL, LOG_TEXT("processor", "http"),
             LOG_JSON("reports_holds", is_old ? "false" : "true"),
             LOG_TEXT_IF_ANY("keep_trying", keep_trying));
    world_begin(w);
    fake_source_assign(&w->source, number, tracker_count == 1 ? 1 : number);
    world_settle(w);
}

static void start_tracker(int number, bool keeps_trying)
{
    static const char *const paths[ORDER_PATH_COUNT] = {[ORDER_PATH_ID] = "id",
                                                        [ORDER_PATH_TIME] = "at"};
    struct tracker *t = &trackers[number];
    struct world *w;

    *t = (struct tracker){.summary = flow_summary_new(10, 10)};
    t->summary->late_ms = usual_settings.latency_warn_ms;
    t->summary->name = number == 0 ? "a" : "b";
    if (all)
        flow_summary_join(all, t->summary);
    world_set_up((void **)&t->world);
    w = t->world;
    w->policy.lane.format = order_format_make(ORDER_JSON, paths);
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 256;
    w->policy.lane.max_in_flight = (size_t)(2 / tracker_count);
    w->policy.lane.retry.initial_delay_ms = 100;
    if (keeps_trying)
        world_keep_trying(w, 6 * HOUR_MS);
    w->policy.topic_partitions = 2;
    w->policy.max_buffered_bytes = 64 << 20;
    w->processor.decide = decide;
    w->log_port = (struct log){.write = follow_log, .self = t};
    now_ms = w->clock.wall;
    begin_run(number);
}

static void restart(int number)
{
    struct world *w = trackers[number].world;

    consume_stop(&w->c);
    world_run_to_end(w, MINUTE_MS);
    world_end(w);
    fake_source_leave(&w->source);
    log_with(&w->log_port, EVENT_TRACKER_STOPPED, NULL, LOG_INT("uptime_seconds", 1));
    now_ms = w->clock.wall;
    begin_run(number);
}

static void place(void)
{
    int partition = placed % 2;
    char value[80];

    snprintf(value, sizeof(value), "{\"id\":\"A-%d\",\"at\":%lld}", placed++, (long long)now_ms);
    fake_source_add(&trackers[partition % tracker_count].world->source, partition, value);
}

static void tell_chat(void)
{
    struct chat_message message = {0};

    if (inbox)
        figures.inbox = inbox;
    problems_take(&problems, &figures);
    announcer_observe(&announcer, &problems, &figures, now_ms);
    if (!announcer_announce(&announcer))
        return;
    chat_message_of_news(&message, &announcer, &figures, (struct chat_sender){"shop-1", ""});
    strbuf_adds(&chat, message.title);
    ARRAY_EACH (line, &message.lines)
        strbuf_addf(&chat, " / %s", line->text);
    strbuf_addc(&chat, '\n');
    announcer_delivered(&announcer);
    chat_message_release(&message);
}

/* Returns the worst verdict of that time. */
static enum level live(enum trouble now, int seconds)
{
    enum level worst = LEVEL_OK;

    for (int i = 0; i < tracker_count && (now == MAINTENANCE) != (trouble == MAINTENANCE); i++)
        world_pause(trackers[i].world, now == MAINTENANCE ? HOUR_MS : 0);
    trouble = now;
    for (int i = 0; i < seconds; i++) {
        for (int k = 0; k < PER_SECOND; k++)
            place();
        now_ms += 1000;
        for (struct tracker *t = trackers; t < trackers + tracker_count; t++) {
            if (!t->is_killed)
                world_run_for(t->world, 1000);
            feed_journal(t->summary, &t->world->journal, &t->followed, now_ms);
        }
        figures_take(&figures, all, &usual_settings, now_ms);
        health_take(&figures);
        tell_chat();
        worst = figures.health.level > worst ? figures.health.level : worst;
    }
    return worst;
}

static void open_shop(int count, bool keeps_trying)
{
    tracker_count = count;
    all = count > 1 ? flow_summary_new(10, 10) : NULL;
    if (all)
        all->late_ms = usual_settings.latency_warn_ms;
    for (int i = 0; i < count; i++)
        start_tracker(i, keeps_trying);
    all = all ? all : trackers[0].summary;
    announcer = (struct announcer){.hold_ms = 30000};
    placed = 0;
    trouble = NONE;
    assert_int_equal(live(NONE, 70), LEVEL_OK);
    poison = placed;
}

static int close_shop(void **)
{
    figures_release(&figures);
    problems_release(&problems);
    announcer_release(&announcer);
    strbuf_release(&chat);
    inbox = NULL;
    is_old = false;
    if (tracker_count > 1)
        flow_summary_free(all);
    for (; tracker_count > 0; tracker_count--) {
        world_tear_down((void **)&trackers[tracker_count - 1].world);
        flow_summary_free(trackers[tracker_count - 1].summary);
    }
    return 0;
}

EACH_TEST(NULL, close_shop)

static const char *leading_text(void)
{
    const struct alarm *note = notes_find(&figures.health.notes, NOTE_RETRYING);

    if (figures.health.level == LEVEL_OK)
        return note ? note->text : "";
    return figures.health.alarms[figures.health.reason].text;
}

/* ---- the table ---- */

/* retry.keep_trying */
enum setting { OFF = 1, USUAL = 2, BOTH = OFF | USUAL };

static const struct scene {
    const char *name;
    enum setting setting;
    struct {
        enum trouble trouble;
        int seconds;
    } steps[2];
    enum level worst, last; /* of the last step */
    int rule;               /* that leads in the end */
    const char *says;       /* that alarm, or else the note */
} scenes[] = {
    {"a deployment", USUAL, {{DEPLOYMENT, 25}}, LEVEL_WARN, LEVEL_WARN, HEALTH_PROCESSOR, "502"},
    {"a long one", USUAL, {{DEPLOYMENT, 50}}, LEVEL_CRIT, LEVEL_CRIT, HEALTH_PROCESSOR, "502"},
    {"one that is over", USUAL, {{DEPLOYMENT, 20}, {NONE, 15}}, LEVEL_OK, LEVEL_OK, 0, ""},
    {"one that refuses", OFF, {{DEPLOYMENT, 25}}, LEVEL_CRIT, LEVEL_CRIT, HEALTH_SUCCESS, "58."},
    {"a bad release",
     USUAL,
     {{DEPLOYMENT, 20}, {BAD_RELEASE, 15}},
     LEVEL_CRIT,
     LEVEL_CRIT,
     HEALTH_PROCESSOR,
     "vat_id is required; the handler rejects every order: roll its deployment back, or"},
    {"a bad release",
     OFF,
     {{DEPLOYMENT, 20}, {BAD_RELEASE, 15}},
     LEVEL_CRIT,
     LEVEL_CRIT,
     HEALTH_SUCCESS,
     "have succeeded"},
    {"a new cause",
     USUAL,
     {{DEPLOYMENT, 20}, {DATABASE_DOWN, 45}},
     LEVEL_CRIT,
     LEVEL_CRIT,
     HEALTH_PROCESSOR,
     "500"},
    {"the database", USUAL, {{DATABASE_DOWN, 30}}, LEVEL_CRIT, LEVEL_CRIT, HEALTH_PROCESSOR, "500"},
    {"it is back", USUAL, {{DATABASE_DOWN, 30}, {NONE, 15}}, LEVEL_OK, LEVEL_OK, 0, ""},
    {"a provider",
     USUAL,
     {{PROVIDER_DOWN, 80}},
     LEVEL_WARN,
     LEVEL_WARN,
     HEALTH_PROCESSOR,
     "160 orders are being retried"},
    {"a provider", OFF, {{PROVIDER_DOWN, 80}}, LEVEL_CRIT, LEVEL_CRIT, HEALTH_SUCCESS, "50."},
    {"a quota",
     USUAL,
     {{QUOTA, 200}},
     LEVEL_CRIT,
     LEVEL_CRIT,
     HEALTH_PROCESSOR,
     "Requests; wait until the endpoint's quota"},
    {"one with a long wait",
     USUAL,
     {{LONG_QUOTA, 110}},
     LEVEL_WARN,
     LEVEL_WARN,
     HEALTH_PROCESSOR,
     "429"},
    {"one that stays", USUAL, {{LONG_QUOTA, 140}}, LEVEL_CRIT, LEVEL_CRIT, HEALTH_PROCESSOR, "429"},
    {"a maintenance",
     BOTH,
     {{MAINTENANCE, 150}},
     LEVEL_WARN,
     LEVEL_WARN,
     HEALTH_PROCESSOR,
     "paused"},
    {"a poison order", USUAL, {{POISON, 80}}, LEVEL_OK, LEVEL_OK, 0, "1 order is being retried"},
    {"a poison order", OFF, {{POISON, 80}}, LEVEL_WARN, LEVEL_WARN, HEALTH_DLQ, "refused"},
};

static bool holds(const struct scene *s, enum level worst)
{
    const struct health *h = &figures.health;

    if (worst != s->worst || h->level != s->last || !strstr(leading_text(), s->says))
        return false;
    return h->level == LEVEL_OK || h->reason == s->rule;
}

static int play(const struct scene *s, int count, enum setting setting)
{
    enum level worst;
    bool is_right;

    open_shop(count, setting == USUAL);
    worst = live(s->steps[0].trouble, s->steps[0].seconds);
    if (s->steps[1].seconds)
        worst = live(s->steps[1].trouble, s->steps[1].seconds);
    is_right = holds(s, worst);
    if (!is_right)
        print_error("%s, %d trackers, keep_trying %s: at worst %s, and then %s %s: %s\n", s->name,
                    count, setting == USUAL ? "6h" : "off", level_names[worst],
                    level_names[figures.health.level], health_rules[figures.health.reason]->name,
                    leading_text());
    close_shop(NULL);
    return !is_right;
}

TEST(each_trouble_has_the_level_and_the_leading_alarm_that_a_person_needs)
{
    int wrong = 0;

    for (const struct scene *s = scenes; s < scenes + sizeof(scenes) / sizeof(*scenes); s++) {
        for (int count = 1; count <= 2; count++) {
            wrong += s->setting & USUAL ? play(s, count, USUAL) : 0;
            wrong += s->setting & OFF ? play(s, count, OFF) : 0;
        }
    }
    assert_int_equal(wrong, 0);
}

TEST(the_logs_of_an_older_tracker_get_the_same_levels)
{
    for (const struct scene *s = scenes; s < scenes + sizeof(scenes) / sizeof(*scenes); s++) {
        is_old = true;
        assert_false((s->setting & USUAL) && play(s, 1, USUAL));
    }
}

TEST(each_output_has_the_same_reason_and_a_guess_is_marked)
{
    for (int i = 0; i < 2; i++) {
        LOCAL_STRBUF out = {0};

        is_old = i;
        open_shop(1, true);
        live(LONG_QUOTA, 100);
        report_json(&figures, &out);
        openmetrics_write(&figures, METRICS_CLASSIC, &out);
        assert_has(out.data, is_old ? "\"reason\":\"quota\",\"is_guessed\":true"
                                    : "\"reason\":\"quota\",\"is_guessed\":false");
        assert_has(out.data, "order_tracker_hold{reason=\"quota\"} 1");
        assert_has(out.data, "order_tracker_hold{reason=\"failing\"} 0");
        assert_has(strbuf_text(&chat), "quota has held");
        close_shop(NULL);
    }
}

TEST(an_outage_counts_its_deferred_orders_and_claims_no_success)
{
    for (int i = 0; i < 4; i++) {
        is_old = i / 2;
        open_shop(1 + i % 2, true);
        live(DATABASE_DOWN, 70);
        assert_has(leading_text(), "280 records wait");
        assert_lacks(figures.health.alarms[HEALTH_SUCCESS].text, "100");
        close_shop(NULL);
    }
}

TEST(no_order_is_blamed_for_having_waited_through_a_pause_or_an_outage)
{
    for (int i = 0; i < 4; i++) {
        open_shop(1, i % 2);
        live(i / 2 ? MAINTENANCE : DEPLOYMENT, 93);
        for (int k = 0; k < 20; k++) {
            live(NONE, 1);
            assert_lacks(figures.health.alarms[HEALTH_PROCESSOR].text, "it is A-");
        }
        close_shop(NULL);
    }
}

TEST(an_outage_is_as_old_as_its_first_failure)
{
    static const enum trouble troubles[] = {QUOTA, LONG_QUOTA, DATABASE_DOWN};

    for (int i = 0; i < 6; i++) {
        int64_t began_ms;

        open_shop(1 + i % 2, true);
        began_ms = now_ms;
        live(troubles[i / 2], 150);
        assert_has(leading_text(), "Orders cannot be processed");
        assert_in_range(figures.health.alarms[HEALTH_PROCESSOR].problem.since_ms, began_ms - 1000,
                        began_ms + 1000);
        close_shop(NULL);
    }
}

/* The tracker's last line of metrics is some seconds older than the store. */
TEST(the_note_and_the_alarm_have_the_number_of_the_header)
{
    const struct inbox box = {.retrying.sum.orders = 777};

    for (int i = 0; i < 4; i++) {
        open_shop(1 + i % 2, true);
        live(i / 2 ? PROVIDER_DOWN : LONG_QUOTA, i / 2 ? 80 : 22);
        figures.inbox = &box;
        health_take(&figures);
        assert_true(retried_count(&figures) >= 777);
        assert_has(leading_text(),
                   format_text("%d orders are being retried", (int)retried_count(&figures)).text);
        close_shop(NULL);
    }
}

TEST(a_handler_with_a_backlog_is_not_called_silent)
{
    for (int i = 0; i < 4; i++) {
        open_shop(1 + i % 2, i / 2);
        live(SLOW, 120);
        assert_has(figures.health.alarms[HEALTH_PROCESSOR].text, "has had a backlog");
        close_shop(NULL);
    }
}

TEST(the_backlog_of_a_rate_is_a_warning_that_blames_no_order)
{
    static const int64_t gaps_ms[] = {1000, 2 * MINUTE_MS};

    for (int i = 0; i < 4; i++) {
        open_shop(1 + i % 2, true);
        for (int k = 0; k < tracker_count; k++)
            trackers[k].world->c.env.pace.rate.gap_us = 1000 * gaps_ms[i / 2];
        assert_int_equal(live(NONE, 150), LEVEL_WARN);
        assert_has(leading_text(), "The rate limit has held orders back");
        assert_lacks(leading_text(), "A-");
        figures.arriving = NAN; /* as just after a start */
        health_take(&figures);
        assert_lacks(leading_text(), "will be gone");
        close_shop(NULL);
    }
}

TEST(an_outage_behind_a_low_rate_is_critical_soon_and_stays_so)
{
    static const enum trouble troubles[] = {QUOTA, LONG_QUOTA, DATABASE_DOWN};

    for (int i = 0; i < 6; i++) {
        open_shop(1 + i % 2, true);
        for (int k = 0; k < tracker_count; k++)
            trackers[k].world->c.env.pace.rate.gap_us = 3750000;
        live(NONE, 40);
        live(troubles[i / 2], 130);
        for (int k = 0; k < 30; k++) {
            live(troubles[i / 2], 7);
            assert_int_equal(figures.health.alarms[HEALTH_PROCESSOR].problem.level, LEVEL_CRIT);
            assert_has(leading_text(), "answered ");
        }
        close_shop(NULL);
    }
}

TEST(a_poison_order_behind_a_low_rate_is_no_outage)
{
    open_shop(1, true);
    trackers[0].world->c.env.pace.rate.gap_us = 3750000;
    assert_int_equal(live(POISON, 300), LEVEL_WARN);
}

TEST(a_quota_that_lets_some_orders_pass_is_one_steady_warning_that_blames_no_order)
{
    for (int i = 0; i < 8; i++) {
        enum trouble quota = i / 4 ? QUOTA_503 : SMALL_QUOTA;

        open_shop(1 + i % 2, i / 2 % 2);
        live(quota, 60);
        for (int k = 0; k < 50; k++) {
            assert_int_equal(live(quota, 5), LEVEL_WARN);
            assert_has(leading_text(), i / 4 ? "The endpoint's quota or load has held orders back"
                                             : "The endpoint's quota has held orders back");
            assert_has(leading_text(), i / 4 ? "answered 503" : "answered 429");
        }
        live(NONE, 70);
        assert_int_equal(figures.health.alarms[HEALTH_PROCESSOR].problem.level, LEVEL_OK);
        close_shop(NULL);
    }
}

TEST(a_quota_gets_no_blame_for_the_backlog_of_a_slow_handler)
{
    open_shop(1, true);
    live(SLOW, 120);
    strcpy(all->log.deferred.error, "answered 429");
    figures_take(&figures, all, &usual_settings, now_ms);
    health_take(&figures);
    assert_has(figures.health.alarms[HEALTH_PROCESSOR].text, "has had a backlog");
}

TEST(a_quota_gets_no_blame_once_the_rate_is_below_it)
{
    open_shop(1, true);
    live(SMALL_QUOTA, 100);
    trackers[0].world->c.env.pace.rate.gap_us = 3750000;
    live(NONE, 70);
    assert_has(all->log.deferred.error, "answered 429");
    assert_lacks(leading_text(), "quota has held");
}

TEST(retrying_orders_do_not_hide_that_the_rate_holds_them_back)
{
    open_shop(1, true);
    live(PROVIDER_DOWN, 80);
    trackers[0].world->c.env.pace.rate.gap_us = 1000000;
    live(NONE, 40);
    assert_has(leading_text(), "they share processor.max_rate with a backlog");
}

TEST(the_errors_of_a_quota_never_lead)
{
    open_shop(1, true);
    for (int i = 0; i < 100; i++)
        place();
    for (int i = 0; i < 20; i++) {
        live(ASKS_TO_WAIT, 1);
        assert_lacks(leading_text(), "reports an error");
    }
}

TEST(no_alarm_about_waiting_orders_outlasts_them)
{
    static const enum trouble troubles[] = {SLOW, DEPLOYMENT, MAINTENANCE};

    for (int i = 0; i < 6; i++) {
        open_shop(1, i % 2);
        live(troubles[i / 2], 121);
        live(NONE, 6);
        assert_null(figures_holder(&figures));
        assert_int_equal(figures.health.alarms[HEALTH_PROCESSOR].problem.level, LEVEL_OK);
        assert_int_equal(figures.health.alarms[HEALTH_PROGRESS].problem.level, LEVEL_OK);
        close_shop(NULL);
    }
}

TEST(a_second_delay_is_not_dated_from_the_first)
{
    int64_t began_ms;

    open_shop(1, false);
    live(SLOW, 40);
    live(NONE, 25);
    began_ms = now_ms;
    live(SLOW, 20);
    assert_has(figures.health.alarms[HEALTH_LATENCY].text, "Orders are delayed");
    assert_in_range(figures.health.alarms[HEALTH_LATENCY].problem.since_ms, began_ms,
                    began_ms + 2000);
}

/* ---- a restart ---- */

TEST(only_a_success_ends_an_outage_and_no_restart_does)
{
    int64_t began_ms;

    open_shop(1, true);
    began_ms = now_ms;
    live(DATABASE_DOWN, 45);
    for (int i = 0; i < 30; i++) {
        if (i % 15 == 0)
            restart(0);
        assert_int_equal(live(DATABASE_DOWN, 1), LEVEL_CRIT);
        assert_in_range(figures.health.alarms[HEALTH_PROCESSOR].problem.since_ms, began_ms - 1000,
                        began_ms + 1000);
        assert_null(notes_find(&figures.health.notes, NOTE_PAST_DELAY));
    }
    restart(0);
    assert_true(live(NONE, 20) < LEVEL_CRIT);
}

TEST(the_growing_lag_of_the_run_before_is_no_alarm)
{
    open_shop(1, true);
    live(SLOW, 70);
    assert_int_equal(figures.health.alarms[HEALTH_PROGRESS].problem.level, LEVEL_WARN);
    restart(0);
    live(NONE, 5);
    assert_int_equal(figures.health.alarms[HEALTH_PROGRESS].problem.level, LEVEL_OK);
}

/* ---- two trackers ---- */

static int count_of(const char *text, const char *part)
{
    int count = 0;

    for (; (text = strstr(text, part)); text++)
        count++;
    return count;
}

TEST(the_same_outage_at_two_trackers_is_one_alarm_with_the_sum)
{
    const struct alarm *found = &figures.health.alarms[HEALTH_PROCESSOR];

    open_shop(2, true);
    live(DEPLOYMENT, 100);
    assert_has(found->text, "a, b: Orders cannot be processed");
    assert_int_equal(found->problem.count, 400 /* all that have come */);
    live(NONE, 200);
    assert_int_equal(count_of(chat.data, "Orders cannot be processed"), 1);
    assert_int_equal(count_of(chat.data, "Orders are processed again"), 1);
    assert_lacks(chat.data, "Still open: a");
}

TEST(after_a_pause_the_alarm_still_counts_the_retrying_orders_of_both)
{
    open_shop(2, true);
    live(PROVIDER_DOWN, 80);
    live(MAINTENANCE, 10);
    live(PROVIDER_DOWN, 30);
    assert_true(figures.trackers[0].is_excused);
    assert_has(
        leading_text(),
        format_text("%d orders are being retried", (int)deferred_orders_of(&figures).orders).text);
}

TEST(the_retrying_orders_of_one_tracker_do_not_hide_the_backlog_of_the_other)
{
    open_shop(2, true);
    live(TWO_TROUBLES, 200);
    assert_has(chat.data, "orders are being retried");
    assert_has(chat.data, "has had a backlog");
}

TEST(a_note_whose_command_is_too_long_for_the_check_keeps_its_words)
{
    struct invocation options = {0};
    const struct inbox box = {.commands.invocation = &options};
    LOCAL_STRBUF line = {0};

    invocation_add(&options, "--events",
                   "/var/lib/order-tracker/the-first-warehouse/tracker.events");
    invocation_add(&options, "--events",
                   "/var/lib/order-tracker/the-second-warehouse/tracker.events");
    open_shop(2, true);
    live(POISON, 80);
    figures.inbox = &box;
    health_take(&figures);
    assert_has(leading_text(), "the-second-warehouse");
    report_short_check(&figures, &line);
    assert_has(line.data, "Note: 1 order is being retried");
    assert_lacks(line.data, "monitor --retrying");
    invocation_release(&options);
}

TEST(the_json_keeps_the_entry_of_one_tracker)
{
    LOCAL_STRBUF json = {0};

    open_shop(2, true);
    live(PROVIDER_DOWN, 80);
    report_json(&figures, &json);
    assert_has(json.data, "\"tracker\":\"a\",\"text\":\"a: 80 orders are being retried");
    assert_lacks(json.data, "160 orders are");
}

static void kill_tracker(struct tracker *t)
{
    t->is_killed = true;
    t->summary->events_reader.writer = WRITER_GONE;
}

TEST(a_tracker_that_is_killed_in_an_outage_leaves_no_alarm_about_the_handler)
{
    LOCAL_STRBUF metrics = {0};

    open_shop(2, true);
    live(DATABASE_DOWN, 30);
    kill_tracker(&trackers[1]);
    live(NONE, 15);
    assert_has(leading_text(), "b: The tracker was killed");
    assert_int_equal(figures.health.alarms[HEALTH_PROCESSOR].problem.level, LEVEL_OK);
    openmetrics_write(&figures, METRICS_CLASSIC, &metrics);
    assert_has(metrics.data, "order_tracker_retrying_orders{tracker=\"a\"} 0");
    assert_lacks(metrics.data, "order_tracker_retrying_orders{tracker=\"b\"}");
}

TEST(the_end_of_a_second_tracker_is_news)
{
    open_shop(2, true);
    kill_tracker(&trackers[1]);
    live(NONE, 60);
    assert_has(chat.data, "b: The tracker was killed");
    kill_tracker(&trackers[0]);
    live(NONE, 60);
    assert_has(chat.data, "\na, b: The tracker was killed");
}

/* ---- the chat ---- */

TEST(the_chat_hears_both_ways_on_when_the_handler_rejects_every_order)
{
    open_shop(1, true);
    live(BAD_RELEASE, 90);
    assert_has(chat.data, "the handler rejects every order: roll its deployment back");
    assert_has(chat.data, "monitor --give-up");
    assert_null(strstr(chat.data, "vat_id"));
}

TEST(a_message_has_no_member_of_a_log_line)
{
    open_shop(1, true);
    feed_log_error(all, now_ms, "ERROR", log_events[EVENT_LOG_REOPEN_FAILED].message, "not allowed",
                   "{\"partition\":3}");
    live(NONE, 50);
    assert_has(figures.health.alarms[HEALTH_ERRORS].text, "partition=3");
    assert_has(chat.data, "Details: log file cannot be reopened: not allowed.");
}

static void find_common(void *, const struct refusal *const *, size_t, struct selection_values,
                        struct common_values *out)
{
    *out = (struct common_values){.count = 2};
    out->items[0] = (struct common_value){
        .name = "Mail", .value = "a@shop.example", .count = 31, .of = 31, .of_others = 90};
    out->items[1] = (struct common_value){.name = "Provider",
                                          .value = "b",
                                          .count = 31,
                                          .of = 31,
                                          .of_others = 90,
                                          .is_impersonal = true};
}

TEST(a_message_names_what_the_retrying_orders_have_in_common_unless_it_may_be_personal)
{
    struct retrying_cause cause = {.shown.cause = "no connection"};
    const struct inbox with_cause = {
        .retrying = {.causes = {.items = &cause, .count = 1}, .find_common = find_common}};

    open_shop(2, true);
    inbox = &with_cause;
    live(PROVIDER_DOWN, 110);
    assert_has(chat.data, "In common: Provider is b in 31 of 31");
    assert_lacks(chat.data, "a@shop.example");
}

TEST(a_problem_whose_end_is_held_back_is_not_called_open)
{
    open_shop(2, true);
    feed_log(trackers[0].summary, now_ms, "WARN", log_events[EVENT_OFFSETS_SKIPPED].message,
             "{}"); /* it stays WARN */
    for (int i = 0; i < 2; i++) {
        live(PROVIDER_DOWN, 110);
        live(NONE, 120);
    }
    strbuf_reset(&chat);
    kill_tracker(&trackers[1]);
    live(NONE, 60);
    assert_has(chat.data, "The tracker was killed");
    assert_lacks(chat.data, "orders wait to be processed");
}

TEST(only_the_same_trouble_has_gone_wrong_again)
{
    for (int i = 0; i < 2; i++) {
        open_shop(1, true);
        live(DATABASE_DOWN, 60);
        live(NONE, 60);
        live(i ? DATABASE_DOWN : SMALL_QUOTA, 120);
        assert_int_equal(count_of(chat.data, "gone wrong again"), i);
        close_shop(NULL);
    }
}

TEST(an_all_clear_names_a_quota_that_has_just_begun)
{
    open_shop(1, true);
    live(DATABASE_DOWN, 60);
    live(NONE, 22);
    live(LONG_QUOTA, 12);
    assert_has(chat.data, "Orders are processed again / Note: Some orders wait");
}
