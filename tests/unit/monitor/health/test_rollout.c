/* Restarts in the middle of the troubles of docs/guides/on-call.md. Two trackers and their watcher
 * have real flows and relays, and the rules judge the files of each one every second. The tests at
 * the end draw whole scenes. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "monitor/health/health.h"
#include "monitor/notify/announcer.h"
#include "monitor/notify/chat_message.h"
#include "monitor/report/openmetrics.h"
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
    SHARED_KEY,
    KAFKA_DOWN,
    MAINTENANCE,
    QUOTA,
    LOW_RATE,
};

/* What the handler knows of one tracker's orders. */
struct truth {
    struct order_truth {
        const char *own_error; /* of a bad order; else NULL */
        bool has_failed, has_ended;
        bool is_harmed; /* its last answer was that of a trouble */
    } orders[WORLD_MAX_OFFSET];
    int64_t success_ms, answer_ms;
    int64_t harm_ms;  /* of the last attempt that a trouble has spoiled */
    int victims;      /* new orders that this trouble has hit in this run, since the last success */
    int64_t plain_ms; /* since when they have been enough for an outage; or 0 */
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
    size_t followed, searched;
    struct truth truth;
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
    bool are_rejections_final; /* 422: reject */
    bool is_command, is_off;
    int every_seconds; /* a quiet shop gets one more order so often; 0: never */
    int joins;
    struct fake_action_topic topic;
    struct fake_watch *watch;
    struct problems problems;
    struct announcer announcer;
    struct strbuf chat; /* the verdict of each message with a beginning, an end or a new verdict */
    struct chat_message message; /* the last one */
    int64_t all_clear_ms;        /* when one last said that orders are processed again */
    void (*each_second)(void);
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

static void count_victim(struct truth *t)
{
    static const int enough[LOW_RATE + 1] = {
        [REFUSED_CONNECTION] = 3, [DEPLOYMENT] = 5, [EXPIRED_SECRET] = 5,
        [DATABASE_DOWN] = 20,     [HANGS] = 20,     [SHARED_KEY] = 21};

    if (++t->victims == enough[shop.trouble] && !t->plain_ms)
        t->plain_ms = now_ms();
}

static void note_truth(struct truth *t, struct order_truth *order, const struct fake_answer *answer)
{
    if (answer->kind == ATTEMPT_OK) {
        t->success_ms = t->answer_ms = now_ms();
        t->plain_ms = t->victims = 0;
    } else if (answer->text == order->own_error) {
        t->answer_ms = now_ms();
    } else {
        t->harm_ms = now_ms();
        if (!order->has_failed || shop.trouble == REFUSED_CONNECTION)
            count_victim(t);
    }
    if (shop.trouble == REFUSED_CONNECTION)
        return;
    order->has_failed = true;
    order->is_harmed = answer->text != order->own_error;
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
    struct truth *truth = &((struct pod *)pod)->truth;
    struct order_truth *order = &truth->orders[m->offset];
    bool is_poison = m->offset == shop.poison && answer.kind != ATTEMPT_UNAVAILABLE;

    if (answer.kind == ATTEMPT_REJECT && shop.are_rejections_final)
        answer.hint = HINT_FINAL;
    if (is_poison || (shop.trouble == PROVIDER_DOWN && m->offset % 4 == 0))
        answer = answers[DATABASE_DOWN];
    if (shop.trouble == QUOTA && is_over_quota(pod))
        answer = (struct fake_answer){ATTEMPT_RETRY, .hint = HINT_BUSY, .is_over_quota = true,
                                      .retry_after_ms = MINUTE_MS - now_ms() % MINUTE_MS,
                                      .text = "answered 429"};
    if (answer.kind == ATTEMPT_OK && order->own_error)
        answer = (struct fake_answer){ATTEMPT_RETRY, .text = order->own_error};
    if (answer.text && !shop.is_command)
        answer.status = (int)strtol(answer.text + strlen("answered"), NULL, 10);
    note_truth(truth, order, &answer);
    answer.later = true;
    answer.after_ms++;
    return answer;
}

/* ---- the life of a pod ---- */

static void follow_log(void *pod, const struct log_entry *entry)
{
    struct pod *p = pod;

    if (entry->event != &log_events[EVENT_RECORD_RETRIED]) /* as in a flood */
        feed_log_entry(p->summary, p->world->clock.wall, entry);
}

static void add_metrics(void *world, struct json_writer *w)
{
    if (world == watcher->world)
        relay_write_metrics(&watcher->relay, w);
}

static void relay_error(void *world, const struct deferred_error *error)
{
    for (struct pod *p = pods; p < watcher; p++)
        if (p->world == world)
            relay_note_error(&p->relay, error);
}

static void find_outcomes(struct pod *p)
{
    for (; p->searched < p->world->journal.count; p->searched++) {
        const struct fake_batch *b = &p->world->journal.batches[p->searched];

        for (size_t at = 0, len; at < b->len; at += len + 1) {
            struct journal_line line;

            len = strcspn(b->lines + at, "\n");
            assert_int_equal(journal_line_parse(&line, b->lines + at, len), 0);
            if (line.kind != JOURNAL_MESSAGE)
                continue;
            p->truth.orders[line.offset].has_ended = true;
            if (line.is_failed)
                fake_watch_add_letter(shop.watch, &line);
        }
    }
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
             LOG_TEXT("processor", w->policy.lane.processor),
             LOG_TEXT_IF_ANY("keep_trying", shop.is_off ? "off" : "6h"));
    w->policy.lane.gap_us = shop.trouble == LOW_RATE && p != watcher ? 2000000 : 0;
    world_begin(w);
    w->c.ports.add_metrics = add_metrics;
    w->c.env.observe_error = relay_error;
    p->relay.watch = &w->processor_port;
    p->truth.victims = 0;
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
        find_outcomes(p);
    }
    p->status.hold = w->c.holding.report.present;
    p->status.worked_ms = w->c.env.success_wall_ms;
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

