#include <locale.h>
#include <math.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/rng.h"
#include "base/strbuf.h"
#include "base/utf8.h"
#include "monitor/health/concerns.h"
#include "monitor/health/figures.h"
#include "monitor/health/health.h"
#include "monitor/screen/describe.h"
#include "monitor/screen/paint.h"
#include "monitor/screen/panel.h"
#include "record/lines/journal_line_write.h"
#include "support/facts.h"
#include "support/feed_log.h"
#include "support/test.h"
#include "support/traced_shop.h"
#include "support/usual_settings.h"

/* Compares screens with files: golden/NAME.txt has the screens of one situation. After an
 * intended change UPDATE_GOLDEN=1 writes the files again; read the difference before you commit
 * it. */

#define NOW INT64_C(1795367071402) /* 2026-11-22T17:04:31.402Z */

struct stage {
    struct flow_summary *flow;
    struct stored_journal stored; /* not used for a trace: the shop has one */
    struct figures_settings settings;
    struct figures figures;
    struct figures at_stop;
    struct verdict verdict;
    struct ui ui;
    int64_t now_ms;
    int64_t next_offset[6];
};

static void stage_init(struct stage *s)
{
    *s = (struct stage){
        .flow = flow_summary_new(1000, 100), .settings = usual_settings, .now_ms = NOW};
    stored_journal_open(&s->stored, NULL);
    stored_journal_buffer(&s->stored);
    ui_init(&s->ui);
    s->flow->events_reader.path = "./tracker.events";
    s->flow->log_reader.path = "./tracker.log";
}

static void stage_release(struct stage *s)
{
    figures_release(&s->figures);
    figures_release(&s->at_stop);
    ui_release(&s->ui);
    flow_summary_free(s->flow);
    stored_journal_close(&s->stored);
}

static void open_files(struct stage *s)
{
    s->flow->events_reader.state = s->flow->log_reader.state = READER_OPEN;
    s->flow->events_reader.was_at_end = s->flow->log_reader.was_at_end = true;
    s->flow->events_reader.size = INT64_C(29300000000);
    s->flow->log_reader.size = 18000000;
}

static void feed(struct stage *s, const struct record_line *r)
{
    struct strbuf text = {0};
    struct journal_line line;
    struct place place = {.tracker = s->flow->number};

    journal_line_write(r, &text);
    assert_int_equal(journal_line_parse(&line, text.data, text.len - 1), 0);
    flow_summary_event(s->flow, &line, &place, s->now_ms);
    stored_journal_add(&s->stored, text.data);
    strbuf_release(&text);
}

/* Feeds one record; every `bad_every`-th one cannot be decoded. */
static void feed_message(struct stage *s, struct rng *rng, int64_t at_ms, int number, int bad_every)
{
    static const char *const errors[] = {"unexpected end of JSON input", "invalid UTF-8 at byte 17",
                                         "invalid UTF-8 at byte 1187"};
    char order[256];
    char id[40];
    int32_t p = (int32_t)rng_range(rng, 0, 5);
    struct order_facts facts;
    struct record_line r = {
        .timestamp_ms = at_ms,
        .message.topic = "orders",
        .message.partition = p,
        .message.offset = 2246000 + 100 * p + s->next_offset[p]++,
        .message.value = order,
        .message.timestamp_ms = at_ms,
        .attempts = 1,
        .latency_ms = rng_range(rng, 8, 60) + (rng_range(rng, 0, 99) == 0 ? 90 : 0),
        .with_order = true,
    };

    snprintf(id, sizeof(id), "%04x0000-0000-4000-8000-0000000000%02x", number % 65536,
             number % 256);
    r.message.value_len = (size_t)snprintf(
        order, sizeof(order),
        "{\"status\":\"pending\",\"customer_info\":{\"customer_id\":\"%s\"},\"total\":%d.50,"
        "\"currency\":\"EUR\"}",
        number % 7 == 6 ? "注文 café" : "client07", (int)rng_range(rng, 2, 40));
    decode_line(&r, &facts, id);
    if (bad_every && number % bad_every == 0) {
        facts = (struct order_facts){.time_ms = -1};
        r.error = errors[number / bad_every % 3];
        r.outcome = RECORD_DEAD_LETTERED;
        r.reason = RECORD_DESERIALIZE;
        r.dlq_topic = "orders-dlq";
    }
    feed(s, &r);
}

/* Feeds two minutes of traffic that ended `quiet_ms` ago. */
static void feed_traffic(struct stage *s, int64_t quiet_ms, int bad_every)
{
    struct rng rng;
    int number = 1;

    rng_seed(&rng, 17);
    open_files(s);
    for (int64_t back = 120; back >= 0; back--) {
        int64_t second = (NOW - quiet_ms) / 1000 * 1000 - back * 1000;
        int count = (int)rng_range(&rng, 14, 24);

        if (back > 40 && back < 48)
            count = 0;
        if (back % 30 == 2)
            feed_log(
                s->flow, second, "INFO", "periodic metrics",
                "{\"messages_received\":2400,\"messages_processed\":2399,\"messages_failed\":1,"
                "\"lag\":37,\"processor_in_flight\":7,\"processor_ms\":{\"p50\":4,\"p99\":12},"
                "\"head_of_line_ms\":20,\"head_of_line_partition\":3,"
                "\"head_of_line_offset\":2246300,"
                "\"partitions\":[{\"partition\":3,\"offset\":2246300,"
                "\"high_watermark\":2246321,\"lag\":21},{\"partition\":5,\"offset\":2246500,"
                "\"high_watermark\":2246516,\"lag\":16}]}");
        for (int i = 0; i < count; i++)
            feed_message(s, &rng, second + i * 1000 / 24, number++, bad_every);
    }
    feed_log(s->flow, (NOW - quiet_ms) / 1000 * 1000 - 1500, "WARN",
             "broker 2 disconnected, reconnecting", "{\"attempt\":1}");
}

/* Reads the journal and sums it up, which takes longer than painting. */
static void take_answers(struct stage *s)
{
    if (s->stored.store)
        s->flow->answers = stored_journal_take(&s->stored, s->now_ms);
}

/* For many screens of a journal that has not changed since take_answers. */
static void paint_again(struct stage *s, int width, int height, bool ascii, struct strbuf *out)
{
    struct screen screen;
    struct view view = {
        .figures = &s->figures,
        .ui = &s->ui,
        .verdict = &s->verdict,
        .waited_ms = 42000,
        .read_rate = 8e8,
    };

    figures_take(&s->figures, s->flow, &s->settings, s->now_ms);
    figures_take_services(&s->figures,
                          store_answers((s->stored.store ? s->stored : shop.stored).store));
    s->ui.is_trace = s->figures.services != NULL;
    health_take(&s->figures);
    view.tiles = figures_take_at_stop(&s->at_stop, &s->figures);
    verdict_update(&s->verdict, s->figures.health.level, true, s->now_ms);
    screen_init(&screen, width, height, ascii);
    paint(&screen, &view);
    screen_text(&screen, out);
    screen_release(&screen);
}

static void paint_text(struct stage *s, int width, int height, bool ascii, struct strbuf *out)
{
    take_answers(s);
    paint_again(s, width, height, ascii, out);
}

static void read_file(const char *path, struct strbuf *out)
{
    FILE *f = fopen(path, "re");
    char block[4096];
    size_t n;

    if (!f)
        return;
    while ((n = fread(block, 1, sizeof(block), f)) > 0)
        strbuf_add(out, block, n);
    fclose(f);
}

static void write_file(const char *path, const struct strbuf *text)
{
    FILE *f = fopen(path, "we");

    assert_non_null(f);
    assert_int_equal(fwrite(text->data, 1, text->len, f), text->len);
    assert_int_equal(fclose(f), 0);
}

