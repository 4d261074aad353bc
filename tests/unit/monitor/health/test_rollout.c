/* Restarts in the middle of the troubles of docs/on-call.md. Two trackers and their watcher have
 * real flows and relays, and the rules judge the files of each one every second. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "monitor/health/health.h"
#include "monitor/notify/announcer.h"
#include "support/fake_action_topic.h"
#include "support/fake_watch.h"
#include "support/feed_log.h"
#include "support/usual_settings.h"
#include "text/format.h"
#include "tracker/relay/relay.h"

#define TRACKERS 2 /* each has the partition with its number */
#define PODS     (TRACKERS + 1)
#define STEP_MS  500

enum trouble {
    NONE,
    PROVIDER_DOWN,
    DEPLOYMENT,
    REFUSED_CONNECTION,
    DATABASE_DOWN,
    BAD_RELEASE,
    EXPIRED_SECRET,
    HANGS,
    KAFKA_DOWN,
    MAINTENANCE,
    QUOTA,
    LOW_RATE,
};

static struct pod {
    struct world *world;
    struct relay relay;
    struct fake_action_client client;
    char journal[100];
    struct member_status status;
    bool is_flowing;
    int64_t opened_ms;    /* of a run that has not reached Kafka yet; or 0 */
    int64_t quota_minute; /* the endpoint has a quota for each tracker, */
    int requests;         /* and has got so many in that minute */
    struct flow_summary *summary;
    size_t followed;
    struct figures figures;
    enum level best, worst; /* since forget_levels */
} pods[PODS];

static struct pod *const watcher = &pods[TRACKERS];

static struct shop {
    char folder[64];
    enum trouble trouble;
    int per_second; /* orders in each partition */
    int64_t poison; /* the offset that always fails; -1: none */
    const char *watch_error;
    bool are_refusals_at_watcher;
    int joins;
    struct fake_action_topic topic;
    struct fake_watch *watch;
    struct problems problems;
    struct announcer announcer;
    struct strbuf chat; /* the verdict of each message with a beginning, an end or a new verdict */
} shop;

static int64_t now_ms(void)
{
    return watcher->world->clock.wall;
}

/* ---- the endpoint ---- */

static bool is_over_quota(struct pod *p)
{
    if (p->quota_minute != now_ms() / MINUTE_MS)
        p->requests = 0;
    p->quota_minute = now_ms() / MINUTE_MS;
    return ++p->requests > 20;
}

static struct fake_answer decide(void *pod, const struct attempt *a)
{
    static const struct fake_answer answers[LOW_RATE + 1] = {
        [DEPLOYMENT] = {ATTEMPT_RETRY, .hint = HINT_NO_SERVICE, .text = "answered 502"},
        [REFUSED_CONNECTION] = {ATTEMPT_UNAVAILABLE, .text = "connection refused"},
        [DATABASE_DOWN] = {ATTEMPT_RETRY, .text = "answered 500"},
        [BAD_RELEASE] = {ATTEMPT_REJECT, .text = "answered 422"},
        [EXPIRED_SECRET] = {ATTEMPT_UNAVAILABLE, .is_alone = true, .text = "answered 401"},
        [HANGS] = {ATTEMPT_RETRY, .after_ms = 5000, .reason = RECORD_TIMEOUT, .text = "no answer"},
    };
    const struct message *m = a->message;
    struct fake_answer answer = answers[shop.trouble];
    bool is_poison = m->offset == shop.poison && answer.kind != ATTEMPT_UNAVAILABLE;

    if (is_poison || (shop.trouble == PROVIDER_DOWN && m->offset % 4 == 0))
        answer = answers[DATABASE_DOWN];
    if (shop.trouble == QUOTA && is_over_quota(pod))
        answer = (struct fake_answer){ATTEMPT_RETRY, .hint = HINT_BUSY, .is_over_quota = true,
                                      .retry_after_ms = MINUTE_MS - now_ms() % MINUTE_MS,
                                      .text = "answered 429"};
    if (answer.kind == ATTEMPT_REJECT)
        fake_watch_add_letter(shop.watch, m);
    answer.later = true;
    answer.after_ms++;
    return answer;
}

