#include "kafka/client/fresh_client.h"
#include "kafka/member/kafka_source.h"
#include "kafka/onlooker/kafka_dead_letters.h"
#include "support/fake_log.h"
#include "support/mock_kafka.h"
#include "support/origins.h"
#include "support/test.h"

/* The broker is down, so a close cannot destroy most of these clients. They go on using the
 * fixture, which is therefore never released. */

static struct mock_kafka kafka;
static struct fake_log lines;
static struct log log_port;

static void begin_outage(void)
{
    assert_false(kafka_client_is_any_stuck());
    if (kafka.rk)
        return;
    log_port = fake_log_port(&lines);
    mock_kafka_open(&kafka);
    config_set_property(&kafka.cfg, "statistics.interval.ms", "50", FROM_TEST);
    rd_kafka_mock_broker_set_down(kafka.cluster, 1);
}

TEST(a_member_that_never_had_partitions_is_not_stuck_after_its_close)
{
    const struct kafka_source_options options = {
        .cfg = &kafka.cfg, .log = &log_port, .wake_fd = -1};
    struct kafka_source *source;
    struct source_event ev;
    struct err e;

    begin_outage();
    source = kafka_source_open(&options, NULL);
    MOCK_WAIT(kafka_client_is_any_stuck(), kafka_source_port(source).next_event(source, &ev, &e));
    kafka_source_leave(source, 500);
    assert_false(kafka_client_is_any_stuck());
    kafka_source_free(source);
}

TEST(a_consumer_with_an_open_query_is_not_stuck_after_its_close)
{
    struct kafka_dead_letters *reader;
    struct err e;

    begin_outage();
    reader = kafka_dead_letters_open(&kafka.cfg, "letters", "group", MOCK_PATIENCE_MS, -1,
                                     &log_port, NULL);
    MOCK_WAIT(kafka_client_is_any_stuck(), kafka_dead_letters_port(reader).serve(reader, &e));
    kafka_dead_letters_close(reader, 0, &e);
    assert_false(kafka_client_is_any_stuck());
}
