#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "kafka/client/kafka_consumer.h"
#include "support/fake_log.h"
#include "support/mock_kafka.h"
#include "support/test.h"

/* The limit for records fetched ahead, over all partitions. Each partition has batches of BATCH
 * records; librdkafka queues one batch at a time. */

#define TOPIC      "orders"
#define PARTITIONS 4
#define BATCH      100
#define BATCHES    3
#define RECORDS    300 /* per partition, in BATCHES */
#define VALUE      1000
#define ROOM       ((size_t)2 * BATCH * VALUE) /* for two batches */
#define STILL_MS   500

struct fixture {
    struct mock_kafka kafka;
    struct kafka_consumer consumer;
    struct fake_log log;
    struct log log_port;
    int64_t next[PARTITIONS];
};

static bool is_final(rd_kafka_resp_err_t)
{
    return false;
}

static void on_rebalance(rd_kafka_t *, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t *,
                         void *)
{
}

static void set(rd_kafka_conf_t *conf, const char *name, const char *value)
{
    assert_int_equal(rd_kafka_conf_set(conf, name, value, NULL, 0), RD_KAFKA_CONF_OK);
}

/* Waits until the producer knows the leaders. Records sent before that may end up in several
 * batches. */
static rd_kafka_topic_t *know_leaders(rd_kafka_t *rk)
{
    rd_kafka_topic_t *topic = rd_kafka_topic_new(rk, TOPIC, NULL);
    const struct rd_kafka_metadata *metadata;

    assert_int_equal(rd_kafka_metadata(rk, 0, topic, &metadata, MOCK_PATIENCE_MS),
                     RD_KAFKA_RESP_ERR_NO_ERROR);
    rd_kafka_metadata_destroy(metadata);
    return topic;
}

/* Writes one batch. */
static void write_batch(struct fixture *f, int32_t partition)
{
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    char value[VALUE] = {0};
    rd_kafka_topic_t *topic;
    rd_kafka_t *rk;

    set(conf, "bootstrap.servers", f->kafka.cfg.kafka.broker);
    set(conf, "linger.ms", "100000");
    rk = rd_kafka_new(RD_KAFKA_PRODUCER, conf, NULL, 0);
    topic = know_leaders(rk);
    for (int i = 0; i < BATCH; i++)
        assert_int_equal(
            rd_kafka_producev(rk, RD_KAFKA_V_TOPIC(TOPIC), RD_KAFKA_V_PARTITION(partition),
                              RD_KAFKA_V_VALUE(value, sizeof(value)),
                              RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END),
            RD_KAFKA_RESP_ERR_NO_ERROR);
    assert_int_equal(rd_kafka_flush(rk, MOCK_PATIENCE_MS), RD_KAFKA_RESP_ERR_NO_ERROR);
    rd_kafka_topic_destroy(topic);
    rd_kafka_destroy(rk);
}

static void open_consumer(struct fixture *f)
{
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    struct err e = {0};

    set(conf, "bootstrap.servers", f->kafka.cfg.kafka.broker);
    set(conf, "group.id", "group");
    set(conf, "enable.auto.offset.store", "false");
    set(conf, "auto.offset.reset", "error");
    set(conf, "fetch.wait.max.ms", "10");
    set(conf, "queued.max.messages.kbytes", "10");
    rd_kafka_conf_set_rebalance_cb(conf, on_rebalance);
    f->log_port = fake_log_port(&f->log);
    f->consumer = (struct kafka_consumer){
        .client = {.cfg = &f->kafka.cfg, .log = &f->log_port, .wake_fd = -1},
        .topic = TOPIC,
        .is_final = is_final,
        .can_reset = true,
        .room_bytes = ROOM,
        .refill_bytes = 10 << 10,
        .refill_records = 100000};
    assert_int_equal(kafka_consumer_open(&f->consumer, conf, &e), 0);
}