/* ---- the life of a pod ---- */

static void follow_log(void *pod, const struct log_entry *entry)
{
    struct pod *p = pod;

    if (entry->event != &log_events[EVENT_RECORD_RETRIED]) /* the real log only counts them */
        feed_log_entry(p->summary, p->world->clock.wall, entry);
}

static void add_metrics(void *world, struct json_writer *w)
{
    if (world == watcher->world)
        relay_write_metrics(&watcher->relay, w);
}

static void list_members(void)
{
    shop.topic.members.count = 0;
    for (struct pod *p = pods; p < watcher; p++)
        if (*p->status.member)
            memcpy(array_add(&shop.topic.members)->id, p->status.member, MEMBER_ID_SIZE);
}

static void run_relay(struct pod *p)
{
    relay_begin_round(&p->relay, &p->status);
    courier_run_round(&p->relay.courier);
    relay_end_round(&p->relay);
}

static void begin_flow(struct pod *p)
{
    const struct relay_state state = {
        .role = p == watcher ? ROLE_WATCHER : ROLE_MEMBER, .topic = "orders", .group = "group"};
    struct world *w = p->world;

    relay_init(&p->relay, p->journal, &state, fake_action_topic_port(&p->client), &w->clock_port,
               &w->log_port);
    log_with(&w->log_port, EVENT_TRACKER_STARTED, NULL, LOG_JSON("reports_holds", "true"),
             LOG_TEXT("processor", w->policy.lane.processor), LOG_TEXT("keep_trying", "6h"));
    w->policy.lane.gap_us = shop.trouble == LOW_RATE && p != watcher ? 2000000 : 0;
    world_begin(w);
    w->c.ports.add_metrics = add_metrics;
    p->is_flowing = true;
    p->opened_ms = 0;
    if (p != watcher) {
        snprintf(p->status.member, sizeof(p->status.member), "m%d", shop.joins++);
        fake_source_assign(&w->source, (int32_t)(p - pods), (int32_t)(p - pods));
        return;
    }
    fake_watch_begin(shop.watch);
    fake_source_assign(&w->source, 0, TRACKERS - 1);
}

static void end_flow(struct pod *p)
{
    LOCAL_STRBUF metrics = {0};

    consume_write_metrics(&p->world->c, &metrics);
    p->status.hold = (struct hold){0};
    *p->status.member = '\0';
    run_relay(p);
    relay_release(&p->relay);
    world_end(p->world);
    fake_source_leave(&p->world->source);
    log_with(&p->world->log_port, EVENT_TRACKER_STOPPED, NULL, LOG_JSON(NULL, metrics.data));
    p->is_flowing = false;
}

static void run_flow(struct pod *p)
{
    struct world *w = p->world;

    if (p == watcher) { /* the witness of a world wants dead letters of its own */
        fake_watch_look(shop.watch, shop.topic.members.count > 0,
                        shop.trouble == KAFKA_DOWN ? "the commits cannot be read"
                                                   : shop.watch_error);
        while (consume_turn(&w->c, &(struct err){0}) == 0 && w->c.phase != CONSUME_DONE)
            ;
        fake_clock_advance(&w->clock, STEP_MS);
    } else {
        world_run_for(w, STEP_MS);
    }
    p->status.hold = w->c.holding.report.present;
    p->status.worked_ms = holding_worked_ms(&w->c);
    p->status.is_paused = w->c.pause.until_ms > 0;
    run_relay(p);
    if (w->c.phase == CONSUME_DONE)
        end_flow(p);
}

static void step(struct pod *p)
{
    bool has_asked_kafka = p->opened_ms && now_ms() - p->opened_ms >= 3000;

    if (has_asked_kafka && shop.trouble != KAFKA_DOWN)
        begin_flow(p);
    if ((has_asked_kafka || p->is_flowing) && shop.trouble == KAFKA_DOWN)
        log_plain(&p->world->log_port, EVENT_KAFKA_UNAVAILABLE, "connection refused");
    if (p->is_flowing)
        run_flow(p);
    else
        fake_clock_advance(&p->world->clock, STEP_MS);
    list_members();
}

