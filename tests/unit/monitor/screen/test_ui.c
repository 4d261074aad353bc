#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "monitor/screen/paint.h"
#include "monitor/screen/panel.h"
#include "monitor/screen/ui.h"
#include "support/feed_log.h"
#include "support/stored_journal.h"
#include "support/test.h"

#define PAGE 5
#define NOW  INT64_C(1795367071402)

static struct flow_summary *flow;
static struct stored_journal stored;
static struct ui ui;

static int set_up(void **)
{
    flow = flow_summary_new(100, 100);
    stored_journal_open(&stored, NULL);
    ui_init(&ui);
    return 0;
}

static int tear_down(void **)
{
    ui_release(&ui);
    flow_summary_free(flow);
    stored_journal_close(&stored);
    return 0;
}

/* Feeds lines of partition 0, from offset `from` on. Offsets divisible by ten failed. */
static void feed(int from, int count)
{
    for (int i = from; i < from + count; i++) {
        char text[256];
        struct journal_line line;
        struct place place = {.offset = i * 100, .len = 50};
        int len = snprintf(text, sizeof(text),
                           "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"x\","
                           "\"kafka_topic\":\"t\","
                           "\"kafka_partition\":0,\"kafka_offset\":%d,\"deserialized\":%s,"
                           "\"error\":\"%s\",\"order_id\":\"id-%d\"}\n",
                           i, i % 10 ? "true" : "false", i % 10 ? "" : "Broken order", i);

        assert_int_equal(journal_line_parse(&line, text, (size_t)len - 1), 0);
        flow_summary_event(flow, &line, &place, NOW);
        stored_journal_add(&stored, text);
    }
}

static struct figures take(void)
{
    struct answers *a = stored_journal_take(&stored, NOW);

    flow->answers = a;
    return (struct figures){.flow = flow, .inbox = &a->inbox, .order_summary = &a->orders};
}

/* What each frame does. */
static void keep_row(void)
{
    struct figures f = take();

    ui_keep_row(&ui, &f);
    if (ui.work)
        worklist_take(ui.work, flow->answers);
}

static void press(const char *keys)
{
    for (; *keys; keys++) {
        if (ui_press(&ui, flow, (unsigned char)*keys, PAGE) == UI_OPEN) {
            struct figures f = take();

            ui_keep_row(&ui, &f);
            assert_true(ui_open_row(&ui, &f));
            keep_row();
        }
    }
}

static int64_t newest_shown(void)
{
    const struct row *rows[PAGE];
    int chosen;

    return ui_rows(&ui, flow, false, rows, PAGE, &chosen) ? rows[0]->offset : -1;
}

static int64_t chosen_offset(void)
{
    const struct row *rows[PAGE];
    int chosen;
    int count = ui_rows(&ui, flow, false, rows, PAGE, &chosen);

    assert_true(chosen < count);
    return chosen < 0 ? -1 : rows[chosen]->offset;
}

EACH_TEST(set_up, tear_down)

TEST(the_list_follows_until_it_is_frozen)
{
    feed(1, 20);
    assert_int_equal(newest_shown(), 20);
    press(" ");
    feed(21, 7);
    assert_int_equal(newest_shown(), 20);
    press(" ");
    assert_int_equal(newest_shown(), 27);
}

TEST(an_empty_list_stays_empty_while_it_is_frozen)
{
    press(" ");
    feed(1, 20);
    assert_int_equal(newest_shown(), -1);
    press("jg");
    assert_int_equal(newest_shown(), -1);
    assert_int_equal(chosen_offset(), -1);
    press(" ");
    assert_int_equal(newest_shown(), 20);
}

static void feed_stderr(int64_t after_ms, int worker, const char *line)
{
    feed_log_error(flow, NOW + after_ms, "WARN", log_events[EVENT_PROCESSOR_STDERR].message, line,
                   format_text("{\"worker\":%d}", worker).text);
}

static void feed_event(enum log_event_id event)
{
    feed_log(flow, NOW, "INFO", log_events[event].message, "{}");
}