static int set_up(void **state)
{
    struct fixture *f = mem_alloc(sizeof(*f));

    mock_kafka_open(&f->kafka);
    mock_kafka_create(&f->kafka, TOPIC, PARTITIONS);
    for (int i = 0; i < BATCHES; i++)
        for (int32_t p = 0; p < PARTITIONS; p++)
            write_batch(f, p);
    open_consumer(f);
    for (int32_t p = 0; p < PARTITIONS; p++) {
        kafka_consumer_add(&f->consumer, p);
        kafka_consumer_begin(&f->consumer, p, 0);
    }
    kafka_consumer_assign(&f->consumer, false);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    mock_kafka_close_consumer(&f->consumer);
    mock_kafka_close(&f->kafka);
    fake_log_release(&f->log);
    free(f);
    return 0;
}

static void serve(struct fixture *f)
{
    struct err e = {0};

    if (kafka_consumer_serve(&f->consumer, &e) < 0)
        fail_msg("%s", e.text);
}

/* Reads up to `count` records and checks their offsets. Returns how many there were. */
static int take(struct fixture *f, int32_t partition, int count)
{
    struct message m;
    enum fetch_result result = FETCH_END;
    int n = 0;

    serve(f);
    while (n < count && result != FETCH_NOTHING) {
        result = kafka_consumer_fetch(&f->consumer, partition, &m);
        if (result != FETCH_MESSAGE)
            continue;
        assert_int_equal(m.offset, f->next[partition]++);
        kafka_consumer_release(&f->consumer, &m);
        n++;
    }
    return n;
}

static size_t queued(const struct fixture *f, int32_t partition)
{
    return rd_kafka_queue_length(kafka_consumer_find(&f->consumer, partition)->queue);
}

/* Waits until the queues of all partitions are full, and only then serves the consumer, which
 * pauses the partitions that nobody reads. */
static void await_full_queues(struct fixture *f)
{
    for (int32_t p = 0; p < PARTITIONS; p++)
        MOCK_WAIT(queued(f, p) >= BATCH, (void)0);
    MOCK_WAIT(f->consumer.room_is_full, serve(f));
}

static void take_all(struct fixture *f)
{
    for (int32_t p = 0; p < PARTITIONS; p++)
        MOCK_WAIT(f->next[p] == RECORDS, {
            for (int32_t q = 0; q < PARTITIONS; q++)
                take(f, q, 7);
        });
}

EACH_TEST(set_up, tear_down)

TEST(a_partition_is_not_fetched_while_too_much_of_all_is_queued)
{
    struct fixture *f = *state;
    int64_t until_ms;

    await_full_queues(f);
    take(f, 0, RECORDS);
    assert_in_range(f->next[0], 1, BATCH);
    until_ms = clock_now_ms() + STILL_MS;
    while (clock_now_ms() < until_ms)
        assert_int_equal(take(f, 0, 1), 0);
    for (int32_t p = 1; p < PARTITIONS; p++)
        take(f, p, BATCH);
    MOCK_WAIT(f->next[0] > BATCH, take(f, 0, 1));
    take_all(f);
}

/* For instance because their lanes wait for a retry. */
TEST(partitions_that_nobody_reads_do_not_keep_the_others_from_being_fetched)
{
    struct fixture *f = *state;

    await_full_queues(f);
    MOCK_WAIT(f->next[0] == RECORDS, take(f, 0, 7));
    assert_int_equal(f->next[1], 0);
    take_all(f);
}

TEST(a_paused_partition_is_fetched_after_it_was_assigned_again)
{
    struct fixture *f = *state;

    await_full_queues(f);
    take(f, 0, RECORDS);
    assert_true(kafka_consumer_find(&f->consumer, 0)->is_paused);
    kafka_consumer_assign(&f->consumer, false);
    assert_false(kafka_consumer_find(&f->consumer, 0)->is_paused);
    take_all(f);
}