/* ---- the day ---- */

static void tell_chat(void)
{
    struct announcer *a = &shop.announcer;
    bool matters;

    problems_take(&shop.problems, &watcher->figures);
    announcer_observe(a, &shop.problems, &watcher->figures, now_ms());
    if (!announcer_announce(a))
        return;
    matters = a->last.level != a->last.previous;
    ARRAY_EACH (e, &a->episodes)
        matters |= e->news == NEWS_BEGAN || e->news == NEWS_OVER;
    if (matters)
        strbuf_addf(&shop.chat, "%s ", level_names[a->last.level]);
    announcer_delivered(a);
}

static const char *headline(const struct pod *p)
{
    return p->figures.health.findings[p->figures.health.reason].text;
}

static void judge(struct pod *p)
{
    static const struct inbox of_member = {.is_at_watcher = true};

    feed_journal(p->summary, &p->world->journal, &p->followed, now_ms());
    figures_take(&p->figures, p->summary, &usual_settings, now_ms());
    if (shop.are_refusals_at_watcher && p != watcher)
        p->figures.inbox = &of_member;
    health_take(&p->figures);
    p->best = MIN(p->best, p->figures.health.level);
    if (p->is_flowing || p->opened_ms)
        p->worst = MAX(p->worst, p->figures.health.level);
}

static void place(int32_t partition)
{
    struct fake_source *s = &pods[partition].world->source;
    struct text_buffer order =
        format_text("{\"id\":\"%d-%d\"}", partition, (int)s->partitions[partition].end);

    fake_source_add(s, partition, order.text);
    fake_source_add(&watcher->world->source, partition, order.text);
}

static void live(int seconds)
{
    for (; seconds > 0; seconds--) {
        for (int i = 0; shop.trouble != KAFKA_DOWN && i < shop.per_second * TRACKERS; i++)
            place(i % TRACKERS);
        for (int i = 0; i < 1000 / STEP_MS * PODS; i++)
            step(&pods[i % PODS]);
        for (int i = 0; i < PODS; i++)
            judge(&pods[i]);
        tell_chat();
    }
}

static void forget_levels(void)
{
    for (int i = 0; i < PODS; i++) {
        pods[i].best = LEVEL_CRIT;
        pods[i].worst = LEVEL_OK;
    }
}

static void start(struct pod *p)
{
    log_plain(&p->world->log_port, EVENT_JOURNAL_OPENED, NULL);
    p->opened_ms = now_ms();
}

/* Each takes the pods from `first` on, at the same time. */
static void stop(struct pod *first, int count)
{
    for (int i = 0; i < count; i++)
        consume_stop(&first[i].world->c);
    for (int i = 0; i < count; i++)
        while (first[i].is_flowing)
            live(1);
}

static void restart(struct pod *first, int count)
{
    stop(first, count);
    for (int i = 0; i < count; i++)
        start(&first[i]);
}

static void pause_all(int64_t ms)
{
    for (int i = 0; i < PODS; i++)
        world_pause(pods[i].world, ms);
}

static void make_pod(struct pod *p)
{
    static const char *const paths[ORDER_PATH_COUNT] = {[ORDER_PATH_ID] = "id"};
    struct world *w;

    *p = (struct pod){.client.topic = &shop.topic, .summary = flow_summary_new(1, 1)};
    snprintf(p->journal, sizeof(p->journal), "%s/%d", shop.folder, (int)(p - pods));
    *p->status.tracker = (char)('a' + (p - pods));
    p->summary->events_reader.writer = WRITER_THERE;
    world_set_up((void **)&p->world);
    w = p->world;
    w->log_port = (struct log){.write = follow_log, .self = p};
    w->source.stored = NULL;
    w->policy.topic_partitions = TRACKERS;
    w->policy.max_buffered_bytes = 64 << 20;
    w->policy.lane.format = order_format_make(ORDER_JSON, paths);
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 256;
    w->policy.lane.processor = "http";
    if (p == watcher) {
        const struct fake_source *sources[] = {&pods[0].world->source, &pods[1].world->source};

        shop.watch = fake_watch_new(w, sources, TRACKERS);
        return;
    }
    w->policy.lane.max_in_flight = 8;
    w->policy.lane.retry.initial_delay_ms = 100;
    w->processor = (struct fake_processor){.decide = decide, .decide_ctx = p};
    world_keep_trying(w, 6 * HOUR_MS);
}

