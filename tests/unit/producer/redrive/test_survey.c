#include "producer/redrive/survey.h"

#include <string.h>

#include "support/fake_clock.h"
#include "support/fake_cluster.h"
#include "support/test.h"

struct seen {
    int records;
    unsigned unread;              /* a bit for each partition */
    struct fake_records *commits; /* its transaction ends when the other partition is read */
};

static void count_record(void *ctx, const struct message *m)
{
    struct seen *seen = ctx;

    seen->records++;
    if (m->partition == 1 && seen->commits)
        seen->commits->open_from = 0;
}

static void note_unread(void *ctx, const char *topic, int32_t partition)
{
    assert_string_equal(topic, "orders");
    ((struct seen *)ctx)->unread |= 1U << partition;
}

TEST(a_reading_that_does_not_reach_the_end_says_where_and_passes_on_what_it_has_seen)
{
    static const struct {
        int64_t step_ms, open_from;
        const char *why;
        int records;
        unsigned unread;
        bool is_denied, commits;
    } cases[] = {{1, .records = 4},
                 {1, .is_denied = true, .unread = 3, .why = "no READ permission"},
                 {600, .records = 1, .unread = 3, .why = "--timeout-ms 1000"},
                 {1, .open_from = 2, .records = 2, .unread = 1, .why = "open in partition 0"},
                 {1, .open_from = 2, .commits = true, .records = 4}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct fake_cluster *kafka = test_calloc(1, sizeof(*kafka));
        struct fake_topic *topic = fake_cluster_topic(kafka, "orders", 2);
        struct fake_clock fake = {.step = cases[i].step_ms};
        const struct clock clock = fake_clock_port(&fake);
        const struct survey s = {fake_cluster_port(kafka), .timeout_ms = 1000, .clock = &clock};
        struct trace_names topics = {0};
        struct checkpoint journaled = {0};
        struct seen seen = {.commits = cases[i].commits ? topic->partitions : NULL};
        const struct news_query q = {&topics, &journaled, count_record, note_unread, &seen};
        struct err e = {0};

        topic->is_denied = cases[i].is_denied;
        for (int n = 0; n < 4; n++)
            fake_cluster_send(kafka, topic, 0, "{}");
        fake_cluster_send(kafka, topic, 1, "{}");
        topic->partitions[0].open_from = cases[i].open_from;
        trace_names_add_once(&topics, "orders");
        checkpoint_find(&journaled, "orders", 0)->next = 1;
        assert_int_equal(survey_read_news(&s, &q, &e), cases[i].why ? -1 : 0);
        assert_true(!cases[i].why || strstr(e.text, cases[i].why));
        assert_int_equal(seen.records, cases[i].records);
        assert_int_equal(seen.unread, cases[i].unread);
        trace_names_release(&topics);
        checkpoint_release(&journaled);
        test_free(kafka);
    }
}
