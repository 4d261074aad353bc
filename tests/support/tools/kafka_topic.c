/* Changes topics at $KAFKA_BROKER, for tests:
 *   kafka-topic delete TOPIC
 *   kafka-topic cut TOPIC PARTITION OFFSET   deletes all records before the offset, like retention
 *   kafka-topic grow TOPIC PARTITIONS        increases the number of partitions
 *   kafka-topic send TOPIC TIMESTAMP         writes each line of stdin to partition 0; all get this
 *                                            timestamp in milliseconds, or 0: the current time
 *   kafka-topic recreate TOPIC TIMESTAMP     the same, after deleting the topic and creating it
 *                                            again with one partition, within a moment
 *   kafka-topic commit TOPIC PARTITION       writes each line of stdin in a transaction of its own
 *   kafka-topic abort TOPIC PARTITION        the same, but aborts each transaction
 *   kafka-topic open TOPIC PARTITION         writes all lines of stdin in one transaction, prints a
 *                                            line and waits to be killed. The transaction stays
 *                                            open until the next call for TOPIC aborts it
 * Exits with 0 after the broker has done it. */

#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define ANSWER_MS  30000
#define MISSING_US 200000 /* a consumer's fetch fails, and is repeated when the topic is back */

static int fail(const char *what)
{
    fprintf(stderr, "kafka-topic: %s\n", what);
    return 1;
}

/* rd_kafka_flush also succeeds if the broker has refused a record. */
static void on_delivery(rd_kafka_t *, const rd_kafka_message_t *m, void *)
{
    if (m->err)
        _exit(fail(rd_kafka_err2str(m->err)));
}

/* Without transactions if `transactional_id` is NULL. */
static rd_kafka_t *open_client(const char *broker, const char *transactional_id, char *why,
                               size_t size)
{
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    rd_kafka_t *rk;

    rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
    if (rd_kafka_conf_set(conf, "bootstrap.servers", broker, why, size) != RD_KAFKA_CONF_OK ||
        (transactional_id && rd_kafka_conf_set(conf, "transactional.id", transactional_id, why,
                                               size) != RD_KAFKA_CONF_OK)) {
        rd_kafka_conf_destroy(conf);
        return NULL;
    }
    rk = rd_kafka_new(RD_KAFKA_PRODUCER, conf, why, size);
    if (!rk)
        rd_kafka_conf_destroy(conf);
    return rk;
}

static void delete_topic(rd_kafka_t *rk, const char *topic, rd_kafka_queue_t *answers)
{
    rd_kafka_DeleteTopic_t *what = rd_kafka_DeleteTopic_new(topic);

    rd_kafka_DeleteTopics(rk, &what, 1, NULL, answers);
    rd_kafka_DeleteTopic_destroy(what);
}

static void cut_topic(rd_kafka_t *rk, char **argv, rd_kafka_queue_t *answers)
{
    rd_kafka_topic_partition_list_t *before = rd_kafka_topic_partition_list_new(1);
    rd_kafka_DeleteRecords_t *what;

    rd_kafka_topic_partition_list_add(before, argv[2], (int32_t)strtol(argv[3], NULL, 10))->offset =
        strtoll(argv[4], NULL, 10);
    what = rd_kafka_DeleteRecords_new(before);
    rd_kafka_DeleteRecords(rk, &what, 1, NULL, answers);
    rd_kafka_DeleteRecords_destroy(what);
    rd_kafka_topic_partition_list_destroy(before);
}

static void grow_topic(rd_kafka_t *rk, char **argv, rd_kafka_queue_t *answers)
{
    char why[256];
    rd_kafka_NewPartitions_t *what =
        rd_kafka_NewPartitions_new(argv[2], strtoul(argv[3], NULL, 10), why, sizeof(why));

    rd_kafka_CreatePartitions(rk, &what, 1, NULL, answers);
    rd_kafka_NewPartitions_destroy(what);
}

/* Returns 0 for a missing topic, and -1 without an answer. The request is for all topics, since
 * Kafka may create a topic that is asked for by name. */
static int partitions_of(rd_kafka_t *rk, const char *topic)
{
    const struct rd_kafka_metadata *metadata;
    int partitions = 0;

    if (rd_kafka_metadata(rk, true, NULL, &metadata, ANSWER_MS))
        return -1;
    for (int i = 0; i < metadata->topic_cnt; i++)
        if (strcmp(metadata->topics[i].topic, topic) == 0)
            partitions = metadata->topics[i].partition_cnt;
    rd_kafka_metadata_destroy(metadata);
    return partitions;
}

/* The controller confirms a change before the broker has applied the change. So `producer --init`
 * could still find a deleted topic. Records that are sent to such a topic vanish. */
