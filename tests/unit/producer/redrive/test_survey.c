#include "producer/redrive/survey.h"

#include <string.h>

#include "support/fake_clock.h"
#include "support/fake_cluster.h"
#include "support/test.h"

static bool count_record(void *count, const struct message *m)
{
    (void)m;
    ++*(int *)count;
    return true;
}

TEST(a_reading_that_is_denied_or_slow_says_so_and_passes_on_what_it_has_seen)
{
    static const struct {
        bool is_denied;
        int64_t step_ms;
        int records;
        const char *why;
    } cases[] = {{false, 1, 3, NULL},
                 {true, 1, 0, "no READ permission"},
                 {false, 600, 1, "--timeout-ms 1000"}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct fake_cluster *kafka = test_calloc(1, sizeof(*kafka));
        struct fake_topic *topic = fake_cluster_topic(kafka, "orders", 1);
        struct fake_clock fake = {.step = cases[i].step_ms};
        const struct clock clock = fake_clock_port(&fake);
        const struct survey s = {fake_cluster_port(kafka), .timeout_ms = 1000, .clock = &clock};
        struct trace_names topics = {0};
        struct checkpoint journaled = {0};
        int records = 0;
        const struct news_query q = {&topics, &journaled, count_record, &records};
        struct err e = {0};

        topic->is_denied = cases[i].is_denied;
        for (int n = 0; n < 4; n++)
            fake_cluster_send(kafka, topic, 0, "{}");
        trace_names_add_once(&topics, "orders");
        checkpoint_find(&journaled, "orders", 0)->next = 1;
        assert_int_equal(survey_read_news(&s, &q, &e), cases[i].why ? -1 : 0);
        assert_true(!cases[i].why || strstr(e.text, cases[i].why));
        assert_int_equal(records, cases[i].records);
        trace_names_release(&topics);
        checkpoint_release(&journaled);
        test_free(kafka);
    }
}
