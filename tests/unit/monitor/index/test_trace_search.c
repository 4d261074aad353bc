/* The page's answer about a traced order before the history is read, with a real index. It must be
 * the answer that the whole history gives, or none. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/index/index_guide.h"
#include "monitor/index/indexer.h"
#include "monitor/report/story_report.h"
#include "monitor/web/searches.h"
#include "support/test.h"
#include "support/traced_shop.h"

static char home[] = "/tmp/test_trace_search.XXXXXX";
static const struct tracker_source source = {.events = "trace.events", .log = "-"};
static const struct field_list fields;
static struct index_folder folder;
static struct journal_guide guide;
static struct trackers trackers;
static struct searches searches;

static void shell(const char *command)
{
    assert_int_equal(system(command), 0); /* NOLINT(cert-env33-c): our own text */
}

static int set_up_all(void **state)
{
    (void)state;
    return chdir(mkdtemp(home));
}

static int tear_down_all(void **state)
{
    (void)state;
    return rmdir(home);
}

static int tear_down(void **state)
{
    searches_release(&searches);
    trackers_release(&trackers);
    services_free(trackers.services);
    trackers = (struct trackers){0};
    index_folder_release(&folder);
    shell("rm -rf trace.events* cache");
    return shop_end(state);
}

ALL_TESTS(set_up_all, tear_down_all)
EACH_TEST(shop_begin, tear_down)

static struct shop_record order(const char *id)
{
    shop.now_ms += SECONDS(1);
    return RECORD("orders", id, "created", .key = id);
}

/* Gives each line a block of its own, so that a search gets only the lines that it asks for. */
static void write_apart(const char *path, const char *lines, const char *end)
{
    FILE *f = fopen(path, "w");

    for (const char *next; lines < end; lines = next) {
        next = strchr(lines, '\n') + 1;
        fwrite(lines, 1, (size_t)(next - lines), f);
        fprintf(f,
                "{\"timestamp\":\"2026-11-22T10:00:00.000Z\",\"event_type\":\"x\","
                "\"kafka_partition\":0,\"kafka_offset\":0,\"end\":\"\",\"x\":\"%*s\"}\n",
                (int)INDEX_BLOCK_BYTES, "");
    }
    fclose(f);
}

static void add_lines(const char *lines, void (*add)(const struct tail_line *line))
{
    for (const char *end; (end = strchr(lines, '\n')); lines = end + 1)
        add(&(struct tail_line){.text = lines, .len = (size_t)(end - lines)});
}

static void add_to_services(const struct tail_line *line)
{
    struct journal_line parsed;

    assert_int_equal(journal_line_parse(&parsed, line->text, line->len), 0);
    services_add(trackers.services, &parsed);
}

static void add_new_line(const struct tail_line *line)
{
    searches_line(&searches, line);
    add_to_services(line);
}

/* Starts a monitor that has read the journal from the byte `recent` on, and nothing before. */
static void restart(size_t recent)
{
    struct indexer x = {.folder = &folder, .trackers = &trackers};
    struct err e = {0};

    write_apart("trace.events.1", shop.journal.data, shop.journal.data + recent);
    write_apart("trace.events", shop.journal.data + recent, shop.journal.data + shop.journal.len);
    index_folder_init(&folder, "cache", &fields);
    guide = index_guide_of(&folder);
    trackers = (struct trackers){.sources = &source,
                                 .source_count = 1,
                                 .events_kept = 1,
                                 .logs_kept = 1,
                                 .is_trace = true,
                                 .order_table = shop.orders,
                                 .services = services_new(100),
                                 .guide = &guide,
                                 .clock = clock_system()};
    searches.trackers = &trackers;
    trackers_open(&trackers);
    while (indexer_turn(&x, &e) == INDEXER_WORKING)
        ;
    assert_int_equal(e.kind, ERR_NONE);
    add_lines(shop.journal.data + recent, add_to_services);
    assert_true(trackers_lack_services(&trackers));
}

/* Returns the story, or NULL if the page must wait. */
static struct story *ask(const char *id)
{
    struct search *s = searches_ask(&searches, id);

    while (!s->is_done) {
        searches_turn(&searches);
        s = searches_ask(&searches, id); /* keeps the search, however slow the machine is */
    }
    services_take(trackers.services, shop.now_ms, shop.now_ms);
    return search_take_services(s) ? &s->orders.story : NULL;
}

static void expect(const char *id, const char *states)
{
    LOCAL_STRBUF early = {0};
    struct story *story = ask(id);

    assert_string_equal(shop_states(id), states);
    assert_non_null(story);
    story_object(story, &(struct story){0}, shop.now_ms, &early);
    assert_string_equal(early.data, shop_story(id, true));
}