/* Returns where the character with byte `i` starts. */
static size_t start_of(const char *text, size_t i)
{
    while (i > 0 && ((unsigned char)text[i] & 0xc0) == 0x80)
        i--;
    return i;
}

/* Returns how many bytes of the line to show: cmocka would cut a long message, even within a
 * character. */
static int piece(const char *text)
{
    size_t len = strcspn(text, "\n");

    return (int)(len > 300 ? start_of(text, 300) : len);
}

static void fail_at_difference(const char *path, const char *got, const char *wanted)
{
    int line = 1;
    size_t i = 0;

    for (; got[i] && got[i] == wanted[i]; i++)
        line += got[i] == '\n';
    for (int n = 0; n < 30 && i > 0 && got[i - 1] != '\n'; n++)
        i = start_of(got, i - 1);
    fail_msg("%s differs in line %d:\n  is     ...%.*s...\n  wanted ...%.*s...", path, line,
             piece(got + i), got + i, piece(wanted + i), wanted + i);
}

static const struct {
    int width, height;
    bool ascii, only_live;
} sizes[] = {
    {200, 60, false, true}, {200, 60, true, true},  {120, 40, false, false}, {80, 24, false, false},
    {80, 24, true, false},  {160, 45, false, true}, {76, 20, false, true},   {40, 8, false, false},
    {24, 3, false, false},  {1, 1, false, false},
};

static void compare_text(const struct strbuf *got, const char *name)
{
    LOCAL_STRBUF wanted = {0};
    char path[96];

    snprintf(path, sizeof(path), "tests/unit/monitor/screen/golden/%s.txt", name);
    if (getenv("UPDATE_GOLDEN"))
        write_file(path, got);
    read_file(path, &wanted);
    if (strcmp(strbuf_text(got), strbuf_text(&wanted)) != 0)
        fail_at_difference(path, strbuf_text(got), strbuf_text(&wanted));
}

static void compare(struct stage *s, const char *name)
{
    LOCAL_STRBUF got = {0};

    for (size_t i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
        if (sizes[i].only_live && strcmp(name, "live") != 0 && strcmp(name, "trackers") != 0 &&
            strcmp(name, "trace") != 0)
            continue;
        strbuf_addf(&got, "%s%dx%d%s\n", i ? "\n" : "", sizes[i].width, sizes[i].height,
                    sizes[i].ascii ? " ascii" : "");
        paint_text(s, sizes[i].width, sizes[i].height, sizes[i].ascii, &got);
    }
    compare_text(&got, name);
}

TEST(waiting)
{
    struct stage s;

    stage_init(&s);
    s.flow->log_reader.state = READER_OPEN;
    s.flow->log_reader.was_at_end = true;
    compare(&s, "waiting");
    stage_release(&s);
}

TEST(live)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    compare(&s, "live");
    stage_release(&s);
}

TEST(trace)
{
    struct stage s = {0};

    shop_begin(state);
    SHOP_TOPICS({.name = "orders"}, {.name = "payments"},
                {.name = "payments-dlt", TOPIC_DEAD_LETTER, "payments"});
    for (int i = 0; i < 40; i++) {
        struct text_buffer id = format_text("%d", 1000 + i);
        struct shop_record paid;

        RECORD("orders", id.text, "created");
        shop.now_ms += SECONDS(2);
        paid = RECORD("payments", id.text, "paid");
        if (i % 9 == 1)
            DEAD_LETTER("payments-dlt", paid, .topic = NAMED, .error = "address has no postcode");
        GROUP("payment", 2, "orders", AT_END);
        GROUP("mail", i < 12, "orders", i < 12 ? AT_END : 12);
        GROUP("com.example.logistics.shipping-注文", 1, "payments", i);
        shop.now_ms += SECONDS(30);
    }
    shop_take();
    s = (struct stage){.flow = shop.flow, .settings = usual_settings, .now_ms = shop.now_ms};
    ui_init(&s.ui);
    compare(&s, "trace");
    s.flow = NULL;
    stage_release(&s);
    shop_end(state);
}

TEST(warn)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 15);
    compare(&s, "warn");
    stage_release(&s);
}

TEST(stale)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 95000, 0);
    compare(&s, "stale");
    stage_release(&s);
}

TEST(stopped)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 389000, 0);
    feed_log(s.flow, NOW - 388000, "INFO", "tracker stopped", "{\"drained\":true}");
    compare(&s, "stopped");
    stage_release(&s);
}

/* A killed tracker: its lock is free, and its log has no last line about a stop. */
TEST(gone)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 389000, 0);
    s.flow->events_reader.writer = WRITER_GONE;
    s.flow->events_reader.writer_gone_ms = 388000;
    compare(&s, "gone");
    stage_release(&s);
}

TEST(a_stop_too_long_ago_to_be_counted_is_not_shown_frozen)
{
    struct stage s;
    struct strbuf out = {0};

    stage_init(&s);
    feed_traffic(&s, 1200000, 0);
    feed_log(s.flow, NOW - 1199000, "INFO", "tracker stopped", "{\"drained\":true}");
    paint_text(&s, 80, 24, false, &out);
    assert_non_null(strstr(strbuf_text(&out), "STOPPED"));
    assert_null(strstr(strbuf_text(&out), "frozen"));
    strbuf_release(&out);
    stage_release(&s);
}

TEST(catching_up)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    s.flow->events_reader.was_at_end = false;
    s.flow->events_reader.behind = INT64_C(11400000000);
    s.flow->events_reader.behind_ms = 4200;
    compare(&s, "catching_up");
    stage_release(&s);
}

TEST(rotated)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    s.flow->events_reader.rotations = 1;
    ui_notice(&s.ui, NOW + 30000, "./tracker.events rotated; the old file was read to its end");
    compare(&s, "rotated");
    stage_release(&s);
}

TEST(paused)
{
    struct stage s;
    struct rng rng;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    ui_press(&s.ui, s.flow, ' ', 8);
    ui_press(&s.ui, s.flow, 'j', 8);
    ui_press(&s.ui, s.flow, 'j', 8);
    rng_seed(&rng, 1);
    for (int i = 0; i < 214; i++)
        feed_message(&s, &rng, NOW - 300, 60000 + i, 0);
    compare(&s, "paused");
    stage_release(&s);
}

TEST(filter)
{
    struct stage s;
    const char *keys = "/UTF-8";

    stage_init(&s);
    feed_traffic(&s, 0, 15);
    for (const char *k = keys; *k; k++)
        ui_press(&s.ui, s.flow, *k, 8);
    compare(&s, "filter");
    stage_release(&s);
}

TEST(help)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    ui_press(&s.ui, s.flow, '?', 8);
    compare(&s, "help");
    stage_release(&s);
}

TEST(partitions)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 15);
    ui_press(&s.ui, s.flow, 'p', 8);
    compare(&s, "partitions");
    stage_release(&s);
}

TEST(errors)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 15);
    ui_press(&s.ui, s.flow, 'x', 8);
    compare(&s, "errors");
    stage_release(&s);
}

static struct flow_summary *join(struct stage *s, struct flow_summary *whole, const char *name)
{
    struct flow_summary *part = flow_summary_new(1000, 100);

    part->name = part->events_reader.path = part->log_reader.path = name;
    flow_summary_join(whole, part);
    s->flow = part;
    return part;
}

/* One tracker stopped and released its partitions. The journal of the other one continues from
 * there. */