/* `expected` has the rows of the log, the newest first, each followed by a bar. */
static void assert_log(const char *expected)
{
    const struct row *rows[PAGE];
    int count = ui_rows(&ui, flow, true, rows, PAGE, &(int){0});
    LOCAL_STRBUF all = {0};

    for (int i = 0; i < count; i++)
        strbuf_addf(&all, "%s|", row_text(rows[i], (char[ROW_TEXT_SIZE]){0}));
    assert_string_equal(strbuf_text(&all), expected);
}

TEST(a_night_of_metrics_takes_one_row_of_the_log)
{
    feed_event(EVENT_TRACKER_METRICS);
    feed_event(EVENT_KAFKA_AVAILABLE);
    for (int i = 0; i < 1000; i++)
        feed_event(EVENT_TRACKER_METRICS);
    press("l");
    assert_log("periodic metrics|Kafka is available again|");
}

TEST(the_lines_of_a_worker_are_one_row_until_a_pause_or_another_entry)
{
    feed_stderr(0, 0, "Traceback (most recent call last):");
    feed_stderr(0, 1, "warming up");
    feed_event(EVENT_TRACKER_METRICS);
    feed_stderr(10, 0, "KeyError: 'customer'");
    feed_stderr(20, 0, "bye");
    feed_stderr(9000, 1, "    only a detail");
    assert_log("stderr:     only a detail|periodic metrics|stderr: warming up|"
               "stderr, 3 lines: KeyError: 'customer'|");
    feed_event(EVENT_KAFKA_AVAILABLE);
    feed_stderr(9000, 1, "");
    press("l/stderr\n");
    assert_log("stderr: |stderr:     only a detail|stderr: warming up|"
               "stderr, 3 lines: KeyError: 'customer'|");
    press("/most recent\n");
    assert_log("stderr, 3 lines: KeyError: 'customer'|");
}

TEST(a_held_log_keeps_a_passage_that_the_list_has_lost)
{
    feed_stderr(0, 0, "first");
    press("lj");
    for (int i = 0; i < 10000; i++)
        feed_stderr(0, 0, format_text("%0200d", i).text);
    assert_log("stderr: first|");
    press("G");
    assert_in_range(ui_chosen_line(&ui, flow)->passage.text.len, 1, 17000);
}

TEST(the_cursor_pins_the_rows_it_moves_over)
{
    feed(1, 20);
    assert_int_equal(chosen_offset(), -1);
    press("j");
    assert_int_equal(chosen_offset(), 20);
    press("jj");
    assert_int_equal(chosen_offset(), 18);
    feed(21, 50);
    assert_int_equal(chosen_offset(), 18);
    press("jjjj"); /* beyond the page, so the list scrolls */
    assert_int_equal(chosen_offset(), 14);
    ui_press(&ui, flow, UI_KEY_PAGE_DOWN, PAGE);
    assert_int_equal(chosen_offset(), 9);
    ui_press(&ui, flow, UI_KEY_PAGE_UP, PAGE);
    press("k");
    assert_int_equal(chosen_offset(), 15);
    press("G");
    assert_int_equal(newest_shown(), 70);
    assert_int_equal(chosen_offset(), -1);
}

TEST(a_held_list_keeps_its_rows_however_many_come)
{
    feed(1, 150);
    press("j");
    feed(151, 850);
    assert_int_equal(newest_shown(), 150);
    press("g");
    assert_int_equal(chosen_offset(), 51); /* the list keeps 100 rows */
    press("G");
    assert_int_equal(newest_shown(), 1000);
}

TEST(the_cursor_stops_at_the_oldest_row)
{
    feed(1, 20);
    press("g");
    assert_int_equal(chosen_offset(), 1);
    press("jjjn");
    assert_int_equal(chosen_offset(), 1);
    press("k");
    assert_int_equal(chosen_offset(), 2);
    press("f");
    press("g");
    assert_int_equal(chosen_offset(), 10);
    press("G");
    assert_int_equal(chosen_offset(), -1);
}