static int open_shop(void **state)
{
    (void)state;
    shop = (struct shop){.folder = "/tmp/rollout-XXXXXX",
                         .per_second = 1,
                         .poison = -1,
                         .watch_error = "",
                         .announcer.hold_ms = 30000};
    assert_non_null(mkdtemp(shop.folder));
    for (int i = 0; i < PODS; i++)
        make_pod(&pods[i]);
    shop.topic.clock = &watcher->world->clock_port;
    for (int i = 0; i < PODS; i++)
        start(&pods[i]);
    live(25);
    return 0;
}

static int close_shop(void **state)
{
    (void)state;
    for (struct pod *p = pods; p < pods + PODS; p++) {
        LOCAL_STRBUF path = {0};

        if (p->is_flowing)
            relay_release(&p->relay);
        world_tear_down((void **)&p->world);
        figures_release(&p->figures);
        flow_summary_free(p->summary);
        strbuf_addf(&path, "%s.relay", p->journal);
        remove(path.data);
    }
    fake_action_topic_release(&shop.topic);
    fake_watch_free(shop.watch);
    problems_release(&shop.problems);
    announcer_release(&shop.announcer);
    strbuf_release(&shop.chat);
    return rmdir(shop.folder);
}

EACH_TEST(open_shop, close_shop)

static void suffer(enum trouble trouble, int seconds)
{
    bool has_new_rate = trouble == LOW_RATE || shop.trouble == LOW_RATE;

    if (trouble == MAINTENANCE || shop.trouble == MAINTENANCE)
        pause_all(trouble == MAINTENANCE ? HOUR_MS : 0);
    shop.trouble = trouble;
    if (has_new_rate)
        restart(pods, TRACKERS);
    live(seconds);
}

static void assert_says(const struct pod *p, enum level level, const char *text)
{
    if (p->figures.health.level != level || !strstr(headline(p), text))
        fail_msg("%s %s", level_names[p->figures.health.level], headline(p));
}

/* ---- the table ---- */

static const struct outage {
    enum trouble trouble;
    enum level level;
    const char *says;
} outages[] = {
    {PROVIDER_DOWN, LEVEL_WARN, "are being retried"},
    {DEPLOYMENT, LEVEL_CRIT, "502"},
    {REFUSED_CONNECTION, LEVEL_CRIT, "connection refused"},
    {DATABASE_DOWN, LEVEL_CRIT, "500"},
    {BAD_RELEASE, LEVEL_CRIT, ""},
    {EXPIRED_SECRET, LEVEL_CRIT, "401"},
    {HANGS, LEVEL_CRIT, "no answer"},
    {KAFKA_DOWN, LEVEL_CRIT, "Kafka is unavailable"},
    {MAINTENANCE, LEVEL_WARN, "paused"},
    {QUOTA, LEVEL_WARN, "quota"},
    {LOW_RATE, LEVEL_WARN, "limit on the rate"},
};

static bool survives(const struct outage *o, int per_second, int at_once)
{
    size_t told;
    bool is_right;

    suffer(o->trouble, 130);
    told = shop.chat.len;
    shop.per_second = per_second;
    forget_levels();
    for (int i = 0; i < TRACKERS; i += at_once) {
        restart(&pods[i], at_once);
        live(25 * at_once);
    }
    restart(watcher, 1);
    live(40);
    is_right = told > 0 && shop.chat.len == told && strstr(headline(watcher), o->says);
    for (int i = 0; i < PODS; i++)
        is_right &= pods[i].best == o->level && pods[i].worst == o->level;
    if (!is_right)
        print_error("%s to %s at a tracker, %s to %s at the watcher: %s\n", level_names[pods->best],
                    level_names[pods->worst], level_names[watcher->best],
                    level_names[watcher->worst], headline(watcher));
    shop.per_second = 1;
    suffer(NONE, 130);
    if (o->trouble == BAD_RELEASE) /* the refusals stay open until somebody sends them again */
        return is_right && strcmp(shop.chat.data + told, "WARN ") == 0;
    if (o->trouble == HANGS && strcmp(shop.chat.data + told, "WARN OK ") == 0)
        return is_right; /* after timeouts, the retrying orders let the new ones go first */
    return is_right && strcmp(shop.chat.data + told, "OK ") == 0;
}