static void two_trackers(struct stage *s, void (*then)(struct stage *s, const char *name),
                         const char *name)
{
    struct flow_summary *whole;
    struct flow_summary *us;
    struct flow_summary *eu;

    stage_init(s);
    whole = s->flow;
    us = join(s, whole, "us");
    feed_traffic(s, 60000, 15);
    feed_log(s->flow, NOW - 59000, "INFO", "tracker stopped", "{\"drained\":true}");
    eu = join(s, whole, "tracker-eu-west-1");
    feed_traffic(s, 0, 0);
    flow_summary_sum_readers(whole);
    s->flow = whole;
    then(s, name);
    stage_release(s);
    flow_summary_free(us);
    flow_summary_free(eu);
}

static void press_t_and_compare(struct stage *s, const char *name)
{
    ui_press(&s->ui, s->flow, 't', 8);
    compare(s, name);
}

TEST(trackers)
{
    struct stage s;

    two_trackers(&s, press_t_and_compare, "trackers");
}

static void assert_shows(struct stage *s, int width, int height, const char *text)
{
    struct strbuf out = {0};

    paint_text(s, width, height, false, &out);
    if (!strstr(strbuf_text(&out), text))
        fail_msg("\"%s\" is not in\n%s", text, strbuf_text(&out));
    strbuf_release(&out);
}

/* The same, but one blank in `text` stands for any number: columns spread with the width. */
static void assert_says(struct stage *s, int width, int height, const char *text)
{
    LOCAL_STRBUF screen = {0};
    LOCAL_STRBUF words = {0};

    paint_text(s, width, height, false, &screen);
    for (const char *p = screen.data; *p; p++)
        if (*p != ' ' || p[1] != ' ')
            strbuf_addc(&words, *p == '\n' ? ' ' : *p);
    for (char *p = words.data; (p = strstr(p, "  "));)
        memmove(p, p + 1, strlen(p));
    if (!strstr(words.data, text))
        fail_msg("\"%s\" is not in\n%s", text, words.data);
}

static void has_no_command_in_details(struct stage *s, const char *)
{
    LOCAL_STRBUF details = {0};

    ui_press(&s->ui, s->flow, 't', 8);
    assert_shows(s, 120, 40, "[f] lists the latest refusals");
    s->ui.lists[PANEL_TRACKERS].cursor = 0;
    describe_chosen(&(struct view){.figures = &s->figures, .ui = &s->ui}, &details);
    assert_has(details.data, "[f] lists the latest refusals");
}

TEST(the_alarms_in_the_details_of_a_tracker_name_keys_too)
{
    struct stage s;

    two_trackers(&s, has_no_command_in_details, NULL);
}

static void is_calm(struct stage *s, const char *)
{
    assert_shows(s, 80, 24, "[+ OK]  LIVE");
    assert_shows(s, 80, 24, "\n - us: The tracker was stopped and has not run since 17:03");
}

TEST(one_of_several_trackers_that_somebody_stopped_is_no_alarm)
{
    struct stage s;

    two_trackers(&s, is_calm, NULL);
}

/* Returns the row of the screen, from 0 on, in which the text first appears. */
static int row_with(struct stage *s, int width, int height, const char *text)
{
    LOCAL_STRBUF out = {0};
    int row = 0;

    assert_shows(s, width, height, text);
    paint_text(s, width, height, false, &out);
    for (const char *at = strstr(out.data, text); at > out.data; at--)
        row += at[-1] == '\n';
    return row;
}

static void has_the_essentials(struct stage *s, const char *)
{
    strcpy(s->ui.outcome, "an outcome");
    s->ui.outcome_until_ms = NOW + 30000;
    ui_notice(&s->ui, NOW + 30000, "a notice");
    assert_says(s, 80, 24, "events 10 s 19/s");
    assert_says(s, 80, 24, "success rate 99.90 %");
    assert_says(s, 80, 24, "waiting (lag) 37");
    assert_says(s, 80, 24, "refused (DLQ) ");
    assert_says(s, 80, 24, "0883…83");
    assert_says(s, 80, 24, "WARN broker 2 disconnected");
    assert_says(s, 80, 24, " more: [a] shows all");
    assert_int_equal(row_with(s, 80, 24, "╭─ Orders"), 4);
    assert_int_equal(row_with(s, 200, 60, "╭─ Orders"), 4);
}

TEST(alarms_take_three_rows_and_leave_rates_events_and_log_on_the_first_screen)
{
    struct stage s;

    two_trackers(&s, has_the_essentials, NULL);
}

TEST(a_panel_leaves_the_rows_that_it_does_not_fill_to_the_events)
{
    struct rng rng;
    struct stage s;

    stage_init(&s);
    open_files(&s);
    feed_log(s.flow, NOW - 900, "INFO", "tracker started", "{}");
    rng_seed(&rng, 1);
    feed_message(&s, &rng, NOW - 500, 1, 0);
    assert_int_equal(row_with(&s, 80, 24, "l Log"), 24 - 1 - 3);
    assert_int_equal(row_with(&s, 120, 40, "x Refused (DLQ)"), 40 - 1 - 3 - 4);
    ui_press(&s.ui, s.flow, 'p', 8);
    assert_int_equal(row_with(&s, 80, 24, "e Events"), row_with(&s, 80, 24, "[Partitions]") + 4);
    ui_press(&s.ui, s.flow, UI_KEY_ESCAPE, 8);
    assert_shows(&s, 80, 24, "[Events]");
    stage_release(&s);
}

TEST(the_log_gets_more_rows_while_it_is_active)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    for (int i = 1; i <= 12; i++)
        feed_log(s.flow, NOW - 100, "INFO", format_text("line %d.", i).text, "{}");
    ui_press(&s.ui, s.flow, 'l', 8);
    assert_shows(&s, 80, 24, "line 1.");
    assert_shows(&s, 120, 50, "line 1.");
    stage_release(&s);
}

TEST(the_screen_leads_with_the_same_alarm_as_the_page)
{
    struct problems problems = {0};
    struct concerns page = {0};
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 3000, 2);
    feed_log(s.flow, NOW - 1000, "INFO", "tracker stopped", "{\"drained\":true}");
    assert_int_equal(row_with(&s, 120, 40, "The tracker was stopped"), 1);
    problems_take(&problems, &s.figures);
    concerns_take(&page, &s.figures, &problems);
    assert_true(page.count > 1);
    assert_int_equal(row_with(&s, 120, 40, page.items[0].what), 1);
    concerns_release(&page);
    problems_release(&problems);
    stage_release(&s);
}

/* True if the key has an effect on the first screen. */
static bool has_effect(struct stage *s, int key)
{
    struct ui ui, before;
    bool has_changed;

    ui_init(&ui);
    ui.panel = key == 'e' ? PANEL_LOGS : PANEL_EVENTS;
    before = ui;
    has_changed = ui_press(&ui, s->flow, key, 8) != UI_NOTHING;
    has_changed |= ui.panel != before.panel || ui.sheet || ui.work || ui.is_typing;
    has_changed |= ui.is_zoomed || ui.only_failures || ui.sort != before.sort;
    has_changed |= ui.lists[PANEL_EVENTS].held != NULL;
    ui_release(&ui);
    return has_changed;
}

TEST(the_first_page_of_the_help_has_every_key_and_the_everyday_ones_first)
{
    LOCAL_STRBUF help = {0};
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    ui_press(&s.ui, s.flow, '?', 8);
    assert_int_equal(row_with(&s, 80, 24, "│ Everyday keys"), 2);
    paint_text(&s, 80, 24, false, &help);
    strbuf_cut(&help, (size_t)(strstr(help.data, "╰") - help.data));
    for (int key = '!'; key <= '~'; key++) {
        bool is_digit = key >= '1' && key <= '7';

        if (has_effect(&s, key) || strchr("stG", key)) /* these need another situation */
            assert_has(help.data, is_digit ? "1-7" : format_text(" %c ", key).text);
    }
    assert_has(help.data, "[*]");
    assert_shows(&s, 60, 40, "More lists");
    stage_release(&s);
}