TEST(n_goes_to_the_next_match_within_the_detail_too)
{
    const struct place *place;

    feed(1, 50);
    press("/broken\n");
    press("n");
    assert_int_equal(chosen_offset(), 50);
    ui_show_detail(&ui, "a: 1\n");
    assert_int_equal(ui_press(&ui, flow, 'n', PAGE), UI_DETAIL);
    place = &ui_chosen_line(&ui, flow)->place;
    assert_int_equal(place->offset, 4000);
    assert_int_equal(ui_press(&ui, flow, 'N', PAGE), UI_DETAIL);
    assert_int_equal(ui_chosen_line(&ui, flow)->place.offset, 5000);
}

TEST(h_shows_the_story_of_an_order_from_the_lists_and_the_detail)
{
    feed(1, 50);
    assert_int_equal(ui_press(&ui, flow, 'h', PAGE), UI_STORY);
    ui_show_detail(&ui, "a: 1\n");
    assert_int_equal(ui_press(&ui, flow, 'h', PAGE), UI_STORY);
    ui_show_story(&ui, "1\n2\n3\n");
    press("jj");
    ui_show_story(&ui, "1\n2\n3\n4\n"); /* the search has found more */
    assert_int_equal(ui.detail_scroll, 2);
    assert_int_equal(ui_press(&ui, flow, 'n', PAGE), UI_STORY);
    ui_show_story(&ui, "1\n");
    assert_int_equal(ui.detail_scroll, 0);
    assert_int_equal(ui_press(&ui, flow, UI_KEY_ENTER, PAGE), UI_DETAIL);
    ui_show_story(&ui, "1\n");
    press("h");
    assert_true(ui.shows_story);
    press("\033");
    assert_false(ui.shows_detail);
    assert_false(ui.shows_story);
}

TEST(i_shows_the_incidents_until_it_is_pressed_again)
{
    feed(1, 50);
    press("i");
    assert_int_equal(ui.work->kind, WORKLIST_INCIDENTS);
    assert_int_equal(ui_press(&ui, flow, UI_KEY_ENTER, PAGE), UI_OPEN);
    press("i");
    assert_null(ui.work);
}

TEST(f_lists_the_failures_from_any_list)
{
    feed(1, 50);
    press("fpf");
    assert_int_equal(ui.panel, PANEL_EVENTS);
    press("jj");
    assert_int_equal(chosen_offset(), 40);
}

TEST(the_order_of_a_row_is_known_even_if_its_line_is_gone)
{
    char id[ORDER_ID_SIZE];

    feed(1, 3);
    press("j");
    assert_true(ui_chosen_order(&ui, flow, id));
    assert_string_equal(id, "id-3");
    press("l");
    assert_false(ui_chosen_order(&ui, flow, id));
}

static void add_order(int second, const char *id, const char *status)
{
    char text[300];

    snprintf(text, sizeof(text),
             "{\"timestamp\":\"2026-11-22T17:04:%02d.000Z\",\"event_type\":\"message.received\","
             "\"kafka_partition\":0,\"kafka_offset\":%d,\"deserialized\":true,"
             "\"order_id\":\"%s\",\"order_status\":\"%s\"}\n",
             second, second, id, status);
    stored_journal_add(&stored, text);
}

TEST(g_goes_to_the_order_that_has_been_in_its_status_for_longest)
{
    char id[ORDER_ID_SIZE];

    add_order(1, "older", "PAID");
    add_order(2, "younger", "PAID");
    take();
    press("v\nG");
    keep_row();
    assert_true(ui_chosen_order(&ui, flow, id));
    press("g");
    keep_row();
    assert_true(ui_chosen_order(&ui, flow, id));
    assert_string_equal(id, "older");
}

