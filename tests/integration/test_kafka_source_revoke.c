#include <dlfcn.h>
#include <unistd.h>

#include "support/origins.h"
#include "support/source_group.h"
#include "support/test.h"

/* Partitions are revoked while the flow is still busy with them. */

EACH_TEST(group_set_up, group_tear_down)

/* `a` does not release its partitions, and `b` waits for its share. */
static void begin_revoking(struct group *f)
{
    group_write(f, 0, 0, 5);
    member_open(f, &f->a);
    member_join(&f->a);
    f->a.keeps_revoked = true;
    member_open(f, &f->b);
    MOCK_WAIT(f->a.is_waiting, {
        member_serve(&f->a);
        member_serve(&f->b);
    });
}

TEST(a_revocation_waits_until_the_partitions_are_released)
{
    struct group *f = *state;

    begin_revoking(f);
    /* Offsets may be stored until the release. */
    f->a.port.store(f->a.port.self, 0, 2, NULL, NULL);
    for (int i = 0; i < 100; i++) {
        member_serve(&f->a);
        member_serve(&f->b);
        assert_int_equal(member_count(&f->b), 0);
        usleep(1000);
    }
    f->a.keeps_revoked = false;
    MOCK_WAIT(member_count(&f->a) == 2 && member_count(&f->b) == 2, {
        member_serve(&f->a);
        member_serve(&f->b);
    });
}

/* The answer to the next commit waits in `queue`, and not in that of the member. */
static struct {
    bool is_wanted;
    rd_kafka_queue_t *queue;
} held;

typedef void on_commit(rd_kafka_t *rk, rd_kafka_resp_err_t err,
                       rd_kafka_topic_partition_list_t *offsets, void *opaque);

/* Wraps librdkafka's function to hold an answer back. The mock cluster can delay an answer only for
 * a fixed time, and that delay also holds up the member's heartbeats. */
rd_kafka_resp_err_t rd_kafka_commit_queue(rd_kafka_t *rk,
                                          const rd_kafka_topic_partition_list_t *offsets,
                                          rd_kafka_queue_t *queue, on_commit *callback,
                                          void *opaque)
{
    rd_kafka_resp_err_t (*real)(rd_kafka_t *, const rd_kafka_topic_partition_list_t *,
                                rd_kafka_queue_t *, on_commit *, void *);

    *(void **)&real = dlsym(RTLD_NEXT, "rd_kafka_commit_queue");
    if (held.is_wanted) {
        held.is_wanted = false;
        queue = held.queue = rd_kafka_queue_new(rk);
    }
    return real(rk, offsets, queue, callback, opaque);
}

static void pass_answer_on(void)
{
    assert_non_null(held.queue);
    assert_int_equal(rd_kafka_queue_poll_callback(held.queue, MOCK_PATIENCE_MS), 1);
    rd_kafka_queue_destroy(held.queue);
}

TEST(a_commit_that_is_not_answered_before_the_release_is_logged)
{
    struct group *f = *state;
    struct member *m = &f->a;

    /* A cooperative member that is alone keeps its partitions in a rebalance. */
    config_set_property(&f->kafka.cfg, "partition.assignment.strategy", "range", FROM_TEST);
    group_write(f, 0, 0, 5);
    member_open(f, m);
    member_join(m);
    m->keeps_revoked = true;
    mock_kafka_delay(&f->kafka, MOCK_HEARTBEAT, 0, RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS);
    MOCK_WAIT(m->is_waiting, member_serve(m));
    held.is_wanted = true;
    m->port.store(m->port.self, 0, 2, NULL, NULL);
    m->keeps_revoked = false;
    MOCK_WAIT(fake_log_last(&m->log, EVENT_OFFSETS_COMMIT_FAILED), member_serve(m));
    pass_answer_on();
    assert_string_equal(fake_log_last(&m->log, EVENT_OFFSETS_COMMIT_FAILED)->error,
                        "no answer before the partitions were released");
    member_join(m);
}

TEST(a_close_in_the_middle_of_a_revocation_ends_it)
{
    struct group *f = *state;

    begin_revoking(f);
    assert_int_equal(kafka_source_leave(f->a.source, 15000), 0);
    kafka_source_free(f->a.source);
    f->a.source = NULL;
}

TEST(what_a_revocation_leaves_uncommitted_is_not_passed_over)
{
    struct group *f = *state;

    begin_revoking(f);
    mock_kafka_ignore(&f->kafka, MOCK_OFFSET_COMMIT, 10);
    f->a.port.store(f->a.port.self, 0, 2, NULL, NULL);
    assert_int_equal(kafka_source_leave(f->a.source, 4000), -1);
    kafka_source_free(f->a.source);
    f->a.source = NULL;
}