TEST(an_empty_list_says_why)
{
    const struct place place = {0};
    struct stage s;

    stage_init(&s);
    open_files(&s);
    feed_log(s.flow, NOW - 1000, "INFO", "tracker started", "{}");
    s.flow->events_reader.state = READER_WAITING;
    assert_shows(&s, 80, 24, "./tracker.events: not found");
    s.flow->events_reader.state = READER_OPEN;
    assert_shows(&s, 80, 24, "./tracker.events has no event yet");
    flow_summary_bad_event(s.flow, "{", 1, &place, false, NOW);
    ui_press(&s.ui, s.flow, 'x', 8);
    assert_shows(&s, 80, 24, "no refusal is open");
    ui_press(&s.ui, s.flow, 'p', 8);
    assert_shows(&s, 80, 24, "./tracker.events has no event yet");
    ui_press(&s.ui, s.flow, 'l', 8);
    ui_press(&s.ui, s.flow, 'f', 8);
    assert_shows(&s, 80, 24, "no WARN or ERROR among 1 line   [Esc] shows all");
    for (const char *k = "/xyz\n"; *k; k++)
        ui_press(&s.ui, s.flow, *k, 8);
    assert_shows(&s, 80, 24, "no WARN or ERROR with \"xyz\" among the latest 1   [Esc] shows all");
    stage_release(&s);
}

TEST(a_trace_without_a_dead_letter_topic_does_not_claim_that_no_refusal_is_open)
{
    struct stage s = {0};

    shop_begin(state);
    SHOP_TOPICS({.name = "orders"});
    RECORD("orders", "1", "created");
    GROUP("payment", 1, "orders", AT_END);
    shop_take();
    s = (struct stage){.flow = shop.flow, .settings = usual_settings, .now_ms = shop.now_ms};
    ui_init(&s.ui);
    ui_press(&s.ui, s.flow, 'x', 8);
    assert_shows(&s, 80, 24, "refusals are unknown without a dead letter topic");
    s.flow = NULL;
    stage_release(&s);
    shop_end(state);
}

TEST(an_id_is_cut_between_characters)
{
    static const char *const ids[][2] = {{"8f3a0000-0000-4000-8000-0000000000c1", "8f3a…c1"},
                                         {"Café-Berlin-2024-0017", "Café…17"},
                                         {"注文番号二〇二四年十二月", "注文…月"},
                                         {"注文番号二〇二四", "注文番号二〇二四"},
                                         {"SO-2026-00012345", "SO-2026-00012345"}};

    for (size_t i = 0; i < sizeof(ids) / sizeof(ids[0]); i++) {
        const struct order_facts facts = {.is_decoded = true, .id = ids[i][0], .time_ms = -1};
        const struct record_line r = {
            .timestamp_ms = NOW - 5000, .message.topic = "orders", .order = &facts, .attempts = 1};
        char shown[64];
        struct stage s;

        stage_init(&s);
        open_files(&s);
        feed(&s, &r);
        snprintf(shown, sizeof(shown), "%s ", ids[i][1]);
        assert_shows(&s, 80, 24, shown);
        snprintf(shown, sizeof(shown), "%s ", ids[i][0]);
        assert_shows(&s, 120, 40, shown);
        stage_release(&s);
    }
}

TEST(times_are_as_people_say_them)
{
    struct stage s;

    stage_init(&s);
    open_files(&s);
    for (int i = 0; i < 300; i++) {
        struct record_line r = {.timestamp_ms = NOW - 5000,
                                .message.topic = "orders",
                                .message.offset = i,
                                .order = &(struct order_facts){.is_decoded = true},
                                .attempts = 1,
                                .latency_ms = i < 150 ? 8000 : 7062926};

        feed(&s, &r);
    }
    assert_says(&s, 90, 24, "done after 8.0 s, 99 % in 1h57m25s");
    assert_says(&s, 80, 24, " 1h57m42s ");
    stage_release(&s);
}

/* Feeds an order that failed for good. */
static void feed_refused(struct stage *s, const char *topic, const char *id)
{
    const struct record_line r = {.timestamp_ms = NOW - 5000,
                                  .message.topic = topic,
                                  .message.partition = 1,
                                  .message.offset = 7,
                                  .order = &(struct order_facts){.is_decoded = true, .id = id},
                                  .attempts = 3,
                                  .outcome = RECORD_DEAD_LETTERED,
                                  .reason = RECORD_PROCESS,
                                  .dlq_topic = "orders-dlq",
                                  .error = "no VAT number"};

    feed(s, &r);
}

TEST(a_long_status_leaves_amount_and_customer_of_the_other_orders)
{
    static const char *const statuses[] = {"paid", "waits for the answer of the warehouse"};
    struct stage s;

    stage_init(&s);
    open_files(&s);
    for (int i = 0; i < 2; i++) {
        char order[200];
        struct order_facts facts;
        struct record_line r = {.timestamp_ms = NOW - 5000,
                                .message = {.topic = "orders", .offset = i, .value = order},
                                .attempts = 1,
                                .with_order = true};

        r.message.value_len =
            (size_t)snprintf(order, sizeof(order),
                             "{\"status\":\"%s\",\"customer_info\":{\"customer_id\":\"client0%d\"},"
                             "\"total\":5.50,\"currency\":\"EUR\"}",
                             statuses[i], i);
        decode_line(&r, &facts, i ? "SO-2026-000002" : "SO-2026-000001");
        feed(&s, &r);
    }
    assert_says(&s, 80, 24, "5.50 EUR client00");
    stage_release(&s);
}

TEST(a_refused_order_has_its_id_and_its_reason)
{
    struct stage s;

    stage_init(&s);
    open_files(&s);
    feed_refused(&s, "orders", "SO-000777");
    assert_says(&s, 80, 24, " SO-000777 REFUSED: no VAT number 3 attempts ");
    assert_says(&s, 120, 40, " SO-000777 REFUSED: no VAT number 3 attempts ");
    stage_release(&s);
}

TEST(the_success_rate_is_in_every_view_even_if_nothing_has_failed)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    assert_says(&s, 80, 24, "success rate 100.00 %");
    for (const char *key = "xvi?"; *key; key++) {
        ui_press(&s.ui, s.flow, *key, 8);
        assert_says(&s, 80, 24, "events/s in 10 s, success rate 100.00 % in 60 s");
    }
    stage_release(&s);
}

TEST(the_first_orders_are_held_and_not_idle_while_they_wait)
{
    struct stage s;

    stage_init(&s);
    feed_log(s.flow, NOW - 2000, "INFO", log_events[EVENT_TRACKER_METRICS].message, "{\"lag\":0}");
    assert_says(&s, 120, 40, "IDLE");
    feed_log(s.flow, NOW - 1000, "INFO", log_events[EVENT_TRACKER_METRICS].message, "{\"lag\":9}");
    assert_says(&s, 120, 40, "HELD");
    assert_says(&s, 120, 40, "in all no event yet");
    stage_release(&s);
}

TEST(a_narrow_screen_has_the_rate_with_its_period_and_what_arrives)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    assert_says(&s, 80, 24, "events 10 s 19/s, 0/s arriving");
    assert_says(&s, 120, 40, "events 19/s in 10 s, 0/s arriving, 18/s in 15 min");
    stage_release(&s);
}

static void feed_outcome(struct stage *s, int offset, int seconds_ago, enum record_outcome outcome)
{
    struct record_line r = {.timestamp_ms = NOW - seconds_ago * INT64_C(1000),
                            .message.topic = "orders",
                            .message.offset = offset,
                            .order = &(struct order_facts){.is_decoded = true},
                            .attempts = 1,
                            .outcome = outcome};

    if (outcome != RECORD_PROCESSED) {
        r.reason = RECORD_PROCESS;
        r.error = "no VAT number";
    }
    if (outcome == RECORD_DEAD_LETTERED)
        r.dlq_topic = "orders-dlq";
    feed(s, &r);
}