static void play_all(int per_second, int at_once)
{
    int wrong = 0;

    for (size_t i = 0; i < sizeof(outages) / sizeof(*outages); i++) {
        if (!survives(&outages[i], per_second, at_once)) {
            print_error("row %zu, the chat: %s\n", i, strbuf_text(&shop.chat));
            wrong++;
        }
        close_shop(NULL);
        open_shop(NULL);
    }
    assert_int_equal(wrong, 0);
}

TEST(a_rolling_update_changes_no_verdict_and_the_chat_hears_of_one_end)
{
    play_all(1, 1);
}

TEST(neither_does_a_restart_of_all_trackers_at_night)
{
    play_all(0, TRACKERS);
}

/* ---- evidence ---- */

static void suffer_and_restart_at_night(void)
{
    suffer(DATABASE_DOWN, 40);
    shop.per_second = 0;
    restart(pods, PODS);
    live(30);
    assert_says(watcher, LEVEL_CRIT, "Orders cannot be processed since");
    assert_true(watcher->figures.liveness.is_hold_guessed);
}

TEST(an_outage_lasts_while_one_of_its_orders_is_left)
{
    suffer_and_restart_at_night();
    for (int offset = 25; offset < 64; offset++)
        world_give_up(pods->world, 0, offset);
    live(15);
    assert_int_equal(pods->figures.liveness.hold.reason, HOLD_FAILING);
    world_give_up(pods->world, 0, 64);
    live(1);
    assert_int_equal(pods->figures.liveness.hold.reason, HOLD_NONE);
}

TEST(an_older_poison_order_does_not_change_that)
{
    shop.poison = 25;
    live(10);
    suffer_and_restart_at_night();
    for (int offset = 35; offset < 72; offset++)
        world_give_up(pods->world, 0, offset);
    live(15);
    assert_says(pods, LEVEL_CRIT, "4 records wait");
}

TEST(successes_that_a_watcher_sees_late_end_no_outage)
{
    stop(watcher, 1);
    live(10);
    suffer(DATABASE_DOWN, 40);
    shop.per_second = 0;
    shop.watch_error = "the commits cannot be read";
    start(watcher);
    live(8);
    assert_says(watcher, LEVEL_CRIT, "500");
    forget_levels();
    restart(pods, TRACKERS);
    live(2);
    shop.watch_error = "";
    live(60);
    assert_int_equal(watcher->best, LEVEL_CRIT);
}

/* Each partition gets a poison order, and then so many good ones. */
static void end_evening_with_poison(int good_orders)
{
    shop.poison = 25;
    live(1 + good_orders);
    shop.per_second = 0;
    live(20);
}

static void suffer_until_critical(enum trouble trouble)
{
    for (int i = 0; i < 300 && pods->figures.health.level != LEVEL_CRIT; i++)
        suffer(trouble, 1);
    assert_says(pods, LEVEL_CRIT, "");
}

TEST(a_poison_order_does_not_excuse_the_few_orders_of_an_outage)
{
    end_evening_with_poison(5);
    for (int i = 0; i < 3; i++)
        place(0);
    suffer(DATABASE_DOWN, 20);
    suffer(REFUSED_CONNECTION, 200);
    forget_levels();
    restart(pods, PODS);
    live(90);
    assert_int_equal(pods->best, LEVEL_CRIT);
    assert_int_equal(watcher->best, LEVEL_CRIT);
}