TEST(the_last_row_is_reached_even_if_it_was_not_fetched_yet)
{
    feed(1, 6000);
    press("x\n");
    assert_true(worklist_count(ui.work) < 600);
    press("G");
    keep_row();
    assert_int_equal(ui.work->cursor, 599);
    press("k");
    keep_row();
    assert_int_equal(ui.work->cursor, 598);
}

TEST(a_copied_id_has_no_control_character)
{
    LOCAL_STRBUF text = {0};

    add_order(1, "SO-1\\u001b[201~\\nls", "PAID");
    take();
    press("v\n");
    worklist_copy(ui.work, NULL, &text);
    assert_string_equal(strbuf_text(&text), "SO-1?[201~ ls");
}

TEST(the_cursor_stays_on_its_order_while_others_leave_the_list)
{
    char id[ORDER_ID_SIZE];

    add_order(1, "SO-1", "PAID");
    add_order(2, "SO-2", "PAID");
    add_order(3, "SO-3", "PAID");
    add_order(4, "SO-4", "PAID");
    take();
    press("v\njj");
    keep_row();
    add_order(5, "SO-1", "DELIVERED");
    keep_row();
    assert_int_equal(ui.work->cursor, 1);
    assert_true(ui_chosen_order(&ui, flow, id));
    assert_string_equal(id, "SO-3");
    add_order(6, "SO-3", "DELIVERED");
    assert_true(ui_chosen_order(&ui, flow, id)); /* what the last picture shows */
    assert_string_equal(id, "SO-3");
    keep_row();
    assert_true(ui_chosen_order(&ui, flow, id));
    assert_string_equal(id, "SO-4");
    press("k");
    keep_row();
    assert_true(ui_chosen_order(&ui, flow, id));
    assert_string_equal(id, "SO-2");
}

TEST(the_cursor_stays_on_its_status_when_a_new_one_appears_above_it)
{
    const struct order_summary *all;

    add_order(1, "SO-1", "PAID");
    add_order(2, "SO-1", "DELIVERED");
    take();
    press("v");
    keep_row();
    press("j"); /* the new status comes between this key and the next picture */
    add_order(0, "SO-3", "CREATED");
    add_order(3, "SO-3", "PAID");
    keep_row();
    all = &flow->answers->orders;
    assert_string_equal(all->statuses[all->shown[0]].name, "CREATED");
    assert_string_equal(ui.chosen, "PAID");
    assert_int_equal(ui.lists[PANEL_ORDERS].cursor, 1);
    press("\n\033"); /* into its orders, and back */
    keep_row();
    assert_string_equal(ui.chosen, "PAID");
}

TEST(a_key_moves_in_the_table_that_was_shown_even_if_the_store_is_further)
{
    add_order(1, "SO-1", "PAID");
    add_order(2, "SO-1", "DELIVERED");
    take();
    press("vj");
    keep_row();
    add_order(0, "SO-3", "CREATED");
    add_order(3, "SO-3", "PAID");
    take();
    press("j");
    keep_row();
    assert_string_equal(ui.chosen, "DELIVERED");
}

TEST(enter_lists_the_orders_of_a_final_status_and_o_sorts_them)
{
    add_order(1, "SO-1", "DELIVERED");
    add_order(2, "SO-2", "DELIVERED");
    take();
    press("v\n");
    assert_string_equal(worklist_row(ui.work)->id, "SO-2");
    press("oo");
    keep_row();
    assert_string_equal(worklist_sort_name(ui.work), "by id");
    assert_string_equal(worklist_row(ui.work)->id, "SO-1");
    assert_int_equal(ui_press(&ui, flow, UI_KEY_ENTER, PAGE), UI_STORY);
    ui_show_story(&ui, "1\n");
    press("x"); /* leaves the story and the list */
    assert_false(ui.shows_detail);
    assert_int_equal(ui.panel, PANEL_REFUSED);
}