TEST(figures_that_differ_about_a_refusal_name_their_periods)
{
    struct stage s;

    stage_init(&s);
    open_files(&s);
    feed_outcome(&s, 0, 240, RECORD_DEAD_LETTERED);
    feed_outcome(&s, 1, 5, RECORD_PROCESSED);
    assert_says(&s, 80, 24, "1 refused (open)");
    assert_says(&s, 80, 24, "success rate 100.00 % in 60 s");
    assert_says(&s, 80, 24, "refused (DLQ) 1 in 15 min");
    assert_says(&s, 120, 40, "REFUSED 60 s");
    s.now_ms += 120000;
    assert_says(&s, 80, 24, "success rate 50.00 % of last 2");
    stage_release(&s);
}

TEST(the_screen_has_the_latency_without_the_wait_of_the_line)
{
    const struct record_line r = {.timestamp_ms = NOW - 5000,
                                  .message.topic = "orders",
                                  .order = &(struct order_facts){.is_decoded = true},
                                  .latency_ms = 15034,
                                  .line_wait_ms = 15000};
    LOCAL_STRBUF screen = {0};
    struct stage s;

    stage_init(&s);
    open_files(&s);
    feed(&s, &r);
    assert_says(&s, 120, 40, "done after 34 ms");
    paint_text(&s, 120, 40, false, &screen);
    assert_null(strstr(screen.data, "15 s"));
    stage_release(&s);
}

TEST(a_dropped_order_is_not_counted_under_dlq)
{
    LOCAL_STRBUF screen = {0};
    struct stage s;

    stage_init(&s);
    open_files(&s);
    feed_outcome(&s, 0, 9, RECORD_DEAD_LETTERED);
    assert_says(&s, 80, 24, "x Refused (DLQ)");
    feed_outcome(&s, 1, 5, RECORD_DROPPED);
    assert_says(&s, 80, 24, "refused 2 in 15 min, 1 dropped");
    paint_text(&s, 120, 40, false, &screen);
    assert_null(strstr(screen.data, "DLQ"));
    stage_release(&s);
}

TEST(a_key_in_a_sentence_has_the_style_of_a_key)
{
    static const char text[] = "[x], then [Enter]: items[i] or [3] is [bad] [Esc";
    static const char keys[] = "^^^       ^^^^^^^                               ";
    struct screen screen;

    screen_init(&screen, (int)strlen(text), 1, false);
    panel_sentences(&screen, (struct rect){0, 0, screen.width, 1}, STYLE_DIM, text);
    for (int x = 0; x < screen.width; x++)
        assert_int_equal(screen_at(&screen, x, 0)->style, keys[x] == '^' ? STYLE_KEY : STYLE_DIM);
    screen_release(&screen);
}

TEST(an_outage_has_its_reason_in_the_row_of_the_handler_and_no_success_rate)
{
    LOCAL_STRBUF screen = {0};
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 120000, 0);
    feed_log(s.flow, NOW, "INFO", "periodic metrics", "{\"lag\":0}");
    assert_says(&s, 80, 24, "success rate 100.00 %");
    feed_log(s.flow, NOW, "INFO", "periodic metrics",
             "{\"lag\":0,\"processor_unavailable\":true,\"processor_waiting\":0}");
    assert_says(&s, 120, 40, "handler probably failing");
    paint_text(&s, 120, 40, false, &screen);
    assert_null(strstr(screen.data, "none wait for it"));
    feed_log(
        s.flow, NOW, "INFO", log_events[EVENT_TRACKER_HOLD].message,
        "{\"hold\":{\"reason\":\"unreachable\",\"since\":\"2026-11-22T17:02:30Z\",\"down\":true,"
        "\"records\":3}}");
    assert_says(&s, 120, 40, "handler unreachable for 2m");
    assert_says(&s, 80, 24, "success rate -");
    stage_release(&s);
}

TEST(the_number_of_open_refusals_is_in_every_view)
{
    struct stage s;

    stage_init(&s);
    open_files(&s);
    feed_refused(&s, "orders", "SO-000777");
    for (const char *key = "ezlxa?"; *key; key++) {
        ui_press(&s.ui, s.flow, *key, 8);
        assert_shows(&s, 80, 24, " 1 refused (open)  [");
        assert_shows(&s, 40, 8, " 1 refused  [");
    }
    stage_release(&s);
}

TEST(no_order_is_called_overdue_while_lines_are_missing_that_may_move_it_on)
{
    struct stage s;

    shop_begin(state);
    for (int i = 0; i < 25; i++) {
        RECORD("orders", format_text("%d", i).text, "created");
        shop.now_ms += MINUTES(1);
        if (i > 0)
            RECORD("orders", format_text("%d", i).text, "delivered");
    }
    shop_take();
    s = (struct stage){.flow = shop.flow, .settings = usual_settings, .now_ms = shop.now_ms};
    ui_init(&s.ui);
    assert_says(&s, 120, 40, "▲ 1 25 min ");
    strcpy(store_answers(shop.stored.store)->orders.lacks, "the history");
    assert_says(&s, 120, 40, "■ ? 25 min ");
    s.flow = NULL;
    stage_release(&s);
    shop_end(state);
}

TEST(the_key_that_the_note_names_lists_the_overdue_orders_and_no_others)
{
    struct stage s;

    shop_begin(state);
    for (int i = 0; i < 25; i++) {
        RECORD("orders", format_text("SO-%d", i).text, "created");
        shop.now_ms += MINUTES(1);
        if (i > 0)
            RECORD("orders", format_text("SO-%d", i).text, "delivered");
    }
    RECORD("orders", "young", "created");
    shop_take();
    s = (struct stage){.flow = shop.flow, .settings = usual_settings, .now_ms = shop.now_ms};
    ui_init(&s.ui);
    assert_says(&s, 120, 40, "1 order is overdue: SO-0, created 25 min ago; [u] lists them");
    ui_press(&s.ui, s.flow, 'a', 8);
    assert_says(&s, 120, 40, "overdue by an estimate; [u] lists them");
    ui_press(&s.ui, s.flow, 'u', 8);
    worklist_take(s.ui.work, store_answers(shop.stored.store));
    assert_int_equal(worklist_count(s.ui.work), 1);
    assert_string_equal(worklist_row(s.ui.work)->id, "SO-0");
    s.flow = NULL;
    stage_release(&s);
    shop_end(state);
}

TEST(the_key_that_the_note_names_lists_the_unconfirmed_orders_and_no_others)
{
    struct stage s;

    stage_init(&s);
    open_files(&s);
    for (int i = 0; i < 2; i++)
        feed(&s,
             &(struct record_line){
                 .timestamp_ms = NOW - 5000,
                 .message = {.topic = "orders", .offset = i, .value = "{}", .value_len = 2},
                 .order = &(
                     struct order_facts){.is_decoded = true, .id = i ? "B" : "A", .status = "paid"},
                 .assumed = i ? "the handler ended" : NULL,
                 .attempts = 1});
    assert_says(&s, 120, 40, "also in the last 15 minutes; [U] lists them");
    ui_press(&s.ui, s.flow, 'U', 8);
    worklist_take(s.ui.work, s.flow->answers);
    assert_int_equal(worklist_count(s.ui.work), 1);
    assert_string_equal(worklist_row(s.ui.work)->id, "B");
    stage_release(&s);
}

