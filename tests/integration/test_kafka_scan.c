/* A scan whose consumer librdkafka has moved back. The mock cluster cannot damage a batch, so
 * these tests move the consumer themselves. */

#include <inttypes.h>

#include "base/strbuf.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/onlooker/kafka_scan.h"
#include "support/mock_kafka.h"
#include "support/test.h"

static struct mock_kafka kafka;
static struct kafka_scan scan;
static struct strbuf offsets;

static void take(void *, struct message *m)
{
    strbuf_addf(&offsets, "[%" PRId64 "]", m->offset);
}

static int set_up(void **)
{
    mock_kafka_open(&kafka);
    /* As in test_kafka_dead_letters.c. */
    rd_kafka_mock_set_apiversion(kafka.cluster, MOCK_METADATA, 0, 6);
    mock_kafka_create(&kafka, "orders", 1);
    scan = (struct kafka_scan){.cfg = &kafka.cfg,
                               .rk = kafka_guest_new(&kafka.cfg, "group", NULL),
                               .topic = "orders",
                               .newest = 100,
                               .take = take};
    return 0;
}

static int tear_down(void **)
{
    kafka_scan_release(&scan);
    kafka_close(scan.rk);
    mock_kafka_close(&kafka);
    strbuf_release(&offsets);
    return 0;
}

EACH_TEST(set_up, tear_down)

static void write_and_scan(int count)
{
    for (int i = 0; i < count; i++)
        mock_kafka_write(&kafka, "orders", 0, "key", "{}", 2, NULL, 0);
    assert_int_equal(kafka_scan(&scan, MOCK_PATIENCE_MS), 0);
}

static void move_to_beginning(void)
{
    LOCAL_LIST *start = kafka_all_partitions("orders", 1);

    start->elems[0].offset = 0;
    assert_int_equal(rd_kafka_assign(scan.rk, NULL), 0);
    assert_int_equal(rd_kafka_assign(scan.rk, start), 0);
}

TEST(after_a_damaged_batch_no_record_is_taken_again)
{
    write_and_scan(3);
    *array_add(&scan.damaged) = (struct damaged_range){.partition = 0, .from = 1, .to = 2};
    move_to_beginning();
    write_and_scan(1);
    assert_string_equal(offsets.data, "[0][1][2][3]");
}

TEST(without_damage_the_scan_follows_since_the_topic_may_be_a_new_one)
{
    write_and_scan(2);
    move_to_beginning();
    write_and_scan(1);
    assert_string_equal(offsets.data, "[0][1][0][1][2]");
}