TEST(enter_lists_the_refusals_of_a_cause_and_escape_returns_to_it)
{
    feed(1, 30);
    press("x\n");
    assert_int_equal(ui.work->kind, WORKLIST_REFUSALS);
    assert_int_equal(worklist_count(ui.work), 3);
    press("\033");
    assert_null(ui.work);
    assert_int_equal(ui.lists[PANEL_REFUSED].cursor, 0);
    assert_int_equal(ui_press(&ui, flow, 'd', PAGE), UI_DETAIL);
}

TEST(the_inbox_leads_to_retrying_orders_with_and_without_refusals)
{
    stored_journal_add(
        &stored, "{\"timestamp\":\"2026-11-22T17:04:31.403Z\",\"event_type\":\"journal.skip\","
                 "\"kafka_topic\":\"t\",\"kafka_partition\":0,\"from\":0,\"to\":1,"
                 "\"cause\":\"deferred\",\"error\":\"down\",\"order_id\":\"A\"}\n");
    for (int count = 0; count <= 30; count += 30) {
        feed(1, count);
        press("ex\n");
        assert_int_equal(ui.work->kind, WORKLIST_ORDERS);
        assert_int_equal(worklist_count(ui.work), 1);
        assert_string_equal(worklist_row(ui.work)->retrying->wording, "down");
    }
    press("\033j\n");
    assert_int_equal(ui.work->kind, WORKLIST_REFUSALS);
}

TEST(marks_stay_on_their_refusals_while_the_list_changes)
{
    struct hash_table keys = {0};
    char key[REFUSAL_KEY_SIZE];

    ui.can_act = true;
    feed(1, 30);
    press("x\n  k "); /* marks two, and takes the second one back */
    assert_int_equal(ui.work->mark_count, 1);
    feed(1000, 30);
    press("oo");
    keep_row();
    worklist_add_chosen(ui.work, &keys);
    assert_int_equal(keys.count, 1);
    ARRAY_EACH (row, &ui.work->orders.rows)
        assert_int_equal(hash_table_find(&keys, refusal_key(row->refusal, key), sizeof(key) - 1) !=
                             NULL,
                         strcmp(row->id, "id-10") == 0);
    hash_table_release(&keys);
    press("**");
    keep_row();
    feed(2000, 10);
    keep_row();
    assert_int_equal(worklist_count(ui.work), 7);
    assert_int_equal(ui.work->mark_count, 6);
    stored_journal_act(
        &stored,
        (struct action){.kind = ACTION_CLOSED, .at_ms = NOW + 1, .id = "id-10", .note = "settled"});
    keep_row();
    assert_int_equal(ui.work->mark_count, 5);
}

/* As the loop does it: after each key, the list is taken again if it asks for that. */
static void type_in_list(const char *keys)
{
    for (; *keys; keys++) {
        ui_press(&ui, flow, (unsigned char)*keys, PAGE);
        if (ui.work->due_ms == 0)
            keep_row();
        ui.work->due_ms = 1;
    }
}

static size_t count_chosen(void)
{
    struct hash_table keys = {0};
    size_t count;

    worklist_add_chosen(ui.work, &keys);
    count = keys.count;
    hash_table_release(&keys);
    return count;
}

TEST(a_slash_narrows_a_list_of_refusals_and_keeps_its_marks)
{
    ui.can_act = true;
    feed(1, 5000); /* more refusals than the list fetches at first */
    press("x\n");
    type_in_list("/D-4990\n");
    assert_int_equal(worklist_count(ui.work), 1);
    type_in_list(" /id-109\n");
    assert_string_equal(worklist_row(ui.work)->id, "id-1090");
    assert_int_equal(worklist_count_hidden_marks(ui.work), 1);
    assert_int_equal(count_chosen(), 1);
    type_in_list("/id-109\177\n*");
    assert_int_equal(worklist_count(ui.work), 12); /* id-10, id-100, and id-1000 to id-1090 */
    assert_int_equal(count_chosen(), 13);
    type_in_list("*\033");
    assert_int_equal(ui.work->orders.count, 500);
    assert_int_equal(strncmp(worklist_row(ui.work)->id, "id-10", 5), 0);
    assert_int_equal(count_chosen(), 1);
    assert_int_equal(ui.work->mark_count, 1);
    press("\033");
    assert_null(ui.work);
}