TEST(an_alarm_leaves_the_command_of_a_log_line_to_the_log)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    feed_log(s.flow, NOW - 100, log_level_names[LOG_ERROR],
             log_events[EVENT_OFFSETS_SKIPPED].message,
             "{\"partition\":0,\"from\":1,\"to\":9,\"remedy\":\"stop the group, then "
             "kafka-consumer-groups --reset-offsets\"}");
    assert_says(&s, 200, 40, "; [l] shows the log, where [Enter] shows a line's remedy");
    assert_null(strstr(s.figures.health.alarms[HEALTH_PROGRESS].screen_text, "--reset-offsets"));
    assert_non_null(strstr(s.figures.health.alarms[HEALTH_PROGRESS].text, "--reset-offsets"));
    stage_release(&s);
}

TEST(partitions_of_several_topics_name_them)
{
    struct stage s;

    stage_init(&s);
    open_files(&s);
    ui_press(&s.ui, s.flow, 'p', 8);
    feed_refused(&s, "orders", "a");
    assert_shows(&s, 80, 24, "│ 1 ");
    feed_refused(&s, "shop.returned-orders", "b");
    assert_shows(&s, 80, 24, " orders/1 ");
    assert_shows(&s, 80, 24, " …p.returned-orders/1 ");
    stage_release(&s);
}

TEST(lines_that_could_not_be_read_are_reported)
{
    const struct place place = {0};
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    flow_summary_bad_event(s.flow, "{", 1, &place, false, NOW);
    assert_shows(&s, 120, 40, "1 bad line,");
    flow_summary_bad_log_line(s.flow, true);
    assert_shows(&s, 200, 60, "2 bad lines, ");
    stage_release(&s);
}

TEST(an_alarm_takes_two_rows_and_says_where_the_rest_is)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 15);
    feed_log(s.flow, NOW - 500, "ERROR",
             "the warehouse cannot be reached, because its certificate has expired, and nobody "
             "knows who renews it, so that each of our requests is turned down at its door",
             "{}");
    assert_says(&s, 80, 24, "[X CRIT]");
    assert_says(&s, 82, 24, "an error: the warehouse cannot be reached");
    assert_says(&s, 82, 24, "be reached … [a] shows all");
    assert_says(&s, 200, 45, s.figures.health.alarms[HEALTH_ERRORS].screen_text);
    assert_says(&s, 50, 18, " [a] shows all ");
    assert_says(&s, 50, 8, " … [a] shows all ");
    ui_press(&s.ui, s.flow, 'a', 8);
    assert_says(&s, 80, 24, " door ");
    assert_says(&s, 160, 45, " docs/reference/alarms.md#");
    stage_release(&s);
}

TEST(a_notice_is_never_cut_to_its_first_word)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    ui_notice(&s.ui, NOW + 30000, "us: /a/very/long/path/without/any/blank/in/it/at/all");
    assert_shows(&s, 40, 8, "us: /a/very/long/path/ … [a] for all");
    stage_release(&s);
}

TEST(the_chart_has_a_scale_and_times_and_counts_a_slow_flow_by_the_minute)
{
    struct stage s;

    stage_init(&s);
    open_files(&s);
    for (int i = 0; i < 90; i++) {
        const struct record_line r = {.timestamp_ms = NOW - (90 - i) * INT64_C(10000),
                                      .message = {.topic = "orders", .offset = i},
                                      .order = &(struct order_facts){.is_decoded = true},
                                      .attempts = 1};

        feed(&s, &r);
    }
    assert_shows(&s, 120, 39, " Events per minute ");
    assert_shows(&s, 120, 39, " 8 ┤");
    assert_shows(&s, 120, 39, " -14 min ");
    assert_shows(&s, 120, 39, "⠒⠒⠒⠒⠒⠒⠒⠒ │\n│    4 ┤"); /* six a minute: one even line */
    stage_release(&s);
}

TEST(the_chart_of_a_few_events_a_second_is_no_saw)
{
    struct stage s;

    stage_init(&s);
    open_files(&s);
    for (int i = 0; i < 300; i++) {
        const struct record_line r = {.timestamp_ms = NOW - (100 - i / 3) * INT64_C(2000),
                                      .message = {.topic = "orders", .offset = i},
                                      .order = &(struct order_facts){.is_decoded = true},
                                      .attempts = 1};

        feed(&s, &r);
    }
    assert_shows(&s, 120, 39, "⠒⠒⠒⠒⠒⠒⠒⠒ │\n│    1 ┤");
    stage_release(&s);
}

/* Returns how many characters of the chart at 120x40 have dots in more than two rows of dots. */
static int count_teeth(struct stage *s)
{
    LOCAL_STRBUF text = {0};
    int teeth = 0;

    paint_text(s, 120, 39, false, &text);
    assert_non_null(strstr(text.data, " Events per "));
    for (const unsigned char *at = (unsigned char *)text.data; *at; at++) {
        if (at[0] == 0xe2 && (at[1] & 0xfc) == 0xa0) {
            int dots = (at[1] & 3) << 6 | (at[2] & 0x3f);

            teeth += !!(dots & 0x09) + !!(dots & 0x12) + !!(dots & 0x24) + !!(dots & 0xc0) > 2;
        }
    }
    return teeth;
}

TEST(the_chart_of_a_slow_and_steady_flow_is_no_comb)
{
    static const struct {
        int every_s, events, for_s;
    } flows[] = {{2, 1, 100}, {3, 2, 60}, {45, 1, 900}, {100, 1, 900}, {120, 10, 900}};

    for (size_t i = 0; i < sizeof(flows) / sizeof(*flows); i++) {
        struct stage s;

        stage_init(&s);
        open_files(&s);
        for (int k = 0; k < flows[i].for_s / flows[i].every_s * flows[i].events; k++) {
            int64_t ago_s = flows[i].for_s - k / flows[i].events * flows[i].every_s;

            feed(&s, &(struct record_line){.timestamp_ms = NOW - ago_s * 1000,
                                           .message = {.topic = "orders", .offset = k},
                                           .order = &(struct order_facts){.is_decoded = true},
                                           .attempts = 1});
        }
        assert_int_equal(count_teeth(&s), 0);
        stage_release(&s);
    }
}

TEST(the_first_reading_of_a_trace_does_not_set_the_scale_of_the_chart)
{
    struct stage s;

    shop_begin(state);
    for (int i = 0; i < 500; i++)
        RECORD("orders", format_text("old %d", i).text, "created", .ago_ms = HOURS(48));
    for (int i = 0; i < 60; i++) {
        shop.now_ms += SECONDS(1);
        RECORD("orders", format_text("new %d", i).text, "created");
    }
    shop_take();
    s = (struct stage){.flow = shop.flow, .settings = usual_settings, .now_ms = shop.now_ms};
    ui_init(&s.ui);
    assert_shows(&s, 120, 40, " Events per ");
    assert_shows(&s, 120, 40, "    2 ┤");
    s.flow = NULL;
    stage_release(&s);
    shop_end(state);
}

TEST(the_tile_of_the_verdict_has_room_for_all_rules_of_a_tracker)
{
    struct stage s;

    stage_init(&s);
    s.settings.incidents = INCIDENTS_WARN;
    feed_traffic(&s, 0, 0);
    for (int rule = 0; rule < HEALTH_RULES; rule++)
        /* The first is of a trace, and the others appear only as alarms. */
        if (rule != HEALTH_SERVICES && rule != HEALTH_ASSUMED && rule != HEALTH_SETUP)
            assert_shows(&s, 180, 50, format_text(" %-9s  ", health_rules[rule]->name).text);
    stage_release(&s);
}