TEST(an_outage_that_only_a_poison_order_has_met_ends_when_that_gets_its_own_error_again)
{
    static const struct {
        int good_orders, restarts;
    } rows[] = {{0, 0}, {0, PODS}, {5, 0}, {5, PODS}};

    for (size_t k = 0; k < sizeof(rows) / sizeof(*rows); k++) {
        end_evening_with_poison(rows[k].good_orders);
        suffer_until_critical(REFUSED_CONNECTION);
        restart(pods, rows[k].restarts);
        suffer(NONE, 90);
        for (int i = 0; i < PODS; i++)
            assert_says(&pods[i], LEVEL_OK, "");
        close_shop(NULL);
        open_shop(NULL);
    }
}

TEST(a_tracker_whose_partitions_have_moved_has_no_outage_but_its_group_has)
{
    suffer_and_restart_at_night();
    fake_source_revoke(&pods->world->source, 0, 0, false);
    live(12);
    assert_says(pods, LEVEL_CRIT, "500"); /* it may get them back */
    live(20);
    assert_true(pods->figures.health.level < LEVEL_CRIT);
    assert_says(watcher, LEVEL_CRIT, "500");
}

TEST(after_a_long_stop_nothing_is_inherited_and_nothing_is_called_ok)
{
    suffer_and_restart_at_night();
    stop(pods, PODS);
    live(310);
    forget_levels();
    for (int i = 0; i < PODS; i++)
        start(&pods[i]);
    live(30);
    for (int i = 0; i < PODS; i++) {
        assert_int_equal(pods[i].best, LEVEL_UNKNOWN);
        assert_int_equal(pods[i].worst, LEVEL_WARN);
    }
}

TEST(a_healthy_restart_is_ok_even_with_a_poison_order)
{
    shop.poison = 25;
    live(70);
    forget_levels();
    restart(pods, PODS);
    live(30);
    for (int i = 0; i < PODS; i++)
        assert_int_equal(pods[i].worst, LEVEL_OK);
}

TEST(so_is_a_start_long_after_a_stop_with_one)
{
    end_evening_with_poison(5);
    stop(pods, PODS);
    live(310);
    shop.poison = -1;
    forget_levels();
    start(pods);
    live(30);
    assert_int_equal(pods->worst, LEVEL_OK);
}

TEST(a_pause_a_rollback_and_a_resume_leave_all_pods_ready_without_traffic)
{
    static const enum trouble troubles[] = {DEPLOYMENT, REFUSED_CONNECTION, EXPIRED_SECRET, HANGS};

    for (size_t k = 0; k < sizeof(troubles) / sizeof(*troubles); k++) {
        shop.per_second = 1;
        suffer(troubles[k], 120);
        assert_says(pods, LEVEL_CRIT, "");
        shop.per_second = 0;
        suffer(MAINTENANCE, 2);
        forget_levels();
        for (int i = 0; i < PODS; i++) {
            restart(&pods[i], 1);
            live(40);
        }
        suffer(NONE, 90);
        for (int i = 0; i < PODS; i++) {
            assert_int_equal(pods[i].worst, LEVEL_WARN);
            assert_says(&pods[i], LEVEL_OK, "");
        }
    }
}

/* The watcher keeps its alarm until the refusals are closed. */
TEST(after_a_bad_release_they_leave_the_trackers_ready)
{
    shop.are_refusals_at_watcher = true;
    suffer(BAD_RELEASE, 120);
    assert_says(pods, LEVEL_CRIT, "");
    shop.per_second = 0;
    suffer(MAINTENANCE, 65);
    forget_levels();
    for (int i = 0; i < PODS; i++) {
        restart(&pods[i], 1);
        live(40);
    }
    suffer(NONE, 90);
    for (int i = 0; i < TRACKERS; i++) {
        assert_says(&pods[i], LEVEL_OK, "");
        assert_int_equal(pods[i].worst, LEVEL_WARN);
    }
    assert_says(watcher, LEVEL_CRIT, "");
}

TEST(an_outage_does_not_end_because_the_metrics_are_late)
{
    suffer(REFUSED_CONNECTION, 60);
    forget_levels();
    for (int second = 0; second < 90; second++) {
        fake_clock_advance(&watcher->world->clock, 1000);
        judge(watcher);
    }
    assert_true(watcher->best >= LEVEL_WARN);
}

