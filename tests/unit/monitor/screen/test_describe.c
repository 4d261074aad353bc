#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/health/health.h"
#include "monitor/screen/describe.h"
#include "monitor/screen/panel.h"
#include "support/stored_journal.h"
#include "support/test.h"
#include "support/usual_settings.h"

#define NOW INT64_C(1795367071402) /* 2026-11-22T17:04:31.402Z */

struct stage {
    struct flow_summary *whole, *eu, *us;
    struct figures figures;
    struct verdict verdict;
    struct ui ui;
    struct view view;
    const struct place *example; /* of the row described last */
};

static struct stored_journal stored;

static void feed(struct flow_summary *d, int partition, int offset, const char *error)
{
    char text[256];
    struct journal_line line;
    struct place place = {.tracker = d->number, .offset = offset * 100, .len = 50};
    int len = snprintf(text, sizeof(text),
                       "{\"timestamp\":\"2026-11-22T17:04:%02d.402Z\",\"event_type\":\"x\","
                       "\"kafka_topic\":\"orders\",\"kafka_partition\":%d,\"kafka_offset\":%d,"
                       "\"deserialized\":%s,\"error\":\"%s\"}",
                       offset, partition, offset, *error ? "false" : "true", error);

    assert_int_equal(journal_line_parse(&line, text, (size_t)len), 0);
    flow_summary_event(d, &line, &place, NOW);
    stored_journal_add_line(&stored, text, (size_t)len);
}

static int set_up(void **state)
{
    struct stage *s = calloc(1, sizeof(*s));

    *state = s;
    s->whole = flow_summary_new(100, 10);
    s->eu = flow_summary_new(100, 10);
    s->us = flow_summary_new(100, 10);
    s->eu->name = "eu";
    s->us->name = "us";
    s->eu->events_reader.path = s->eu->log_reader.path = "eu/file";
    s->us->events_reader.path = s->us->log_reader.path = "us/file";
    flow_summary_join(s->whole, s->eu);
    flow_summary_join(s->whole, s->us);
    stored_journal_open(&stored, NULL);
    ui_init(&s->ui);
    s->view = (struct view){.figures = &s->figures, .ui = &s->ui, .verdict = &s->verdict};
    return 0;
}

static int tear_down(void **state)
{
    struct stage *s = *state;

    figures_release(&s->figures);
    ui_release(&s->ui);
    flow_summary_free(s->eu);
    flow_summary_free(s->us);
    flow_summary_free(s->whole);
    stored_journal_close(&stored);
    free(s);
    return 0;
}

/* Presses these keys, then describes the chosen row; "" if there is none. */
static void describe(struct stage *s, const char *keys, struct strbuf *out)
{
    flow_summary_sum_readers(s->whole);
    s->whole->answers = stored_journal_take(&stored, NOW);
    figures_take(&s->figures, s->whole, &usual_settings, NOW);
    health_take(&s->figures);
    for (; *keys; keys++)
        ui_press(&s->ui, s->whole, *keys, 5);
    strbuf_reset(out);
    s->example = describe_chosen(&s->view, out);
}

EACH_TEST(set_up, tear_down)

TEST(lists_and_empty_tables_have_no_description)
{
    struct stage *s = *state;
    struct strbuf out = {0};

    describe(s, "e", &out);
    assert_int_equal(out.len, 0);
    describe(s, "x", &out);
    assert_int_equal(out.len, 0);
    assert_null(s->example);
    describe(s, "p", &out);
    assert_int_equal(out.len, 0);
    strbuf_release(&out);
}