TEST(a_text_that_no_refusal_has_is_searched_in_all_orders)
{
    feed(1, 30);
    press("x\n");
    type_in_list("/broken");
    assert_int_equal(ui_press(&ui, flow, UI_KEY_ENTER, PAGE), UI_NOTHING);
    type_in_list("/id-17");
    assert_int_equal(ui_press(&ui, flow, UI_KEY_ENTER, PAGE), UI_SEARCH);
}

TEST(a_row_says_that_it_was_refused_again)
{
    struct refusal r = {.place = "t/0 @1", .record = {"t", 0, 1}, .first_ms = 1, .refused_ms = 2};

    assert_string_equal(worklist_state(&r).text, "refused"); /* it was only read twice */
    r.record.offset = 9;
    assert_string_equal(worklist_state(&r).text, "refused again");
}

static void search(const char *text)
{
    struct search found;

    take();
    ui_open(&ui, worklist_new(WORKLIST_SEARCH, text, NULL));
    store_search(stored.store, text, 0, &found);
    worklist_take_search(ui.work, &found, clock_utc_offset);
    search_release(&found);
}

TEST(a_search_lists_what_it_finds_and_nothing_else)
{
    add_order(1, "SO-1001", "PAID");
    add_order(2, "SO-2002", "PAID");
    press("/SO-2002");
    assert_int_equal(ui_press(&ui, flow, UI_KEY_ENTER, PAGE), UI_SEARCH);
    search("SO-2002");
    assert_int_equal(worklist_count(ui.work), 1);
    assert_string_equal(worklist_row(ui.work)->id, "SO-2002");
    search("nobody");
    assert_int_equal(worklist_count(ui.work), 0);
    assert_true(ui.work->remarks.len > 0);
}

TEST(the_row_of_a_search_for_a_whole_value_shows_that_value_first)
{
    static struct field_list fields;

    assert_true(field_list_parse(&fields, "Carrier=carrier, Name=name"));
    stored_journal_close(&stored);
    stored_journal_open(&stored, &(struct store_options){.fields = &fields});
    stored_journal_add(
        &stored,
        "{\"timestamp\":\"2026-11-22T17:04:00.000Z\",\"event_type\":\"message.received\","
        "\"kafka_partition\":0,\"kafka_offset\":0,\"deserialized\":true,\"order_id\":\"A\","
        "\"order_status\":\"paid\",\"order_full\":{\"carrier\":\"UPS\",\"name\":\"Eva Berg\"}}\n");
    search("eva berg");
    assert_ptr_equal(strstr(worklist_row(ui.work)->names, "Eva Berg"),
                     worklist_row(ui.work)->names + 2);
    assert_non_null(strstr(worklist_row(ui.work)->names, "UPS"));
}

TEST(a_search_leads_to_an_order_that_has_no_status)
{
    char id[ORDER_ID_SIZE];

    feed(1, 10);
    search("id-10"); /* its only record could not be read */
    assert_non_null(strstr(strbuf_text(&ui.work->remarks), "[Enter] shows"));
    assert_true(ui_chosen_order(&ui, flow, id));
    assert_string_equal(id, "id-10");
}

TEST(the_filters_of_the_command_line_choose_the_kind_of_list)
{
    struct selection s = {.values[SELECT_STATUS] = SELECTION_OF("paid")};
    enum worklist_kind kind;

    assert_true(worklist_kind_of(&s, &kind));
    assert_int_equal(kind, WORKLIST_ORDERS);
    s.values[SELECT_CAUSE] = SELECTION_OF("stock");
    assert_true(worklist_kind_of(&s, &kind));
    assert_int_equal(kind, WORKLIST_REFUSALS);
    s.values[SELECT_WAITS_FOR] = SELECTION_OF("mail");
    assert_false(worklist_kind_of(&s, &kind));
}

