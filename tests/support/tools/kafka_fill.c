/* Writes the records that `kcat -C -J` has printed, one per line of standard input:
 *   kafka-fill TOPIC [--abort] <records
 * Partition, timestamp, key, headers and value are those of the line, so that offsets and
 * timestamps of files that were made with these records are right again. Writes to
 * $KAFKA_BROKER. With --abort, the records are in a transaction that is rolled back. */

#include <cjson/cJSON.h>
#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int fail(const char *why)
{
    fprintf(stderr, "kafka-fill: %s\n", why);
    return 1;
}

static void on_delivery(rd_kafka_t *, const rd_kafka_message_t *m, void *opaque)
{
    if (m->err)
        *(rd_kafka_resp_err_t *)opaque = m->err;
}

/* One partition after the other has its records in their order: the producer is idempotent. */
static rd_kafka_t *open_producer(const char *transaction, rd_kafka_resp_err_t *failure)
{
    const char *broker = getenv("KAFKA_BROKER");
    rd_kafka_conf_t *conf = rd_kafka_conf_new();

    if (!broker || rd_kafka_conf_set(conf, "bootstrap.servers", broker, NULL, 0) ||
        rd_kafka_conf_set(conf, "enable.idempotence", "true", NULL, 0) ||
        (transaction && rd_kafka_conf_set(conf, "transactional.id", transaction, NULL, 0)) ||
        rd_kafka_conf_set(conf, "log_level", "2", NULL, 0)) {
        rd_kafka_conf_destroy(conf);
        return NULL;
    }
    rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
    rd_kafka_conf_set_opaque(conf, failure);
    return rd_kafka_new(RD_KAFKA_PRODUCER, conf, NULL, 0);
}

static rd_kafka_headers_t *read_headers(const cJSON *list)
{
    rd_kafka_headers_t *headers = rd_kafka_headers_new(8);

    for (const cJSON *name = list ? list->child : NULL; name && name->next;
         name = name->next->next) {
        const char *value = cJSON_GetStringValue(name->next);

        rd_kafka_header_add(headers, name->valuestring, -1, value, value ? -1 : 0);
    }
    return headers;
}

static rd_kafka_resp_err_t send_record(rd_kafka_t *rk, const char *topic, const cJSON *record)
{
    const char *key = cJSON_GetStringValue(cJSON_GetObjectItem(record, "key"));
    const char *value = cJSON_GetStringValue(cJSON_GetObjectItem(record, "payload"));
    const cJSON *partition = cJSON_GetObjectItem(record, "partition");
    const cJSON *time = cJSON_GetObjectItem(record, "ts");

    if (!cJSON_IsNumber(partition) || !cJSON_IsNumber(time))
        return RD_KAFKA_RESP_ERR__INVALID_ARG;
    return rd_kafka_producev(
        rk, RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_PARTITION(partition->valueint),
        RD_KAFKA_V_TIMESTAMP((int64_t)time->valuedouble),
        RD_KAFKA_V_KEY(key, key ? strlen(key) : 0),
        RD_KAFKA_V_VALUE((void *)value, value ? strlen(value) : 0),
        RD_KAFKA_V_HEADERS(read_headers(cJSON_GetObjectItem(record, "headers"))),
        RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY | RD_KAFKA_MSG_F_BLOCK), RD_KAFKA_V_END);
}

int main(int argc, char **argv)
{
    rd_kafka_resp_err_t failure = RD_KAFKA_RESP_ERR_NO_ERROR;
    bool aborts = argc == 3 && strcmp(argv[2], "--abort") == 0;
    rd_kafka_t *rk = argc == 2 + aborts ? open_producer(aborts ? argv[1] : NULL, &failure) : NULL;
    char *line = NULL;
    size_t cap = 0;

    if (!rk)
        return fail("usage: KAFKA_BROKER=HOST:PORT kafka-fill TOPIC [--abort] <records");
    if (aborts && (rd_kafka_init_transactions(rk, 60000) || rd_kafka_begin_transaction(rk)))
        return fail("the transaction cannot begin");
    while (!failure && getline(&line, &cap, stdin) > 0) {
        cJSON *record = cJSON_Parse(line);

        failure = send_record(rk, argv[1], record);
        cJSON_Delete(record);
    }
    if (rd_kafka_flush(rk, 60000) && !failure)
        failure = RD_KAFKA_RESP_ERR__TIMED_OUT;
    if (aborts && rd_kafka_abort_transaction(rk, 60000))
        failure = RD_KAFKA_RESP_ERR__STATE;
    free(line);
    rd_kafka_destroy(rk);
    return failure ? fail(rd_kafka_err2str(failure)) : 0;
}
