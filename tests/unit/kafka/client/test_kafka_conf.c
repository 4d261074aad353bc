#include "kafka/client/kafka_internal.h"
#include "support/origins.h"
#include "support/test.h"

TEST(the_tuning_of_fetches_reaches_only_the_reader_of_the_orders)
{
    static const struct kafka_property role[] = {{.name = "fetch.wait.max.ms", .value = "100"},
                                                 {0}};
    static const struct {
        const char *name;
        int64_t aside;
    } cases[] = {
        {"fetch.wait.max.ms", 100},      {"fetch.min.bytes", 1},
        {"fetch.error.backoff.ms", 500}, {"max.partition.fetch.bytes", 1048576},
        {"queued.min.messages", 100000}, {"socket.timeout.ms", 15000}, /* is about the network */
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        rd_kafka_conf_t *aside, *tuned;
        struct config cfg;

        config_init(&cfg);
        config_set_property(&cfg, cases[i].name, "15000", FROM_TEST);
        aside = kafka_conf_new(&cfg, role, NULL);
        tuned = kafka_conf_new_tuned(&cfg, role, NULL);
        assert_int_equal(kafka_conf_number(aside, cases[i].name), cases[i].aside);
        assert_int_equal(kafka_conf_number(tuned, cases[i].name), 15000);
        rd_kafka_conf_destroy(aside);
        rd_kafka_conf_destroy(tuned);
        config_set_property(&cfg, cases[i].name, "-5", FROM_TEST);
        assert_null(kafka_conf_new(&cfg, role, NULL));
        config_release(&cfg);
    }
}

TEST(a_side_reader_keeps_the_small_queue_that_a_limit_on_answers_needs)
{
    rd_kafka_conf_t *conf;
    struct config cfg;

    config_init(&cfg);
    config_set_property(&cfg, "queued.max.messages.kbytes", "4096", FROM_TEST);
    config_set_property(&cfg, "receive.message.max.bytes", "8000000", FROM_TEST);
    conf = kafka_conf_new(&cfg, (const struct kafka_property[]){{0}}, NULL);
    assert_int_equal(kafka_conf_number(conf, "queued.max.messages.kbytes"), 4096);
    rd_kafka_conf_destroy(conf);
    config_release(&cfg);
}
