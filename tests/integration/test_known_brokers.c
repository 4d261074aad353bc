#include <stdio.h>
#include <string.h>

#include "kafka/client/kafka_ask.h"
#include "kafka/client/kafka_client.h"
#include "kafka/client/kafka_sink.h"
#include "kafka/client/known_brokers.h"
#include "kafka/client/offset_probe.h"
#include "kafka/onlooker/action_topic.h"
#include "kafka/onlooker/cluster_questions.h"
#include "support/fake_log.h"
#include "support/mock_kafka.h"
#include "support/origins.h"
#include "support/test.h"

/* kafka.broker names two clusters here, like an address that is moved from one to the other. The
 * reading client begins in the first. Only the second has a record. */

#define TOPIC "orders"

static struct fixture {
    struct mock_kafka first, second;
    struct config cfg;
    struct fake_log log;
    struct log log_port;
    struct kafka_client reader;
} f;

static rd_kafka_conf_t *new_conf(void)
{
    static const struct kafka_property eager[] = {
        {.name = "enable.sparse.connections", .value = "false"}, {0}};

    return kafka_conf_new(&f.cfg, eager, NULL);
}

static void open_reader(void)
{
    kafka_close(f.reader.rk);
    f.reader = (struct kafka_client){.cfg = &f.cfg, .log = &f.log_port, .wake_fd = -1};
    assert_int_equal(kafka_client_open(&f.reader, RD_KAFKA_CONSUMER, new_conf(), NULL), 0);
}

static bool new_clients_get(const char *brokers)
{
    rd_kafka_conf_t *conf = new_conf();
    char bootstrap[256];

    kafka_conf_get(conf, "bootstrap.servers", bootstrap, sizeof(bootstrap));
    rd_kafka_conf_destroy(conf);
    return strcmp(bootstrap, brokers) == 0;
}

static void await_reader_in(const struct mock_kafka *cluster)
{
    int count;

    MOCK_WAIT(
        new_clients_get(cluster->cfg.kafka.broker),
        (kafka_ask_topic(f.reader.rk, TOPIC, 100, &count, NULL), rd_kafka_poll(f.reader.rk, 20)));
}

/* The first cluster returns, so that no failure makes a client leave it. */
static void move_reader(void)
{
    rd_kafka_mock_broker_set_down(f.first.cluster, 1);
    rd_kafka_mock_broker_set_up(f.second.cluster, 1);
    await_reader_in(&f.second);
    rd_kafka_mock_broker_set_up(f.first.cluster, 1);
}

static int set_up(void **)
{
    char both[128];

    f = (struct fixture){0};
    f.log_port = fake_log_port(&f.log);
    mock_kafka_open(&f.first);
    mock_kafka_open(&f.second);
    /* These responses have no topic ids. With another id, a program on librdkafka 2.8 starts again
     * (kafka_topic_id.h), which a test cannot do. */
    rd_kafka_mock_set_apiversion(f.first.cluster, MOCK_METADATA, 0, 6);
    rd_kafka_mock_set_apiversion(f.second.cluster, MOCK_METADATA, 0, 6);
    mock_kafka_create(&f.first, TOPIC, 1);
    mock_kafka_create(&f.second, TOPIC, 1);
    mock_kafka_write(&f.second, TOPIC, 0, "key", "1", 1, NULL, 0);
    rd_kafka_mock_broker_set_down(f.second.cluster, 1);
    snprintf(both, sizeof(both), "%s,%s", f.first.cfg.kafka.broker, f.second.cfg.kafka.broker);
    config_init(&f.cfg);
    assert_int_equal(config_set(&f.cfg, "kafka.broker", both, FROM_TEST, NULL), 0);
    assert_int_equal(config_set(&f.cfg, "tracker.actions_topic", TOPIC, FROM_TEST, NULL), 0);
    config_set_property(&f.cfg, "statistics.interval.ms", "50", FROM_TEST);
    open_reader();
    await_reader_in(&f.first);
    return 0;
}

static int tear_down(void **)
{
    kafka_close(f.reader.rk);
    mock_kafka_close(&f.first);
    mock_kafka_close(&f.second);
    config_release(&f.cfg);
    fake_log_release(&f.log);
    return 0;
}

EACH_TEST(set_up, tear_down)

TEST(a_replaced_reader_returns_to_the_setting_when_its_brokers_are_gone)
{
    open_reader();
    move_reader();
}