TEST(tables_have_a_cursor_and_trackers_are_listed_when_there_are_several)
{
    struct flow_summary *whole = flow_summary_new(1, 1);
    struct flow_summary *a = flow_summary_new(1, 1);
    struct flow_summary *b = flow_summary_new(1, 1);

    feed(1, 50);
    press("x");
    assert_int_equal(ui.lists[ui.panel].cursor, -1);
    press("jjj");
    keep_row();
    assert_int_equal(ui.lists[ui.panel].cursor, 0); /* there is only one group */
    press("t");
    assert_int_equal(ui.panel, PANEL_REFUSED);
    press("\t\t\t");
    assert_int_equal(ui.panel, PANEL_EVENTS);
    flow_summary_join(whole, a);
    flow_summary_join(whole, b);
    ui_press(&ui, whole, 't', PAGE);
    assert_int_equal(ui.panel, PANEL_TRACKERS);
    ui_press(&ui, whole, 'g', PAGE);
    ui_keep_row(&ui, &(struct figures){.flow = whole,
                                       .trackers = (struct figures[]){{.name = "a"}, {.name = "b"}},
                                       .tracker_count = 2});
    assert_int_equal(ui.lists[ui.panel].cursor, 1);
    ui_press(&ui, whole, UI_KEY_TAB, PAGE);
    assert_int_equal(ui.panel, PANEL_EVENTS);
    ui_press(&ui, whole, UI_KEY_BACK_TAB, PAGE);
    assert_int_equal(ui.panel, PANEL_TRACKERS);
    flow_summary_free(a);
    flow_summary_free(b);
    flow_summary_free(whole);
}

TEST(a_filter_is_typed_and_cleared)
{
    feed(1, 50);
    press("/broken"); /* ignores case */
    assert_true(ui.is_typing);
    assert_int_equal(newest_shown(), 50);
    press("\n");
    assert_false(ui.is_typing);
    press("jj");
    assert_int_equal(chosen_offset(), 40);
    press("G\033");
    assert_string_equal(ui.filter, "");
    press("/id-17\n");
    assert_int_equal(newest_shown(), 17);
    press("/q?\177\177\177");
    assert_string_equal(ui.filter, "");
    press("\n/p0 @3\n");
    assert_int_equal(newest_shown(), 39);
    press("/t/0 @17\n");
    assert_int_equal(newest_shown(), 17);
    press("\033f");
    assert_int_equal(newest_shown(), 50);
    press("j");
    assert_int_equal(chosen_offset(), 50);
    press("j");
    assert_int_equal(chosen_offset(), 40);
}

TEST(a_filter_shows_its_rows_wherever_the_cursor_was)
{
    feed(1, 50);
    press("gf");
    assert_int_equal(newest_shown(), 50);
    press("fg/id-17\n");
    assert_int_equal(newest_shown(), 17);
}

TEST(a_number_finds_orders_and_no_offset)
{
    feed(1, 50);
    press("/@17\n");
    assert_int_equal(newest_shown(), 17);
    press("/17 \n"); /* with the space, it is in no id */
    assert_int_equal(newest_shown(), -1);
}

TEST(a_filter_longer_than_there_is_room_ends)
{
    press("/");
    for (int i = 0; i < 200; i++)
        press("x");
    assert_int_equal(strlen(ui.filter), UI_FILTER_MAX - 1);
}

TEST(ctrl_c_quits_anywhere_and_q_only_where_it_is_no_text)
{
    assert_int_equal(ui_press(&ui, flow, 'q', PAGE), UI_QUIT);
    press("/");
    assert_int_equal(ui_press(&ui, flow, 'q', PAGE), UI_NOTHING);
    assert_int_equal(ui_press(&ui, flow, 3, PAGE), UI_QUIT);
    press("\n?");
    assert_int_equal(ui_press(&ui, flow, 3, PAGE), UI_QUIT);
    press("\033");
    ui_show_detail(&ui, "a\nb\n");
    assert_int_equal(ui_press(&ui, flow, 'q', PAGE), UI_QUIT);
    assert_int_equal(ui_press(&ui, flow, 3, PAGE), UI_QUIT);
}