static bool has_said(const char *words)
{
    ARRAY_EACH (line, &shop.message.lines) {
        if (strstr(line->text, words))
            return true;
    }
    return shop.message.title && strstr(shop.message.title, words);
}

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
    chat_message_of_news(&shop.message, a, &watcher->figures, (struct chat_sender){"host", ""});
    assert_false(has_said("answered 4") || has_said("answered 5")); /* the errors of the handler */
    if (has_said("Orders are processed again"))
        shop.all_clear_ms = now_ms();
    announcer_delivered(a);
}

static const char *headline(const struct pod *p)
{
    return p->figures.health.alarms[p->figures.health.reason].text;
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
    const char *key = shop.trouble == SHARED_KEY ? "created" : order.text;

    if (shop.trouble == SHARED_KEY)
        count_victim(&pods[partition].truth);
    fake_source_add_bytes(s, partition, key, strlen(key), order.text, strlen(order.text));
    fake_source_add(&watcher->world->source, partition, order.text);
}

static void place_bad(int32_t partition, const char *error)
{
    struct pod *p = &pods[partition];

    p->truth.orders[p->world->source.partitions[partition].end].own_error = error;
    place(partition);
}

static void live(int seconds)
{
    for (; seconds > 0; seconds--) {
        int orders = shop.per_second;

        orders += shop.every_seconds && now_ms() / 1000 % shop.every_seconds == 0;
        for (int i = 0; shop.trouble != KAFKA_DOWN && i < orders * TRACKERS; i++)
            place(i % TRACKERS);
        for (int i = 0; i < 1000 / STEP_MS * PODS; i++)
            step(&pods[i % PODS]);
        for (int i = 0; i < PODS; i++)
            judge(&pods[i]);
        tell_chat();
        if (shop.each_second)
            shop.each_second();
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
    w->policy.lane.ordering = LANE_ORDER_KEY;
    w->policy.lane.processor = shop.is_command ? "command" : "http";
    world_keep_trying(w, 6 * HOUR_MS);
    if (shop.is_off)
        world_count_attempts(w);
}

static void open_shop_with(bool is_command, bool is_off)
{
    shop = (struct shop){.folder = "/tmp/rollout-XXXXXX",
                         .per_second = 1,
                         .poison = -1,
                         .is_command = is_command,
                         .is_off = is_off,
                         .watch_error = "",
                         .announcer.hold_ms = 30000};
    assert_non_null(mkdtemp(shop.folder));
    for (int i = 0; i < PODS; i++)
        make_pod(&pods[i]);
    shop.topic.clock = &watcher->world->clock_port;
    for (int i = 0; i < PODS; i++)
        start(&pods[i]);
    live(25);
}

static int open_shop(void **)
{
    open_shop_with(false, false);
    return 0;
}

static int close_shop(void **)
{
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
    chat_message_release(&shop.message);
    return rmdir(shop.folder);
}

EACH_TEST(open_shop, close_shop)

static void suffer(enum trouble trouble, int seconds)
{
    bool has_new_rate = trouble == LOW_RATE || shop.trouble == LOW_RATE;

    if (trouble == MAINTENANCE || shop.trouble == MAINTENANCE)
        pause_all(trouble == MAINTENANCE ? HOUR_MS : 0);
    for (int i = 0; i < TRACKERS && trouble != shop.trouble; i++)
        pods[i].truth.victims = 0;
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
    {BAD_RELEASE, LEVEL_CRIT, "rejects every order"},
    {EXPIRED_SECRET, LEVEL_CRIT, "401"},
    {HANGS, LEVEL_CRIT, "no answer"},
    {KAFKA_DOWN, LEVEL_CRIT, "Kafka is unavailable"},
    {MAINTENANCE, LEVEL_WARN, "paused"},
    {QUOTA, LEVEL_WARN, "quota"},
    {LOW_RATE, LEVEL_WARN, "rate limit"},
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

TEST(after_a_long_stop_an_outage_goes_on_once_its_orders_are_reported)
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
        assert_int_equal(pods[i].figures.health.level, LEVEL_CRIT);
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
    shop.are_rejections_final = true;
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

TEST(metrics_that_are_due_in_the_last_turn_of_a_stop_end_no_outage)
{
    suffer(DATABASE_DOWN, 40);
    shop.per_second = 0;
    forget_levels();
    pods->world->c.policy.metrics_interval_ms = 0;
    restart(pods, 1);
    live(20);
    assert_int_equal(pods->best, LEVEL_CRIT);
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
    shop.are_rejections_final = true;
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
    shop.are_rejections_final = true;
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

/* ---- the limits of the rules ---- */

static void begin_night(void)
{
    close_shop(NULL);
    open_shop(NULL);
    shop.per_second = 0;
    live(2);
}

static void expect_outage(size_t row, bool is_outage)
{
    for (const struct pod *p = pods; p <= watcher; p += TRACKERS) {
        enum level level = p->figures.health.level;

        if ((level == LEVEL_CRIT) != is_outage || (p->figures.processor_down_ms >= 0) != is_outage)
            fail_msg("row %zu, pod %d: %s %s", row, (int)(p - pods), level_names[level],
                     headline(p));
    }
}

TEST(without_a_success_only_the_own_errors_of_older_bad_orders_end_an_outage)
{
    static const struct {
        int bad, good;
        enum trouble first, then;
        bool are_good_refunded, goes_on;
    } rows[] = {
        {0, 3, REFUSED_CONNECTION, DATABASE_DOWN, false, true},
        {0, 3, REFUSED_CONNECTION, NONE, true, false},
        {6, 0, REFUSED_CONNECTION, NONE, false, false},
        {6, 0, REFUSED_CONNECTION, DATABASE_DOWN, false, true},
        {2, 0, REFUSED_CONNECTION, DEPLOYMENT, false, true},
        {2, 25, DATABASE_DOWN, NONE, true, false},
        {2, 25, DATABASE_DOWN, DATABASE_DOWN, true, true},
    };

    for (size_t k = 0; k < sizeof(rows) / sizeof(*rows); k++) {
        int64_t end;

        begin_night();
        for (int i = 0; i < rows[k].bad; i++)
            place_bad(0, "answered 500: no street");
        live(1);
        place(0);
        live(12);
        end = pods->world->source.partitions[0].end;
        for (int i = 0; i < rows[k].good; i++)
            place(0);
        suffer(rows[k].first, 40);
        expect_outage(k, true);
        for (int i = 0; i < rows[k].good && rows[k].are_good_refunded; i++)
            world_give_up(pods->world, 0, end + i);
        suffer(rows[k].then, 100);
        expect_outage(k, rows[k].goes_on);
        assert_int_equal(shop.all_clear_ms, 0);
    }
}

static void begin_night_with_bad_orders(int count)
{
    begin_night();
    for (int i = 0; i < count; i++)
        place_bad(0, "answered 500: no street");
    live(1);
    place(0);
    live(12);
}

/* So many new orders meet the trouble until it is CRIT, and are refunded. */
static void suffer_and_refund(enum trouble trouble, int count)
{
    int64_t end = pods->world->source.partitions[0].end;

    for (int i = 0; i < count; i++)
        place(0);
    suffer(trouble, 45);
    expect_outage(0, true);
    for (int i = 0; i < count; i++)
        world_give_up(pods->world, 0, end + i);
}

TEST(the_error_of_a_past_deployment_is_no_own_error_of_the_bad_orders)
{
    begin_night_with_bad_orders(3);
    suffer(DEPLOYMENT, 30);
    suffer(NONE, 100);
    suffer_until_critical(REFUSED_CONNECTION);
    suffer(DEPLOYMENT, 300);
    expect_outage(0, true);
}

TEST(a_watcher_sees_another_error_of_an_order_that_has_used_up_its_lines)
{
    begin_night_with_bad_orders(1);
    for (int i = 0; i < 7; i++) {
        suffer(DEPLOYMENT, 320);
        suffer(NONE, 320);
    }
    suffer(REFUSED_CONNECTION, 320);
    suffer(EXPIRED_SECRET, 100);
    expect_outage(0, true);
}

TEST(a_new_bad_order_does_not_revive_an_outage_whose_orders_were_refunded)
{
    begin_night_with_bad_orders(1);
    suffer_and_refund(DEPLOYMENT, 5);
    suffer(NONE, 100);
    expect_outage(1, false);
    place_bad(0, "answered 500: no street");
    live(30);
    expect_outage(2, false);
}

TEST(nor_does_a_rebalance)
{
    begin_night();
    suffer_and_refund(REFUSED_CONNECTION, 3);
    live(15);
    forget_levels();
    fake_source_revoke(&pods->world->source, 0, 0, false);
    live(15);
    assert_true(pods->worst < LEVEL_CRIT);
}

TEST(a_new_order_revives_it_at_once_if_the_port_is_still_closed)
{
    for (int wait = 15; wait <= 20; wait += 5) { /* one of these ends long before the metrics */
        begin_night();
        suffer_and_refund(REFUSED_CONNECTION, 3);
        live(wait);
        place(0);
        live(2);
        assert_says(pods, LEVEL_CRIT, "");
    }
}

TEST(five_different_orders_that_are_turned_away_are_an_outage)
{
    static const struct {
        const char *orders; /* each letter is an id, and + a success */
        enum trouble trouble;
        bool is_outage;
    } rows[] = {{"abcde", DEPLOYMENT, true},       {"abcde", EXPIRED_SECRET, true},
                {"abcd", DEPLOYMENT, false},       {"aabbccdd", DEPLOYMENT, false},
                {"abc+de", EXPIRED_SECRET, false}, {"abcdefg", DATABASE_DOWN, false},
                {"abcdefg", HANGS, false}};

    for (size_t k = 0; k < sizeof(rows) / sizeof(*rows); k++) {
        begin_night();
        for (const char *id = rows[k].orders; *id; id++) {
            struct text_buffer order = format_text("{\"id\":\"%c\"}", *id);

            fake_source_add_bytes(&pods->world->source, 0, id, strlen(id), order.text,
                                  strlen(order.text));
            fake_source_add(&watcher->world->source, 0, order.text);
            suffer(*id == '+' ? NONE : rows[k].trouble, 2);
        }
        assert_true(pods->figures.health.level < LEVEL_CRIT);
        live(22);
        expect_outage(k, rows[k].is_outage);
    }
}

TEST(twenty_orders_behind_a_failing_one_are_critical_unless_others_succeed)
{
    static const struct {
        enum lane_ordering ordering;
        int behind, others;
        const char *says;
    } rows[] = {{LANE_ORDER_KEY, 20, 0, "share its key"},
                {LANE_ORDER_PARTITION, 20, 0, "share its partition"},
                {LANE_ORDER_KEY, 19, 0, NULL},
                {LANE_ORDER_KEY, 30, 1, NULL}};

    for (size_t k = 0; k < sizeof(rows) / sizeof(*rows); k++) {
        begin_night();
        pods->world->policy.lane.ordering = rows[k].ordering;
        restart(pods, 1);
        suffer(SHARED_KEY, 5);
        place_bad(0, "answered 500");
        for (int i = 0; i < rows[k].behind; i++)
            place(0);
        suffer(NONE, 55);
        expect_outage(k, false);
        if (rows[k].others)
            place(0);
        live(rows[k].says ? 10 : 80);
        expect_outage(k, rows[k].says != NULL);
        if (!rows[k].says)
            continue;
        assert_says(pods, LEVEL_CRIT, rows[k].says);
        assert_says(watcher, LEVEL_CRIT, rows[k].says);
        suffer(MAINTENANCE, 2);
        assert_says(pods, LEVEL_WARN, "paused");
        assert_says(watcher, LEVEL_WARN, "paused");
    }
}

static void replace_monitor(void)
{
    announcer_release(&shop.announcer);
    shop.announcer.hold_ms = 30000;
    strbuf_reset(&shop.chat);
}

TEST(a_new_monitor_announces_the_end_of_a_recent_outage_once)
{
    static const struct {
        int lasted, before_end, after_end; /* the monitor starts so many seconds from the end */
        const char *chat;
    } rows[] = {{60, 0, 20, "OK "}, {60, 5, 0, "OK "}, {60, 0, 280, "OK "},
                {60, 0, 350, ""},   {10, 0, 20, ""},   {60, 50, 0, "CRIT OK "}};

    for (size_t k = 0; k < sizeof(rows) / sizeof(*rows); k++) {
        begin_night();
        place(0);
        suffer(REFUSED_CONNECTION, rows[k].lasted);
        suffer(NONE, rows[k].after_end);
        replace_monitor();
        suffer(REFUSED_CONNECTION, rows[k].before_end);
        suffer(NONE, 100);
        assert_string_equal(strbuf_text(&shop.chat), rows[k].chat);
        assert_true(!*rows[k].chat || has_said("Orders are processed again"));
    }
}

/* ---- drawn scenes ---- */

/* A seed draws a shop, its bad orders, a trouble, and what people do meanwhile. Each second, the
 * verdicts, the gauge and the chat are compared with what the handler has really done.
 *
 * SCENES=1000 plays so many, and FIRST_SCENE is the first seed. SHOW_SCENES=1 prints each
 * second. */

#define REPORT_MS 15000 /* until the next metrics, and the way to the watcher */
#define CHAT_MS   50000 /* its delay, and its wait for other news */

static struct scene {
    struct rng rng;
    struct strbuf story;
    int64_t begin_ms;
    bool is_wrong;
    bool may_be_outage;     /* a trouble has begun that stops all orders */
    int64_t other_alarm_ms; /* a stop, Kafka or real refusals may explain a CRIT until then */
    int64_t mended_ms;      /* when the trouble has ended, or all orders were refunded; or 0 */
    int64_t alarm_ms[PODS]; /* since when the pod has been CRIT for a real outage; or 0 */
    int64_t calm_ms;        /* since when all pods have had to be calm; or 0 */
    int64_t chat_start_ms;
} scene;

static int draw(int from, int to)
{
    return (int)rng_range(&scene.rng, from, to);
}

static void note(const char *what, int number)
{
    strbuf_addf(&scene.story, "; %d s: %s %d", (int)((now_ms() - scene.begin_ms) / 1000), what,
                number);
}

static void expect(bool is_right, const struct pod *p, const char *fault)
{
    if (is_right || scene.is_wrong)
        return;
    scene.is_wrong = true;
    note("it is wrong at pod", (int)(p - pods));
    print_error("%s: %s: %s %s\n", fault, scene.story.data, level_names[p->figures.health.level],
                headline(p));
}

static double read_gauge(const struct pod *p)
{
    static const char name[] = "\norder_tracker_processor_unavailable_seconds";
    LOCAL_STRBUF text = {0};

    openmetrics_write(&p->figures, METRICS_CLASSIC, &text);
    assert_non_null(strstr(text.data, name));
    return strtod(strchr(strstr(text.data, name), ' '), NULL);
}

static int count_left(const struct pod *p, bool are_bad)
{
    int count = 0;

    for (int64_t i = 0; i < p->world->source.partitions[p - pods].end; i++)
        count += !p->truth.orders[i].has_ended && (p->truth.orders[i].own_error != NULL) == are_bad;
    return count;
}

/* True if good orders wait because of the trouble. For the watcher, that is at any tracker. */
static bool is_down(const struct pod *p)
{
    if (p == watcher)
        return is_down(&pods[0]) || is_down(&pods[1]);
    return scene.may_be_outage && !scene.mended_ms && count_left(p, false) > 0;
}

static bool must_be_critical(const struct pod *p)
{
    int64_t grace_ms = shop.trouble == SHARED_KEY ? MINUTE_MS : 30000;

    if (p == watcher)
        return must_be_critical(&pods[0]) || must_be_critical(&pods[1]);
    return is_down(p) && p->truth.plain_ms && now_ms() - p->truth.plain_ms > grace_ms + REPORT_MS;
}

/* True if the handler has shown that the trouble is over, or if no order is left. */
static bool is_up(const struct pod *p)
{
    if (p == watcher)
        return is_up(&pods[0]) && is_up(&pods[1]);
    if (!scene.may_be_outage)
        return true;
    if (!scene.mended_ms || count_left(p, false) > 0)
        return false;
    for (int64_t i = 0; i < p->world->source.partitions[p - pods].end; i++)
        if (p->truth.orders[i].is_harmed && !p->truth.orders[i].has_ended &&
            p->truth.success_ms < p->truth.harm_ms)
            return false;
    return count_left(p, true) == 0 || p->truth.answer_ms >= p->truth.harm_ms;
}

static void check_outage(const struct pod *p, double gauge)
{
    const struct health *h = &p->figures.health;
    int64_t *alarm_ms = &scene.alarm_ms[p - pods];
    bool is_critical = h->alarms[HEALTH_PROCESSOR].problem.level == LEVEL_CRIT;

    if (must_be_critical(p)) {
        expect(h->level != LEVEL_OK, p, "OK in an outage");
        expect(h->level == LEVEL_CRIT || !p->is_flowing, p, "an outage is not CRIT");
    }
    if (!is_down(p))
        *alarm_ms = 0;
    else if (is_critical && p->is_flowing && !*alarm_ms)
        *alarm_ms = now_ms();
    if (!*alarm_ms)
        return;
    expect(h->level == LEVEL_CRIT, p, "the alarm ends early");
    expect(p->figures.processor_down_ms >= now_ms() - *alarm_ms, p, "the JSON lacks the outage");
    expect(gauge * 1000 + 1 > (double)(now_ms() - *alarm_ms), p, "the gauge lacks the outage");
}

static void check_calm(const struct pod *p, double gauge)
{
    const struct health *h = &p->figures.health;
    int64_t calm_ms = now_ms() - scene.calm_ms;

    if (!scene.calm_ms || calm_ms < 2 * REPORT_MS || !p->is_flowing)
        return;
    expect(h->alarms[HEALTH_PROCESSOR].problem.level < LEVEL_CRIT, p, "a false outage");
    expect(gauge == 0 || h->alarms[HEALTH_PROCESSOR].problem.level == LEVEL_WARN, p,
           "a false page");
    if (now_ms() > scene.other_alarm_ms)
        expect(h->level < LEVEL_CRIT, p, "a false CRIT");
}

static void check_chat(void)
{
    int64_t alarm_ms = scene.alarm_ms[TRACKERS];
    int64_t calm_ms = MAX(scene.calm_ms + 2 * REPORT_MS, scene.other_alarm_ms);
    bool is_red = shop.message.verdict == LEVEL_CRIT;

    if (shop.all_clear_ms == now_ms() && scene.may_be_outage)
        expect(scene.mended_ms &&
                   MAX(pods[0].truth.success_ms, pods[1].truth.success_ms) >= scene.mended_ms,
               watcher, "an all-clear without a success");
    if (now_ms() - scene.chat_start_ms < CHAT_MS)
        return;
    if (alarm_ms && now_ms() - alarm_ms > CHAT_MS)
        expect(is_red, watcher, "the chat lacks the outage");
    if (scene.calm_ms && now_ms() - calm_ms > CHAT_MS)
        expect(!is_red, watcher, "the chat stays red");
}

static void check_second(void)
{
    if (!is_up(watcher) || shop.trouble == KAFKA_DOWN)
        scene.calm_ms = 0;
    else if (!scene.calm_ms)
        scene.calm_ms = now_ms();
    for (const struct pod *p = pods; p < pods + PODS; p++) {
        double gauge = read_gauge(p);

        if (getenv("SHOW_SCENES"))
            print_error("%d s, pod %d, gauge %.0f: %s %s\n",
                        (int)((now_ms() - scene.begin_ms) / 1000), (int)(p - pods), gauge,
                        level_names[p->figures.health.level], headline(p));
        check_outage(p, gauge);
        check_calm(p, gauge);
    }
    check_chat();
}

/* Good orders pass between them. */
static void draw_bad_orders(void)
{
    static const char *const errors[] = {"answered 500: no street", "answered 500: no price",
                                         "answered 504: the provider is late"};
    int count = draw(0, 1) ? draw(1, 7) : 0;
    int last_error = draw(0, 2);

    note("bad orders", count);
    for (int i = 0; i < count; i++) {
        for (int32_t partition = 0; partition < TRACKERS; partition++)
            place_bad(partition, errors[draw(0, last_error)]);
        live(2);
    }
    if (count > 0 && shop.is_off) /* it refuses them */
        scene.other_alarm_ms = INT64_MAX;
}

static void refund(bool only_bad)
{
    note("refunds; only of bad orders", only_bad);
    for (struct pod *p = pods; p < watcher; p++)
        for (int64_t i = 0; i < p->world->source.partitions[p - pods].end; i++)
            if (!p->truth.orders[i].has_ended && (p->truth.orders[i].own_error || !only_bad))
                world_give_up(p->world, (int32_t)(p - pods), i);
}

/* A tracker that has not reported the outage yet begins to count again. */
static void draw_restart(void)
{
    int first = draw(0, TRACKERS);
    int count = draw(1, PODS - first);

    note("restart from pod", first);
    note("pods", count);
    for (int i = first; i < first + count; i++)
        if (!must_be_critical(&pods[i]))
            pods[i].truth.plain_ms = 0;
    restart(&pods[first], count);
    if (scene.calm_ms)
        scene.calm_ms = MAX(scene.calm_ms, now_ms() - (scene.may_be_outage ? 0 : MINUTE_MS));
    live(draw(5, 40));
}

static void begin_trouble(enum trouble trouble, int seconds)
{
    static const bool stops_all[LOW_RATE + 1] = {
        [DEPLOYMENT] = true,    [REFUSED_CONNECTION] = true,
        [DATABASE_DOWN] = true, [EXPIRED_SECRET] = true,
        [HANGS] = true,         [SHARED_KEY] = true};

    note("trouble", (int)trouble);
    scene.may_be_outage = stops_all[trouble];
    if (trouble == BAD_RELEASE || shop.is_off)
        scene.other_alarm_ms = INT64_MAX;
    suffer(trouble, 0);
    for (int32_t partition = 0; trouble == SHARED_KEY && partition < TRACKERS; partition++)
        place_bad(partition, "answered 500: no such article");
    live(seconds);
}

static enum trouble draw_trouble(void)
{
    enum trouble trouble = draw(0, 4) ? (enum trouble)draw(NONE, LOW_RATE) : REFUSED_CONNECTION;
    bool needs_http = trouble == DEPLOYMENT || trouble == EXPIRED_SECRET || trouble == QUOTA;

    if (needs_http && shop.is_command)
        return DATABASE_DOWN;
    return trouble == SHARED_KEY && shop.is_off ? HANGS : trouble;
}

static void draw_course(void)
{
    enum trouble trouble = draw_trouble();
    bool is_watcher_away = trouble != KAFKA_DOWN && draw(0, 4) == 0;

    note("watchers away", is_watcher_away);
    if (is_watcher_away) {
        scene.chat_start_ms = INT64_MAX;
        stop(watcher, 1);
    }
    begin_trouble(trouble, draw(0, 2) ? draw(40, 160) : 10);
    if (draw(0, 1)) {
        note("orders from now on", 0);
        shop.per_second = shop.every_seconds = 0;
    }
    if (trouble == REFUSED_CONNECTION && draw(0, 1))
        begin_trouble(DATABASE_DOWN, draw(30, 90));
    if (is_watcher_away) {
        note("watchers away", 0);
        start(watcher);
        scene.chat_start_ms = now_ms() + CHAT_MS;
        live(CHAT_MS / 1000);
    }
    for (int i = draw(0, trouble == KAFKA_DOWN ? 0 : 2); i > 0; i--)
        draw_restart();
}

static void draw_end(void)
{
    bool must_refund = shop.trouble == SHARED_KEY;

    note("trouble", NONE);
    scene.mended_ms = now_ms();
    for (int i = 0; i < PODS && shop.trouble == KAFKA_DOWN; i++)
        log_plain(&pods[i].world->log_port, EVENT_KAFKA_AVAILABLE, NULL);
    if (must_refund || (!shop.is_off && draw(0, 2) == 0))
        refund(draw(0, 1));
    suffer(NONE, draw(4, 25));
    if (draw(0, 2) == 0) {
        note("new monitors", 1);
        scene.chat_start_ms = now_ms();
        replace_monitor();
    }
    if (draw(0, 3) == 0)
        draw_restart();
    while (!scene.calm_ms || now_ms() - MAX(scene.calm_ms, scene.mended_ms) < 2 * CHAT_MS) {
        expect(now_ms() - scene.mended_ms < 20 * MINUTE_MS, watcher, "orders are left");
        if (scene.is_wrong)
            return;
        live(1);
    }
}

static bool play_scene(int seed)
{
    bool is_command, is_off;

    scene = (struct scene){0};
    rng_seed(&scene.rng, (uint64_t)seed);
    is_command = draw(0, 3) == 0;
    is_off = draw(0, 3) == 0;
    close_shop(NULL);
    open_shop_with(is_command, is_off);
    strbuf_addf(&scene.story, "scene %d%s%s", seed, is_command ? ", a command" : "",
                is_off ? ", keep_trying: off" : "");
    scene.begin_ms = now_ms();
    shop.each_second = check_second;
    draw_bad_orders();
    if (draw(0, 2) > 0) {
        shop.per_second = 0;
        shop.every_seconds = draw(0, 3) ? draw(4, 30) : 0;
        note("a quiet shop; seconds between its orders", shop.every_seconds);
    }
    live(draw(1, 40));
    draw_course();
    draw_end();
    strbuf_release(&scene.story);
    return !scene.is_wrong;
}

static int number_in(const char *variable, int usual)
{
    const char *text = getenv(variable);

    return text ? (int)strtol(text, NULL, 10) : usual;
}

TEST(in_drawn_scenes_the_verdict_the_gauge_and_the_chat_follow_the_handler)
{
    int wrong = 0;

    for (int i = 0; i < number_in("SCENES", 20); i++)
        wrong += !play_scene(number_in("FIRST_SCENE", 1) + i);
    assert_int_equal(wrong, 0);
}
