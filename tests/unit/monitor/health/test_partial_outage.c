/* The figures while only some events fail. A real flow writes the journal and the log, and the
 * monitor's figures are compared with what the endpoint has done. */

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

/* What the endpoint does with the payments that it cannot book. */
enum trouble { NONE, ERROR_500, HANG, ERROR_422, SLOW };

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
static size_t followed; /* batches of the journal */
static int sent;        /* events */

/* ---- the shop ---- */

static struct fake_answer decide(void *ctx, const struct attempt *a)
{
    int number = (int)strtol(a->order->id, NULL, 10);
    bool is_payment = strtol(a->order->status, NULL, 10) == PAID;
    struct fake_answer answer = {.later = true, .after_ms = 2};

    (void)ctx;
    switch (is_payment && number % shop.every == 0 ? shop.trouble : NONE) {
    case NONE:
        break;
    case ERROR_500:
        answer.kind = ATTEMPT_RETRY;
        break;
    case HANG:
        answer.kind = ATTEMPT_RETRY;
        answer.reason = RECORD_TIMEOUT;
        answer.hint = HINT_NO_ANSWER;
        answer.after_ms = TIMEOUT_MS;
        break;
    case ERROR_422:
        answer.kind = ATTEMPT_REJECT;
        break;
    case SLOW:
        answer.after_ms = 3000;
        break;
    }
    answer.handler_ms = answer.after_ms;
    return answer;
}

static void follow_log(void *self, const struct log_entry *entry)
{
    (void)self;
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
    sent = 0;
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

static int close_shop(void **state)
{
    (void)state;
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
    char key[20], value[100];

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
        worst = MAX(worst, figures.health.findings[HEALTH_LATENCY].level);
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
        {"too few for the alarm hang, and become dead letters", {HANG, 150, 10, false, 0}, false},
        {"orders wait for the only place", {HANG, 7, 2, true, 1}, true},
        {"events wait for a slow one of their order", {SLOW, 7, 10, true, 0}, true},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        open_shop(cases[i].shop);
        shop.trouble = NONE;
        live(65);
        shop.trouble = cases[i].shop.trouble;
        if ((worst_latency(90) >= LEVEL_WARN) != cases[i].is_delayed)
            fail_msg("%s: %s", cases[i].name, figures.health.findings[HEALTH_LATENCY].text);
        close_shop(state);
    }
}

TEST(the_released_latency_still_ends_at_the_line)
{
    open_shop((struct shop){HANG, 21, 10, true, 0});
    live(70);
    assert_true(reported("latency_ms", "p99") > TIMEOUT_MS / 2);
    assert_true(reported("answer_latency_ms", "p99") < 200);
}

TEST(the_time_of_the_handler_leaves_out_the_attempts_without_an_answer)
{
    const char *cause = figures.health.findings[HEALTH_LATENCY].cause;

    open_shop((struct shop){HANG, 7, 2, true, 1});
    live(95);
    if (!strstr(cause, ", the handler takes 2 ms, and 2 recent attempts got no answer"))
        fail_msg("%s", figures.health.findings[HEALTH_LATENCY].text);
    assert_true(reported("processor", "handler_ms") > 100);
}