static rd_kafka_resp_err_t await_partitions(rd_kafka_t *rk, const char *topic, long partitions)
{
    constexpr int pause_ms = 20;

    for (int waited_ms = 0; waited_ms < ANSWER_MS; waited_ms += pause_ms) {
        if (partitions_of(rk, topic) == partitions)
            return RD_KAFKA_RESP_ERR_NO_ERROR;
        usleep(pause_ms * 1000);
    }
    return RD_KAFKA_RESP_ERR__TIMED_OUT;
}

/* ---- transactions ---- */

static int check(rd_kafka_error_t *error)
{
    int status = error ? fail(rd_kafka_error_string(error)) : 0;

    rd_kafka_error_destroy(error);
    return status;
}

static int send_line(rd_kafka_t *rk, char **argv, char *line, size_t len)
{
    int32_t partition = (int32_t)strtol(argv[3], NULL, 10);
    rd_kafka_resp_err_t err;

    err = rd_kafka_producev(rk, RD_KAFKA_V_TOPIC(argv[2]), RD_KAFKA_V_PARTITION(partition),
                            RD_KAFKA_V_VALUE(line, len), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                            RD_KAFKA_V_END);
    if (!err)
        err = rd_kafka_flush(rk, ANSWER_MS);
    return err ? fail(rd_kafka_err2str(err)) : 0;
}

static int send_in_transaction(rd_kafka_t *rk, char **argv, char *line, size_t len)
{
    bool commits = strcmp(argv[1], "commit") == 0;

    if (check(rd_kafka_begin_transaction(rk)) != 0 || send_line(rk, argv, line, len) != 0)
        return 1;
    return check(commits ? rd_kafka_commit_transaction(rk, ANSWER_MS)
                         : rd_kafka_abort_transaction(rk, ANSWER_MS));
}

static void stay_open(void)
{
    puts("open");
    fflush(stdout);
    for (;;)
        pause();
}

static int run_transactions(const char *broker, char **argv)
{
    char why[256];
    /* A client aborts the open transaction of its id, and the tests share a Kafka. So the topic is
     * the id. */
    rd_kafka_t *rk = open_client(broker, argv[2], why, sizeof(why));
    char *line = NULL;
    size_t cap = 0;
    ssize_t len;
    bool is_open = strcmp(argv[1], "open") == 0;
    int status;

    if (!rk)
        return fail(why);
    status = check(rd_kafka_init_transactions(rk, ANSWER_MS));
    if (is_open && status == 0)
        status = check(rd_kafka_begin_transaction(rk));
    while (status == 0 && (len = getline(&line, &cap, stdin)) > 0)
        status = is_open ? send_line(rk, argv, line, (size_t)len)
                         : send_in_transaction(rk, argv, line, (size_t)len);
    if (is_open && status == 0)
        stay_open();
    free(line);
    rd_kafka_destroy(rk);
    return status;
}

/* ---- many records at once ---- */

static int send_lines(rd_kafka_t *rk, char **argv)
{
    int64_t timestamp = strtoll(argv[3], NULL, 10);
    rd_kafka_resp_err_t err = RD_KAFKA_RESP_ERR_NO_ERROR;
    char *line = NULL;
    size_t cap = 0;
    ssize_t len;

    while (!err && (len = getline(&line, &cap, stdin)) > 0)
        err =
            rd_kafka_producev(rk, RD_KAFKA_V_TOPIC(argv[2]), RD_KAFKA_V_PARTITION(0),
                              RD_KAFKA_V_VALUE(line, (size_t)len), RD_KAFKA_V_TIMESTAMP(timestamp),
                              RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END);
    free(line);
    if (!err)
        err = rd_kafka_flush(rk, ANSWER_MS);
    return err ? fail(rd_kafka_err2str(err)) : 0;
}

static rd_kafka_resp_err_t create_topic(rd_kafka_t *rk, const char *topic,
                                        rd_kafka_queue_t *answers)
{
    rd_kafka_NewTopic_t *what = rd_kafka_NewTopic_new(topic, 1, 1, NULL, 0);
    const rd_kafka_topic_result_t **topics;
    rd_kafka_resp_err_t err = RD_KAFKA_RESP_ERR__TIMED_OUT;
    rd_kafka_event_t *event;
    size_t count;

    rd_kafka_CreateTopics(rk, &what, 1, NULL, answers);
    event = rd_kafka_queue_poll(answers, ANSWER_MS);
    if (event)
        err = rd_kafka_event_error(event);
    if (event && !err) {
        topics =
            rd_kafka_CreateTopics_result_topics(rd_kafka_event_CreateTopics_result(event), &count);
        err = rd_kafka_topic_result_error(topics[0]);
    }
    rd_kafka_event_destroy(event);
    rd_kafka_NewTopic_destroy(what);
    return err;
}