TEST(a_page_is_no_longer_than_what_is_seen_of_the_list)
{
    struct ui ui;

    ui_init(&ui);
    assert_int_equal(paint_page(80, 24, &ui), 4); /* the list has 4 rows with long notices */
    assert_int_equal(paint_page(120, 40, &ui), 5);
    ui.panel = PANEL_REFUSED;
    assert_int_equal(paint_page(120, 40, &ui), 4);
    ui.is_zoomed = true;
    assert_int_equal(paint_page(120, 40, &ui), 35);
    assert_int_equal(paint_page(40, 8, &ui), 3);
    assert_int_equal(paint_page(1, 1, &ui), 1);
    ui_release(&ui);
}

TEST(a_list_offers_to_send_its_refused_order_and_marks_a_note)
{
    const struct record_line r = {
        .timestamp_ms = NOW - 5000,
        .message = {.topic = "orders", .value = "{}", .value_len = 2},
        .order = &(struct order_facts){.is_decoded = true, .id = "SO-1", .status = "paid"},
        .outcome = RECORD_DEAD_LETTERED,
        .reason = RECORD_PROCESS,
        .error = "no VAT number"};
    struct stage s;

    stage_init(&s);
    open_files(&s);
    feed(&s, &r);
    assert_says(&s, 80, 24, "Enter Open x Refused");
    ui_open(&s.ui, worklist_new(WORKLIST_ORDERS, "", NULL));
    worklist_take(s.ui.work, stored_journal_take(&s.stored, NOW));
    assert_says(&s, 80, 24, "S Send (needs --act)");
    s.ui.can_act = true;
    assert_says(&s, 80, 24, "S Send again D Dismiss Enter Open");
    stored_journal_act(
        &s.stored,
        (struct action){.kind = ACTION_NOTED, .at_ms = NOW, .id = "SO-1", .note = "called"});
    worklist_take(s.ui.work, stored_journal_take(&s.stored, NOW));
    assert_says(&s, 80, 24, "paid was refused note");
    stage_release(&s);
}

TEST(the_bar_of_a_story_offers_to_send_only_an_order_that_is_refused)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    s.ui.can_act = true;
    ui_show_story(&s.ui, "order 1");
    assert_says(&s, 80, 24, "? Help C Close/refund");
    s.ui.story_is_refused = true;
    assert_says(&s, 80, 24, "? Help S Send again D Dismiss C Close/refund");
    stage_release(&s);
}

static void add_screen(struct stage *s, const char *title, struct strbuf *out)
{
    strbuf_addf(out, "%s%s\n", out->len > 0 ? "\n" : "", title);
    paint_text(s, 80, 24, false, out);
}

static void add_dialog(struct stage *s, enum action_kind kind, const char *text, struct strbuf *out)
{
    LOCAL_PLAN_PREVIEW preview = {.events = 1};

    strbuf_adds(&preview.text, text);
    trace_names_add(&preview.examples, "A\033[2J", 5);
    dialog_show(&s->ui.dialog, kind, &preview);
    if (kind == ACTION_GIVEN_UP) {
        ui_press(&s->ui, s->flow, UI_KEY_ENTER, 8);
        dialog_arm(&s->ui.dialog);
    }
    add_screen(s, dialog_title(&s->ui.dialog), out);
    dialog_close(&s->ui.dialog);
}

static void feed_stderr(struct stage *s, int64_t at_ms, const char *const *lines)
{
    for (; *lines; lines++)
        feed_log_error(s->flow, at_ms, "WARN", log_events[EVENT_PROCESSOR_STDERR].message, *lines,
                       "{\"worker\":0}");
}

TEST(the_log_of_a_handler_that_crashes)
{
    static const char *const python[] = {
        "Traceback (most recent call last):",
        "  File \\\"/home/shop/projects/order-handlers/.venv/lib/python3.11/site-packages/shop/"
        "handler.py\\\", line 4, in <module>",
        "    name = order['customer']",
        "           ~~~~~^^^^^^^^^^^^",
        "KeyError: 'customer'",
        NULL};
    static const char *const node[] = {"/shop/handler.js:2",
                                       "TypeError: Cannot read properties of undefined",
                                       "    at a (/shop/handler.js:2:18)",
                                       "",
                                       "Node.js v20.20.2",
                                       NULL};
    LOCAL_STRBUF got = {0}, detail = {0};
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    feed_stderr(&s, NOW - 9000, node);
    feed_stderr(&s, NOW - 900, python);
    ui_press(&s.ui, s.flow, 'l', 8);
    add_screen(&s, "The log", &got);
    assert_null(describe_chosen(&(struct view){.figures = &s.figures, .ui = &s.ui}, &detail));
    ui_show_detail(&s.ui, detail.data);
    add_screen(&s, "The newest row", &got);
    compare_text(&got, "crashes");
    stage_release(&s);
}

TEST(a_long_alarm_is_cut_after_a_clause_and_keeps_its_error)
{
    static const char *const cases[][2] = {
        {"the stock is locked by the nightly import of the warehouse, which began at two; "
         "it usually ends an hour later unless somebody has started it twice",
         "began at two…; [a]"},
        {"answered 500: the stock is locked by the nightly import of the warehouse which began at "
         "two and usually ends incomprehensibly late unless somebody has started it twice",
         "began at two and…; [a]"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct stage s;

        stage_init(&s);
        feed_traffic(&s, 0, 0);
        feed_log(s.flow, NOW - 500, "ERROR", cases[i][0], "{}");
        assert_says(&s, 80, 24, cases[i][1]);
        stage_release(&s);
    }
}

TEST(acting_on_a_retrying_order)
{
    LOCAL_STRBUF got = {0};
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    stored_journal_add(
        &s.stored, "{\"timestamp\":\"2026-11-22T17:04:30.000Z\",\"event_type\":\"journal.skip\","
                   "\"kafka_topic\":\"t\",\"kafka_partition\":0,\"from\":0,\"to\":1,"
                   "\"cause\":\"deferred\",\"error\":\"locked\",\"order_id\":\"A\"}\n");
    assert_says(&s, 80, 24, "success rate 99.90 %, 1 retrying");
    ui_press(&s.ui, s.flow, 'x', 8);
    assert_says(&s, 80, 24, "X Give up (needs --act)");
    s.ui.can_act = true;
    add_screen(&s, "The causes", &got);
    assert_string_equal(ui_chosen_retrying(&s.ui, &s.figures)->shown.cause, "locked");
    assert_true(ui_open_row(&s.ui, &s.figures));
    assert_null(ui_chosen_retrying(&s.ui, &s.figures));
    worklist_take(s.ui.work, stored_journal_take(&s.stored, NOW));
    add_screen(&s, "The orders of a cause", &got);
    assert_int_equal(ui_press(&s.ui, s.flow, 'X', 8), UI_GIVE_UP);
    assert_int_equal(ui_press(&s.ui, s.flow, 'R', 8), UI_RETRY);
    assert_int_equal(ui_press(&s.ui, s.flow, 'P', 8), UI_PAUSE);
    add_dialog(&s, ACTION_GIVEN_UP, "1 failing event would become a dead letter\n", &got);
    add_dialog(&s, ACTION_CLOSED, "warning: the tracker still tries 1 event\n", &got);
    add_dialog(&s, ACTION_PAUSED, "the tracker would begin no attempt\n", &got);
    compare_text(&got, "acting");
    stage_release(&s);
}

TEST(the_bar_offers_to_resume_a_tracker_only_while_it_is_paused)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    s.ui.can_act = true;
    feed_log(
        s.flow, NOW, "INFO", "periodic metrics",
        "{\"paused\":{\"since\":\"2026-11-22T17:04:00Z\",\"until\":\"2026-11-22T17:04:40Z\"}}");
    assert_says(&s, 80, 24, "P Resume tracker");
    s.now_ms += 10000;
    assert_says(&s, 80, 24, "P Pause tracker");
    stage_release(&s);
}

