/* A member is replaced while a thread of its census still needs its client. */

#include <unistd.h>

#include "kafka/client/offset_query.h"
#include "kafka/member/kafka_member.h"
#include "kafka/member/kafka_source.h"
#include "support/fake_log.h"
#include "support/mock_kafka.h"
#include "support/origins.h"
#include "support/test.h"

/* The client goes on using these, so they are never released. */
static struct mock_kafka kafka;
static struct fake_log lines;
static struct log log_port;
static struct kafka_source_options options;
static struct kafka_acks acks;
static struct abandoned abandoned;

/* A census begins with this call. A real one would time out, perhaps too early on a busy
 * machine. */
rd_kafka_resp_err_t rd_kafka_metadata(rd_kafka_t *, int, rd_kafka_topic_t *,
                                      const struct rd_kafka_metadata **, int)
{
    for (;;)
        pause();
}

static struct kafka_member *open_member(void)
{
    static const struct kafka_property role[] = {{.name = "group.id", .value = "shop"}, {0}};
    struct err e = {0};

    log_port = fake_log_port(&lines);
    mock_kafka_open(&kafka);
    config_set_property(&kafka.cfg, "statistics.interval.ms", "50", FROM_TEST);
    rd_kafka_mock_broker_set_down(kafka.cluster, 1);
    options = (struct kafka_source_options){.cfg = &kafka.cfg, .log = &log_port, .wake_fd = -1};
    return kafka_member_open(&options, NULL, &acks, &abandoned,
                             kafka_conf_new(&kafka.cfg, role, &e), &e);
}

static bool is_empty_after_serving(rd_kafka_queue_t *queue)
{
    abandoned_serve(&abandoned, abandoned.due_ms);
    return rd_kafka_queue_length(queue) == 0;
}

TEST(its_client_is_abandoned_and_its_queue_is_emptied)
{
    struct kafka_member *m = open_member();
    rd_kafka_queue_t *queue;

    assert_non_null(m);
    queue = rd_kafka_queue_get_main(m->consumer.client.rk);
    assert_null(offset_query_turn(m->census_query, NULL));
    m->consumer.is_fatal = true;
    kafka_member_close(m, 0);
    assert_int_equal(abandoned.queues.count, 1);
    MOCK_WAIT(rd_kafka_queue_length(queue) >= 3, (void)0);
    MOCK_WAIT(is_empty_after_serving(queue), (void)0);
    rd_kafka_queue_destroy(queue);
}