TEST(escape_closes_one_thing_at_a_time_and_never_quits)
{
    press("/x\nz");
    ui_show_detail(&ui, "a\n");
    press("?");
    ui.sheet = true;
    press("\033");
    assert_false(ui.sheet);
    assert_true(ui.shows_detail);
    press("\033");
    assert_false(ui.shows_detail);
    assert_string_equal(ui.filter, "x");
    press("\033");
    assert_string_equal(ui.filter, "");
    assert_true(ui.is_zoomed);
    press("\033");
    assert_false(ui.is_zoomed);
    assert_int_equal(ui_press(&ui, flow, UI_KEY_ESCAPE, PAGE), UI_NOTHING);
}

TEST(panels_are_chosen_by_letter_number_and_tab)
{
    press("l");
    assert_int_equal(ui.panel, PANEL_LOGS);
    press("x");
    assert_int_equal(ui.panel, PANEL_REFUSED);
    press("4");
    assert_int_equal(ui.panel, PANEL_PARTITIONS);
    press("\t");
    assert_int_equal(ui.panel, PANEL_EVENTS);
    ui_press(&ui, flow, UI_KEY_BACK_TAB, PAGE);
    assert_int_equal(ui.panel, PANEL_PARTITIONS);
}

TEST(the_chosen_line_is_the_one_under_the_cursor)
{
    const struct place *place;

    assert_null(ui_chosen_line(&ui, flow));
    feed(1, 30);
    place = &ui_chosen_line(&ui, flow)->place;
    assert_int_equal(place->offset, 3000); /* the newest line if none is chosen */
    press("jjjjjjjjj");
    place = &ui_chosen_line(&ui, flow)->place;
    assert_false(place->is_log);
    assert_int_equal(place->offset, chosen_offset() * 100);
    press("p");
    assert_null(ui_chosen_line(&ui, flow));
}

static int count_causes(void)
{
    struct figures f = take();
    struct ui_table t = ui_table(&ui, &f, PANEL_REFUSED);

    ui_table_release(&t);
    return t.count;
}

TEST(the_filter_is_for_what_can_be_searched)
{
    feed(0, 20);
    press("x/BROKEN\n");
    assert_int_equal(ui.panel, PANEL_REFUSED);
    assert_int_equal(count_causes(), 1);
    press("/nothing\n");
    assert_int_equal(count_causes(), 0);
    press("p/");
    assert_int_equal(ui.panel, PANEL_EVENTS);
    assert_true(ui.is_typing);
}

TEST(help_scrolls_and_any_other_key_closes_it_and_acts)
{
    press("?jjjjk");
    assert_true(ui.sheet);
    assert_int_equal(ui.sheet_scroll, 3);
    assert_int_equal(ui.lists[PANEL_EVENTS].cursor, -1); /* the list behind the help did not move */
    press("?");
    assert_false(ui.sheet);
    press("?l");
    assert_false(ui.sheet);
    assert_int_equal(ui.panel, PANEL_LOGS);
    press("?");
    assert_int_equal(ui.sheet_scroll, 0);
    assert_int_equal(ui_press(&ui, flow, 'q', PAGE), UI_QUIT);
}

TEST(a_detail_scrolls_to_its_ends_and_no_further)
{
    ui_show_detail(&ui, "a\nb\nc\nd\n"); /* two lines fit into a screen of five rows */
    press("jjjjjjjj");
    paint_limit_detail(80, 5, false, &(struct view){.ui = &ui}, &ui);
    assert_int_equal(ui.detail_scroll, 2);
    press("k");
    assert_int_equal(ui.detail_scroll, 1);
    press("G");
    paint_limit_detail(80, 5, false, &(struct view){.ui = &ui}, &ui);
    assert_int_equal(ui.detail_scroll, 2);
    press("g");
    assert_int_equal(ui.detail_scroll, 0);
}