TEST(the_bar_promises_no_orders_while_the_log_is_searched)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    ui_press(&s.ui, s.flow, 'l', 8);
    ui_press(&s.ui, s.flow, '/', 8);
    assert_says(&s, 80, 24, "Enter Keep the filter");
    stage_release(&s);
}

TEST(a_narrow_bar_has_the_key_of_the_incidents_while_one_goes_on)
{
    struct incident ongoing = {.state = INCIDENT_ONGOING};
    LOCAL_STRBUF text = {0};
    struct screen screen;
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    assert_says(&s, 80, 24, "h This order");
    s.figures.incidents = &(struct incidents){.all = {.items = &ongoing, .count = 1}};
    screen_init(&screen, 80, 1, false);
    panel_key_bar(&screen, &(struct view){.figures = &s.figures, .ui = &s.ui});
    screen_text(&screen, &text);
    assert_has(text.data, "h This order  i Incidents");
    screen_release(&screen);
    stage_release(&s);
}

TEST(the_keys_are_those_of_use)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    ui_press(&s.ui, s.flow, 'j', 8);
    assert_shows(&s, 80, 24, " G Follow  / Search ");
    ui_press(&s.ui, s.flow, ' ', 8);
    assert_shows(&s, 80, 24, " Space Unfreeze");
    ui_press(&s.ui, s.flow, ' ', 8);
    s.flow->history.is_reading = true;
    assert_shows(&s, 80, 24, " b Skip history ");
    ui_show_detail(&s.ui, "a: 1\n");
    assert_shows(&s, 80, 24, "q Quit  Esc Back  ? Help  j k Scroll ");
    stage_release(&s);
}

static void press_help_to_its_end(struct stage *s, const char *)
{
    ui_press(&s->ui, s->flow, '?', 8);
    ui_press(&s->ui, s->flow, 'G', 8);
    assert_shows(s, 60, 6, "with a line in the journal");
}

TEST(help_can_be_scrolled_to_its_last_key_in_the_smallest_window)
{
    struct stage s;

    two_trackers(&s, press_help_to_its_end, NULL);
}

TEST(lines_longer_than_the_window_continue_in_the_next_row)
{
    struct stage s;
    char line[200];

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    memset(line, 'x', sizeof(line));
    memcpy(line + 150, "\nlast", sizeof("\nlast"));
    ui_show_detail(&s.ui, line);
    assert_shows(&s, 80, 24, "│     xxxxxx");
    assert_shows(&s, 80, 24, "│ last ");
    s.ui.detail_scroll = 1000;
    paint_limit_detail(80, 24, false, &(struct view){.ui = &s.ui}, &s.ui);
    assert_int_equal(s.ui.detail_scroll, 0);
    assert_shows(&s, 40, 8, "1-5 of 6");
    s.ui.detail_scroll = 1000;
    assert_shows(&s, 40, 8, "2-6 of 6");
    assert_shows(&s, 40, 8, "\n last\n");
    stage_release(&s);
}

TEST(a_long_line_continues_with_a_whole_word)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 0);
    ui_show_detail(&s.ui, "order 473462e8-db06-4d61-87e0-9eb607af0927   customer CUST-11448   "
                          "1249.08 EUR\n");
    assert_shows(&s, 80, 24, "   1249.08 EUR ");
    stage_release(&s);
}

static void assert_fits(const struct strbuf *text, int width, int height)
{
    const char *line = strbuf_text(text);
    int rows = 0;

    assert_true(utf8_valid(text->data, text->len, NULL));
    for (const char *end; (end = strchr(line, '\n')) != NULL; line = end + 1, rows++) {
        if (text_width(line, (size_t)(end - line), false) > width)
            fail_msg("%dx%d: too wide: %.*s", width, height, (int)(end - line), line);
    }
    assert_int_equal(rows, height);
}

static void press_any_keys_at_any_size(struct stage *s, const char *)
{
    static const int keys[] = {
        't',         'e',       'l', 'x', 'p', 'z', '?',        'f',
        ' ',         's',       'o', 'j', 'k', 27,  UI_KEY_TAB, UI_KEY_PAGE_DOWN,
        UI_KEY_DOWN, UI_KEY_UP, '/', 'a', '\n'};
    struct rng rng;
    struct strbuf out = {0};

    rng_seed(&rng, 23);
    take_answers(s);
    for (int width = 1; width <= 250; width += 1 + width / 60) {
        for (int height = 1; height <= 70; height += (int)rng_range(&rng, 1, 9)) {
            int key = keys[rng_range(&rng, 0, (int64_t)(sizeof(keys) / sizeof(keys[0])) - 1)];

            if (ui_press(&s->ui, s->flow, key, paint_page(width, height, &s->ui)) == UI_DETAIL)
                ui_show_detail(&s->ui, "a: 1\nb: 2\n");
            strbuf_reset(&out);
            paint_again(s, width, height, height % 5 == 0, &out);
            assert_fits(&out, width, height);
            if (width >= 40 && height >= 8)
                assert_non_null(
                    strstr(strbuf_text(&out), s->ui.is_typing ? "Ctrl+C Quit" : "q Quit"));
        }
    }
    strbuf_release(&out);
}

TEST(any_size_is_painted_with_any_keys)
{
    struct stage s;

    stage_init(&s);
    feed_traffic(&s, 0, 15);
    press_any_keys_at_any_size(&s, NULL);
    stage_release(&s);
    two_trackers(&s, press_any_keys_at_any_size, NULL);
}

TEST(the_other_members_of_the_group_are_named_if_there_is_room)
{
    struct stage s;
    struct strbuf got = {0};

    stage_init(&s);
    feed_log(s.flow, NOW, "INFO", "other members of the group have changed",
             "{\"others\":\"order-tracker on 10.0.0.5\"}");
    paint_text(&s, 130, 40, false, &got);
    assert_non_null(
        strstr(got.data, "group order-tracker-group, also in it: order-tracker on 10.0.0.5 "));
    strbuf_reset(&got);
    paint_text(&s, 90, 24, false, &got);
    assert_non_null(strstr(got.data, "group order-tracker-group "));
    strbuf_release(&got);
    stage_release(&s);
}

TEST(hostile_text_stays_within_its_cells)
{
    static const char evil[] = "\033]0;pwned\a\x9b 注文 e\xcc\x81\xcc\x81\xcc\x81\xcc\x81 "
                               "\xe2\x80\xae gnp \xf0\x9f\x98\x80\xff\xfe";
    struct stage s;
    struct strbuf out = {0};
    struct rng rng;

    stage_init(&s);
    rng_seed(&rng, 2);
    open_files(&s);
    for (int i = 0; i < 50; i++) {
        struct record_line r = {.timestamp_ms = NOW - 5000,
                                .message.topic = evil,
                                .message.partition = i,
                                .message.offset = i,
                                .message.value = evil,
                                .message.value_len = sizeof(evil) - 1,
                                .error = evil,
                                .outcome = RECORD_DROPPED,
                                .reason = RECORD_VALIDATE,
                                .attempts = 1,
                                .order = &(struct order_facts){.id = evil}};
        feed(&s, &r);
    }
    take_answers(&s);
    for (int width = 1; width <= 210; width += 3) {
        for (int height = 1; height <= 60; height += 7) {
            strbuf_reset(&out);
            paint_again(&s, width, height, width % 2, &out);
            assert_fits(&out, width, height);
            for (size_t i = 0; i < out.len; i++)
                assert_true((unsigned char)out.data[i] >= ' ' || out.data[i] == '\n');
            assert_null(strstr(strbuf_text(&out), "\xe2\x80\xae"));
        }
    }
    strbuf_release(&out);
    stage_release(&s);
}

int main(void)
{
    setlocale(LC_ALL, "C.UTF-8");
    return run_all_tests();
}