static rd_kafka_resp_err_t recreate_topic(rd_kafka_t *rk, const char *topic)
{
    rd_kafka_queue_t *answers = rd_kafka_queue_new(rk);
    rd_kafka_resp_err_t err;

    delete_topic(rk, topic, answers);
    rd_kafka_event_destroy(rd_kafka_queue_poll(answers, ANSWER_MS));
    err = await_partitions(rk, topic, 0);
    if (!err) {
        usleep(MISSING_US);
        err = create_topic(rk, topic, answers);
    }
    rd_kafka_queue_destroy(answers);
    return err ? err : await_partitions(rk, topic, 1);
}

static int run_send(const char *broker, char **argv)
{
    char why[256];
    rd_kafka_t *rk = open_client(broker, NULL, why, sizeof(why));
    rd_kafka_resp_err_t err = RD_KAFKA_RESP_ERR_NO_ERROR;
    int status;

    if (!rk)
        return fail(why);
    if (strcmp(argv[1], "recreate") == 0)
        err = recreate_topic(rk, argv[2]);
    status = err ? fail(rd_kafka_err2str(err)) : send_lines(rk, argv);
    rd_kafka_destroy(rk);
    return status;
}

/* Returns the error of the requested topic or partition, or of the request itself. */
static rd_kafka_resp_err_t answer_error(rd_kafka_event_t *event)
{
    const rd_kafka_DeleteTopics_result_t *topics = rd_kafka_event_DeleteTopics_result(event);
    const rd_kafka_CreatePartitions_result_t *grown = rd_kafka_event_CreatePartitions_result(event);
    const rd_kafka_DeleteRecords_result_t *records = rd_kafka_event_DeleteRecords_result(event);
    size_t count;

    if (rd_kafka_event_error(event))
        return rd_kafka_event_error(event);
    if (topics)
        return rd_kafka_topic_result_error(rd_kafka_DeleteTopics_result_topics(topics, &count)[0]);
    if (grown)
        return rd_kafka_topic_result_error(
            rd_kafka_CreatePartitions_result_topics(grown, &count)[0]);
    return rd_kafka_DeleteRecords_result_offsets(records)->elems[0].err;
}

int main(int argc, char **argv)
{
    const char *broker = getenv("KAFKA_BROKER");
    bool is_delete = argc == 3 && strcmp(argv[1], "delete") == 0;
    bool is_cut = argc == 5 && strcmp(argv[1], "cut") == 0;
    bool is_grow = argc == 4 && strcmp(argv[1], "grow") == 0;
    bool is_transactions =
        argc == 4 && (strcmp(argv[1], "commit") == 0 || strcmp(argv[1], "abort") == 0 ||
                      strcmp(argv[1], "open") == 0);
    bool is_send = argc == 4 && (strcmp(argv[1], "send") == 0 || strcmp(argv[1], "recreate") == 0);
    rd_kafka_resp_err_t err = RD_KAFKA_RESP_ERR__TIMED_OUT;
    rd_kafka_queue_t *answers;
    rd_kafka_event_t *event;
    rd_kafka_t *rk;
    char why[256];

    if (!broker || !(is_delete || is_cut || is_grow || is_transactions || is_send))
        return fail(
            "usage: KAFKA_BROKER=... kafka-topic delete TOPIC | cut TOPIC PARTITION OFFSET | "
            "grow TOPIC PARTITIONS | send|recreate TOPIC TIMESTAMP | commit|abort|open TOPIC "
            "PARTITION");
    if (is_transactions)
        return run_transactions(broker, argv);
    if (is_send)
        return run_send(broker, argv);
    rk = open_client(broker, NULL, why, sizeof(why));
    if (!rk)
        return fail(why);
    answers = rd_kafka_queue_new(rk);
    if (is_delete)
        delete_topic(rk, argv[2], answers);
    else if (is_cut)
        cut_topic(rk, argv, answers);
    else
        grow_topic(rk, argv, answers);
    event = rd_kafka_queue_poll(answers, ANSWER_MS);
    if (event) {
        err = answer_error(event);
        rd_kafka_event_destroy(event);
    }
    if (!err && !is_cut)
        err = await_partitions(rk, argv[2], is_grow ? strtol(argv[3], NULL, 10) : 0);
    rd_kafka_queue_destroy(answers);
    rd_kafka_destroy(rk);
    return err ? fail(rd_kafka_err2str(err)) : 0;
}
