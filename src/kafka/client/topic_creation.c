#include "kafka/client/topic_creation.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/stop.h"
#include "kafka/client/kafka_ask.h"

#define ANSWER_MS      10000
#define USUAL_REPLICAS 3

/* What a request sets. A hosted Kafka may limit the retention, or allow no setting at all. */
enum demand { DEMAND_NOTHING, DEMAND_DELETION, DEMAND_RETENTION };

/* Many users may not read the settings of a broker. The topic of the orders then shows best what a
 * new topic would get. */
static int64_t retention_of_letters(rd_kafka_t *rk, const struct config *cfg)
{
    struct kafka_cleanup usual = kafka_read_default_cleanup(rk);

    if (!usual.is_known)
        usual = kafka_read_cleanup(rk, cfg->kafka.topic);
    return MAX(usual.is_known && !usual.compacts ? usual.retention_ms : 0, TOPIC_RETENTION_MS);
}

struct new_topic topic_describe(rd_kafka_t *rk, const struct config *cfg, const char *name)
{
    bool is_for_letters = strcmp(name, cfg->dlq.topic) == 0;

    return (struct new_topic){.name = name,
                              .partitions = (int)cfg->kafka.partitions,
                              .replicas = (int)cfg->kafka.replication_factor,
                              .retention_ms = is_for_letters ? retention_of_letters(rk, cfg) : 0};
}

static rd_kafka_resp_err_t read_answer(rd_kafka_event_t *answer, char *why, size_t size)
{
    rd_kafka_resp_err_t err = rd_kafka_event_error(answer);
    const char *text = rd_kafka_event_error_string(answer);
    const rd_kafka_topic_result_t **topics;
    size_t count;

    if (!err) {
        topics =
            rd_kafka_CreateTopics_result_topics(rd_kafka_event_CreateTopics_result(answer), &count);
        err = rd_kafka_topic_result_error(topics[0]);
        text = rd_kafka_topic_result_error_string(topics[0]);
    }
    snprintf(why, size, "%s", text ? text : rd_kafka_err2str(err));
    return err;
}

static rd_kafka_NewTopic_t *make_request(struct new_topic *t, enum demand demand)
{
    rd_kafka_NewTopic_t *topic =
        rd_kafka_NewTopic_new(t->name, t->partitions, t->replicas, t->why, sizeof(t->why));
    char retention[24];

    snprintf(retention, sizeof(retention), "%" PRId64,
             t->retention_ms == INT64_MAX ? -1 : t->retention_ms);
    if (demand >= DEMAND_DELETION)
        rd_kafka_NewTopic_set_config(topic, "cleanup.policy", "delete");
    if (demand == DEMAND_RETENTION)
        rd_kafka_NewTopic_set_config(topic, "retention.ms", retention);
    return topic;
}

static rd_kafka_resp_err_t ask(rd_kafka_t *rk, struct kafka_client *client, struct new_topic *t,
                               enum demand demand)
{
    rd_kafka_NewTopic_t *topic = make_request(t, demand);
    rd_kafka_AdminOptions_t *options =
        rd_kafka_AdminOptions_new(rk, RD_KAFKA_ADMIN_OP_CREATETOPICS);
    rd_kafka_queue_t *answers = rd_kafka_queue_new(rk);
    rd_kafka_resp_err_t err = RD_KAFKA_RESP_ERR__TIMED_OUT;
    rd_kafka_event_t *answer;

    rd_kafka_AdminOptions_set_validate_only(options, t->is_dry, t->why, sizeof(t->why));
    rd_kafka_AdminOptions_set_request_timeout(options, ANSWER_MS, t->why, sizeof(t->why));
    rd_kafka_CreateTopics(rk, &topic, 1, options, answers);
    *t->why = '\0';
    answer = client ? kafka_client_await(client, answers, clock_now_ms() + ANSWER_MS)
                    : rd_kafka_queue_poll(answers, -1); /* the request times out by itself */
    if (answer)
        err = read_answer(answer, t->why, sizeof(t->why));
    rd_kafka_event_destroy(answer);
    rd_kafka_queue_destroy(answers);
    rd_kafka_AdminOptions_destroy(options);
    rd_kafka_NewTopic_destroy(topic);
    return err;
}

/* No error code is reserved for a limit on settings. */
static bool may_refuse_settings(rd_kafka_resp_err_t err)
{
    return err == RD_KAFKA_RESP_ERR_POLICY_VIOLATION || err == RD_KAFKA_RESP_ERR_INVALID_CONFIG ||
           err == RD_KAFKA_RESP_ERR_INVALID_REQUEST;
}

/* The controller confirms a new topic before the brokers know the topic. Without this wait, the
 * program after `producer --init` could report a missing topic. The wait lasts only while the topic
 * is unknown or has no leader. A denial, for example, ends the wait but undoes no creation. */
static void wait_until_listed(rd_kafka_t *rk, const char *name)
{
    constexpr int ask_ms = 3000;
    constexpr int pause_ms = 50;
    int64_t deadline = clock_now_ms() + ANSWER_MS;
    int partitions;

    while (clock_now_ms() < deadline && stop_count() == 0) {
        rd_kafka_resp_err_t err = kafka_ask_topic(rk, name, ask_ms, &partitions, NULL);

        if (err != RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART &&
            err != RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE)
            return;
        usleep(pause_ms * 1000);
    }
}

/* The controller decides how many replicas are possible. The list of brokers would lack one that is
 * being restarted, and Kafka's own default is a single replica. */
rd_kafka_resp_err_t topic_create(rd_kafka_t *rk, struct kafka_client *client, struct new_topic *t)
{
    int fewest = MAX(t->replicas, 1);
    enum demand demand = t->retention_ms > 0 ? DEMAND_RETENTION : DEMAND_NOTHING;

    if (t->replicas == 0)
        t->replicas = USUAL_REPLICAS;
    for (;;) {
        rd_kafka_resp_err_t err = ask(rk, client, t, demand);

        if (err == RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR && t->replicas > fewest) {
            t->replicas--;
        } else if (may_refuse_settings(err) && demand > DEMAND_NOTHING) {
            demand--;
            t->lacks_retention = true;
        } else {
            if (!err && !t->is_dry)
                wait_until_listed(rk, t->name);
            return err;
        }
    }
}
