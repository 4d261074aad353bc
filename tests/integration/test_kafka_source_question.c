#include <stddef.h>
#include <stdint.h>

#include "support/origins.h"
#include "support/source_group.h"
#include "support/test.h"

/* At each assignment the source asks the broker for the offsets of the partitions. Here the broker
 * does not answer. */

/* Newer versions of librdkafka repeat a request until its time is over. */
static void serve_without_answer(struct group *f, struct member *m)
{
    size_t ignored = 0;

    assert_int_equal(
        rd_kafka_mock_broker_error_stack_cnt(f->kafka.cluster, 1, MOCK_LIST_OFFSETS, &ignored), 0);
    if (ignored == 0)
        mock_kafka_ignore(&f->kafka, MOCK_LIST_OFFSETS, 1);
    member_serve(m);
}

/* The member joins the group and waits for an answer that never comes. */
static void join_without_answer(struct group *f, struct member *m)
{
    int64_t until_ms;

    config_set_property(&f->kafka.cfg, "socket.timeout.ms", "8000", FROM_TEST);
    member_open(f, m);
    MOCK_WAIT(fake_log_count(&m->log, EVENT_OFFSETS_QUERY_FAILED), serve_without_answer(f, m));
    until_ms = clock_now_ms() + 1000;
    MOCK_WAIT(clock_now_ms() > until_ms, member_serve(m));
    assert_int_equal(member_count(m), 0);
}

EACH_TEST(group_set_up, group_tear_down)

TEST(a_question_without_an_answer_holds_no_turn_up_and_is_asked_again)
{
    struct group *f = *state;
    struct member *m = &f->a;

    group_write(f, 0, 0, 7);
    join_without_answer(f, m);
    member_join(m);
    assert_int_equal(m->assigned[0].high, 7);
    MOCK_WAIT(m->end[0] == 7, member_take(m, 0));
    assert_in_range(m->longest_ms, 0, MOCK_TURN_MS);
}

TEST(a_stop_while_a_question_is_open_ends_in_time)
{
    static const char *const assignors[] = {"range", "cooperative-sticky"};
    struct group *f = *state;
    struct member *m = &f->a;

    for (size_t i = 0; i < sizeof(assignors) / sizeof(assignors[0]); i++) {
        int64_t began_ms;

        config_set_property(&f->kafka.cfg, "partition.assignment.strategy", assignors[i],
                            FROM_TEST);
        join_without_answer(f, m);
        began_ms = clock_now_ms();
        assert_int_equal(kafka_source_leave(m->source, 2000), 0);
        kafka_source_free(m->source);
        m->source = NULL;
        assert_in_range(clock_now_ms() - began_ms, 0, 20000);
        assert_in_range(m->longest_ms, 0, MOCK_TURN_MS);
        member_release(m);
    }
}

TEST(a_member_that_comes_while_a_question_is_open_gets_its_share)
{
    struct group *f = *state;

    join_without_answer(f, &f->a);
    member_open(f, &f->b);
    MOCK_WAIT(member_count(&f->a) == 2 && member_count(&f->b) == 2, {
        member_serve(&f->a);
        member_serve(&f->b);
    });
    assert_in_range(f->a.longest_ms, 0, MOCK_TURN_MS);
    assert_in_range(f->b.longest_ms, 0, MOCK_TURN_MS);
}