TEST(the_metrics_of_a_stop_do_not_make_those_of_the_next_run_look_late)
{
    suffer(QUOTA, 120);
    while (now_ms() - watcher->summary->log.metrics_ms > 1000)
        live(1);
    restart(watcher, 1);
    live(4);
    log_plain(&watcher->world->log_port, EVENT_ACTIONS_READ, NULL);
    forget_levels();
    live(70);
    assert_int_equal(watcher->best, LEVEL_WARN);
}

TEST(a_long_pause_stays_a_warning_when_the_watcher_restarts)
{
    suffer(MAINTENANCE, 320);
    forget_levels();
    restart(watcher, 1);
    live(20);
    assert_int_equal(watcher->worst, LEVEL_WARN);
}

TEST(a_member_leaves_the_refusals_from_before_a_pause_to_its_watcher)
{
    suffer(BAD_RELEASE, 30);
    suffer(MAINTENANCE, 70);
    assert_says(pods, LEVEL_CRIT, "of the last 55 records");
    shop.are_refusals_at_watcher = true;
    judge(pods);
    assert_says(pods, LEVEL_WARN, "paused");
}

TEST(a_quiet_member_leaves_its_present_refusals_to_its_watcher_too)
{
    shop.are_refusals_at_watcher = true;
    shop.per_second = 0;
    for (int i = 0; i < 20; i++) {
        suffer(BAD_RELEASE, 20);
        place(0);
    }
    assert_says(pods, LEVEL_OK, "");
    assert_says(watcher, LEVEL_CRIT, "");
}

/* ---- what a watcher knows ---- */

TEST(an_idle_group_without_trackers_is_a_doubt_and_no_alarm)
{
    shop.per_second = 0;
    assert_null(notes_find(&watcher->figures.health.notes, NOTE_NO_TRACKER));
    stop(pods, TRACKERS);
    live(90);
    assert_says(watcher, LEVEL_OK, "");
    assert_non_null(notes_find(&watcher->figures.health.notes, NOTE_NO_TRACKER));
}

TEST(retrying_orders_without_a_tracker_are_critical_until_one_is_back)
{
    shop.poison = 25;
    live(10);
    shop.per_second = 0;
    stop(pods, TRACKERS);
    live(60);
    assert_says(watcher, LEVEL_CRIT, "2 records wait: the group has no members");
    forget_levels();
    restart(watcher, 1);
    live(40);
    assert_int_equal(watcher->best, LEVEL_CRIT);
    start(&pods[0]);
    start(&pods[1]);
    live(40);
    assert_string_equal(shop.chat.data, "CRIT OK ");
}

TEST(a_watcher_that_cannot_see_says_so_unless_kafka_is_unavailable)
{
    suffer(KAFKA_DOWN, 60);
    assert_says(watcher, LEVEL_CRIT, "Kafka is unavailable");
    log_plain(&watcher->world->log_port, EVENT_KAFKA_AVAILABLE, NULL);
    judge(watcher);
    assert_says(watcher, LEVEL_CRIT, "The watcher cannot see");
}

TEST(a_restarted_watcher_is_blind_until_it_has_seen_the_group)
{
    end_evening_with_poison(5);
    shop.watch_error = "the dead letters cannot be read";
    live(15);
    assert_says(watcher, LEVEL_OK, "");
    live(15);
    forget_levels();
    restart(watcher, 1);
    live(40);
    assert_int_equal(watcher->best, LEVEL_CRIT);
    restart(watcher, 1);
    shop.watch_error = "";
    live(15);
    assert_says(watcher, LEVEL_OK, "");
}

TEST(only_trackers_that_have_tried_are_counted)
{
    shop.per_second = 0;
    live(5);
    for (int i = 0; i < 30; i++)
        place(0);
    suffer(DATABASE_DOWN, 30);
    assert_says(watcher, LEVEL_CRIT, "Orders cannot be processed since");
    pods[1].world->processor.decide = NULL;
    place(1);
    live(15);
    assert_says(watcher, LEVEL_CRIT, "at 1 of 2 trackers");
}