TEST(a_cause_comes_with_its_refusals_and_the_most_frequent_one_is_first)
{
    struct stage *s = *state;
    struct strbuf out = {0};

    feed(s->eu, 0, 1, "bad 17");
    feed(s->us, 1, 9, "bad 18");
    feed(s->us, 1, 10, "worse");
    describe(s, "x", &out);
    assert_non_null(strstr(strbuf_text(&out), "cause: bad #\n"));
    assert_non_null(strstr(strbuf_text(&out), "open: 2\n"));
    assert_non_null(strstr(strbuf_text(&out), "\n    monitor --dismiss --exact-cause "));
    assert_non_null(strstr(strbuf_text(&out), "/1 @9 "));
    assert_null(strstr(strbuf_text(&out), "/1 @10 "));
    describe(s, "jjjjj", &out);
    assert_non_null(strstr(strbuf_text(&out), "cause: worse\n"));
    strbuf_release(&out);
}

TEST(enter_describes_a_listed_refusal_that_names_no_order)
{
    struct stage *s = *state;
    LOCAL_STRBUF out = {0};

    feed(s->eu, 0, 1, "not JSON");
    ui_open(&s->ui, worklist_new(WORKLIST_REFUSALS, "", NULL));
    worklist_take(s->ui.work, stored_journal_take(&stored, NOW));
    assert_int_equal(ui_press(&s->ui, s->whole, UI_KEY_ENTER, 5), UI_DETAIL);
    describe(s, "", &out);
    assert_non_null(strstr(out.data, "record: orders/0 @1\n"));
    assert_non_null(strstr(out.data, "not JSON\n"));
}

TEST(partitions_and_trackers_are_described_whole)
{
    struct stage *s = *state;
    struct strbuf out = {0};

    feed(s->eu, 0, 1, "");
    feed(s->us, 0, 4, "");
    feed(s->us, 0, 4, "");
    describe(s, "p", &out);
    assert_non_null(strstr(strbuf_text(&out), "newest line written by: us\n"));
    assert_non_null(strstr(strbuf_text(&out), "largest offset: 4\n"));
    assert_non_null(strstr(strbuf_text(&out), "received: 3\n"));
    assert_non_null(strstr(strbuf_text(&out), "offsets missing: 2\nduplicates: 1\n"));
    describe(s, "tj", &out);
    assert_non_null(strstr(strbuf_text(&out), "tracker: eu\n"));
    assert_non_null(strstr(strbuf_text(&out), "journal:           eu/file, not found"));
    strbuf_release(&out);
}

TEST(a_partition_whose_first_order_waits_has_the_tracker_that_reads_it_and_no_newest_line)
{
    static const char text[] =
        "{\"timestamp\":\"2026-11-22T17:04:30.000Z\",\"level\":\"INFO\",\"message\":\"periodic "
        "metrics\",\"metadata\":{\"lag\":7,\"partitions\":[{\"partition\":4,\"lag\":7}]}}";
    struct stage *s = *state;
    struct place place = {.tracker = s->us->number};
    struct strbuf out = {0};
    struct log_line line;

    assert_int_equal(log_line_parse(&line, text, strlen(text)), 0);
    strcpy(s->us->topic, "orders");
    flow_summary_log_line(s->us, &line, &place);
    log_line_release(&line);
    describe(s, "p", &out);
    assert_string_equal(strbuf_text(&out),
                        "topic: orders\npartition: 4\nnewest line: none yet\nlag: 7\n");
    assert_string_equal(s->figures.partitions[0].tracker, "us");
    strbuf_release(&out);
}

/* The report and the other lists use the same figures. */
TEST(sorting_leaves_the_figures_as_they_are)
{
    struct stage *s = *state;
    struct strbuf out = {0};

    feed(s->eu, 0, 1, "");
    feed(s->us, 1, 2, "bad");
    feed(s->us, 1, 3, "bad");
    s->ui.sort = UI_SORT_FAILED;
    describe(s, "p", &out);
    assert_non_null(strstr(strbuf_text(&out), "partition: 1\n"));
    assert_int_equal(s->figures.partitions[0].partition->number, 0);
    assert_int_equal(s->figures.partitions[1].partition->number, 1);
    strbuf_release(&out);
}