/* Rotates the journal an hour later. Returns where the new one begins. */
static size_t rotate(void)
{
    shop.now_ms += HOURS(1);
    return shop.journal.len;
}

TEST(an_order_has_the_services_that_have_left_and_what_they_have_missed)
{
    size_t recent;

    order("1");
    GROUP("gone", 1, "orders", 0);
    GROUP("mail", 1, "orders", 0);
    order("2");
    GROUP("gone", 1, "orders", AT_END);
    shop_topic("orders")->first[0] = 1;
    GROUP("mail", 1, "orders", 0);
    shop.now_ms += SECONDS(1);
    GROUP("mail", 1, "orders", AT_END);
    recent = rotate();
    GROUP("mail", 1, "orders", AT_END);
    restart(recent);
    expect("1", "gone taken, mail missed");
    expect("2", "gone taken, mail taken");
    assert_int_equal(ask("unknown")->count, 0);
}

TEST(the_last_commit_counts_before_a_topic_was_recreated_and_before_it_expired)
{
    size_t recent;

    order("1");
    GROUP("mail", 1, "orders", AT_END);
    *shop_topic("orders") = (struct shop_topic){.name = "orders", .epoch = 1};
    order("2");
    GROUP("mail", 1, "orders", AT_END);
    shop.now_ms += SECONDS(1);
    GROUP("mail", 0, "orders", NOWHERE, NOWHERE, NOWHERE);
    recent = rotate();
    GROUP("mail", 0, "orders", NOWHERE, NOWHERE, NOWHERE);
    restart(recent);
    expect("1", "mail taken");
    expect("2", "mail taken");
}

TEST(a_copy_without_the_id_is_found_by_the_place_that_it_names)
{
    struct shop_record r = order("1");
    size_t recent;

    r.id = r.key = NULL;
    r.value = "garbled";
    DEAD_LETTER("dlt", r, .topic = NAMED, .group = "mail", .error = "no address");
    DEAD_LETTER("dlt", order("2"), .group = "mail");
    order("2");
    recent = rotate();
    GROUP("mail", 1, "orders", AT_END);
    restart(recent);
    expect("1", "mail refused");
    expect("2", "mail resent; mail taken");
}

TEST(the_page_waits_if_a_copy_may_be_that_of_another_order)
{
    struct shop_record r = RECORD("orders", "1", .value = "the same for many");
    size_t recent;

    SHOP_TOPICS({.name = "orders"}, {.name = "dlt", .role = TOPIC_DEAD_LETTER});
    r.id = NULL;
    DEAD_LETTER("dlt", r, .group = "mail");
    r = order("2");
    r.id = "3";
    r.value = "read in a wrong format";
    DEAD_LETTER("dlt", r, .topic = NAMED, .group = "mail");
    recent = rotate();
    GROUP("mail", 1, "orders", AT_END);
    restart(recent);
    assert_null(ask("1"));
    assert_null(ask("3"));
    expect("2", "mail refused");
}

TEST(an_order_that_waits_is_judged_by_the_recent_lines_if_these_can_tell)
{
    size_t recent;

    order("1");
    GROUP("mail", 1, "orders", 0);
    recent = rotate();
    order("2");
    GROUP("mail", 1, "orders", 0);
    GROUP("stock", 1, "orders", AT_END);
    order("3");
    order("4");
    restart(recent);
    assert_null(ask("3")); /* only the history has the record at which mail has been for an hour */
    recent = shop.journal.len;
    shop.now_ms += SECONDS(1);
    GROUP("mail", 1, "orders", AT_END);
    add_lines(shop.journal.data + recent, add_new_line);
    expect("3", "mail taken, stock waiting");
    shop.now_ms += HOURS(1);
    expect("3", "mail taken, stock waiting");
    assert_has(shop_headline("3"), "Stuck at stock");
}

TEST(the_page_waits_for_the_newest_line_of_a_service_at_which_the_order_waits)
{
    size_t recent;
    size_t unread;

    order("1");
    recent = rotate();
    order("2");
    GROUP("mail", 1, "orders", AT_END);
    order("3");
    restart(recent);
    unread = shop.journal.len;
    GROUP("mail", 0, "orders", 2);
    write_apart("trace.events", shop.journal.data + recent, shop.journal.data + shop.journal.len);
    assert_null(ask("3"));
    add_lines(shop.journal.data + unread, add_to_services);
    expect("3", "mail waiting");
}
