/* Keeps LeakSanitizer from reporting what rd_kafka_new allocates. After questions about consumer
 * groups, librdkafka 2.0.2 sometimes loses one of a client's own queues when the client is
 * destroyed. The library has no symbols, so a suppression by name would hide our leaks, too. */

#include <librdkafka/rdkafka.h>

/* They are weak, because not each program has Kafka, and not each sanitizer looks for leaks. */
// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)
[[gnu::weak]] void __lsan_disable(void);
[[gnu::weak]] void __lsan_enable(void);
[[gnu::weak]] typeof(rd_kafka_new) __real_rd_kafka_new;
typeof(rd_kafka_new) __wrap_rd_kafka_new;

rd_kafka_t *__wrap_rd_kafka_new(rd_kafka_type_t type, rd_kafka_conf_t *conf, char *why, size_t size)
{
    rd_kafka_t *client;

    if (__lsan_disable)
        __lsan_disable();
    client = __real_rd_kafka_new(type, conf, why, size);
    if (__lsan_enable)
        __lsan_enable();
    return client;
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)