TEST(the_questions_of_a_trace_follow_the_reader)
{
    struct cluster_range range = {.topic = TOPIC};
    struct cluster_questions q;

    assert_int_equal(cluster_questions_open(&q, &f.cfg, NULL), 0);
    cluster_read_ranges(&q, &range, 1, MOCK_PATIENCE_MS);
    assert_int_equal(range.high, 0);
    move_reader();
    cluster_read_ranges(&q, &range, 1, MOCK_PATIENCE_MS);
    assert_int_equal(range.high, 1);
    assert_false(known_brokers_is_astray(&f.cfg, q.client.rk));
    cluster_questions_close(&q);
}

static enum probe_result ask(struct offset_probe *probe)
{
    enum probe_result result;

    MOCK_WAIT((result = offset_probe_ask(probe, 0, 0, 0).result) != PROBE_OPEN &&
                  result != PROBE_NO_ANSWER, );
    return result;
}

TEST(the_probe_follows_the_reader)
{
    struct offset_probe *probe = offset_probe_new(&f.cfg, -1, &f.log_port);

    assert_int_equal(ask(probe), PROBE_END);
    move_reader();
    assert_int_equal(ask(probe), PROBE_RECORD);
    offset_probe_free(probe);
}

TEST(the_topic_of_actions_follows_the_reader)
{
    struct kafka_action_topic *topic = action_topic_new(&f.cfg);
    struct action_topic port = action_topic_port(topic);
    LOCAL_STRBUF line = {0};
    struct message m;
    struct err e;

    strbuf_adds(&line, "1\n2\n");
    assert_int_equal(port.write(port.self, "key", &line, &e), 2);
    MOCK_WAIT(port.read(port.self, 2, 10, &m, &e) == ACTION_TOPIC_END, );
    move_reader();
    assert_int_equal(port.write(port.self, "key", &line, &e), 3);
    MOCK_WAIT(port.read(port.self, 2, 10, &m, &e) == ACTION_TOPIC_RECORD, );
    action_topic_free(topic);
}

TEST(a_dead_letter_that_waits_follows_the_reader)
{
    const struct kafka_sink_options options = {.linger_ms = "0", .topic_wait_ms = "120000"};
    const struct message letter = {.topic = TOPIC, .value = "2", .value_len = 1};
    struct kafka_sink *sink = kafka_sink_open(&f.cfg, &options, -1, &f.log_port, NULL);
    struct sink port = kafka_sink_port(sink);
    struct mock_records records;
    struct sink_report report;

    move_reader();
    rd_kafka_mock_broker_set_down(f.first.cluster, 1);
    MOCK_WAIT(port.send(port.self, &letter, 1, &report) == SEND_TAKEN,
              port.next_report(port.self, &report));
    MOCK_WAIT(port.next_report(port.self, &report), );
    records = mock_kafka_read(&f.second, TOPIC, 1);
    assert_int_equal(records.count, 2);
    mock_kafka_release(&records);
    kafka_sink_close(sink);
}

#define BROKER(name, id, state) "{\"name\":\"" name "\",\"nodeid\":" #id ",\"state\":\"" state "\"}"

TEST(only_advertised_brokers_count_and_only_if_one_is_reached)
{
    static const char *const cases[][2] = {
        {BROKER("a:1/bootstrap", -1, "UP") BROKER("b:1/0", 0, "UP") BROKER("c:1/2", 2, "INIT"),
         "b:1,c:1"},
        {BROKER("a:1/bootstrap", -1, "UP") BROKER("wrong:1/1", 1, "DOWN"), "b:1,c:1"},
        {BROKER("ssl://::1:9093/1", 1, "UP"), "[::1]:9093"},
        {BROKER("[::1]:9094/1", 1, "UP"), "[::1]:9094"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        known_brokers_read_stats(&f.cfg, f.reader.rk, cases[i][0], strlen(cases[i][0]));
        assert_true(new_clients_get(cases[i][1]));
    }

    /* With TLS, librdkafka would refuse the certificate of an IPv6 address. */
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    rd_kafka_t *with_tls;

    assert_int_equal(kafka_conf_set(conf, "security.protocol", "ssl", ERR_USAGE, NULL), 0);
    with_tls = rd_kafka_new(RD_KAFKA_CONSUMER, conf, NULL, 0);
    known_brokers_read_stats(&f.cfg, with_tls, BROKER("ssl://::1:9093/1", 1, "UP"),
                             strlen(BROKER("ssl://::1:9093/1", 1, "UP")));
    rd_kafka_destroy(with_tls);
    assert_true(new_clients_get(f.cfg.kafka.broker));
}
