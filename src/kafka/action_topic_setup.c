#include "kafka/action_topic_setup.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "base/time_units.h"
#include "kafka/kafka_client.h"
#include "record/action.h"

#define ASK_MS             10000
#define USUAL_RETENTION_MS (30 * DAY_MS)

struct kafka_cleanup action_topic_needed_cleanup(rd_kafka_t *rk, const struct config *cfg)
{
    struct kafka_cleanup letters = {0};

    if (cfg->dlq.enabled)
        letters = kafka_read_cleanup(rk, cfg->dlq.topic);
    if (!letters.is_known || letters.retention_ms == INT64_MAX) /* notes have to expire */
        return (struct kafka_cleanup){.retention_ms = ACTION_PAUSE_MAX_MS};
    return (struct kafka_cleanup){.retention_ms = MAX(letters.retention_ms, ACTION_PAUSE_MAX_MS),
                                  .is_known = true};
}

/* A topic of orders that the brokers do not know yet has just been created by the settings. */
static int count_replicas(rd_kafka_t *rk, const struct config *cfg)
{
    rd_kafka_topic_t *orders = rd_kafka_topic_new(rk, cfg->kafka.topic, NULL);
    int replicas = (int)cfg->kafka.replication_factor;
    const struct rd_kafka_metadata *md;

    if (!orders)
        return replicas;
    if (!rd_kafka_metadata(rk, 0, orders, &md, ASK_MS)) {
        if (md->topic_cnt == 1 && md->topics[0].partition_cnt > 0)
            replicas = MAX(md->topics[0].partitions[0].replica_cnt, 1);
        rd_kafka_metadata_destroy(md);
    }
    rd_kafka_topic_destroy(orders);
    return replicas;
}

static rd_kafka_NewTopic_t *describe(rd_kafka_t *rk, const struct config *cfg, char *why,
                                     size_t size)
{
    rd_kafka_NewTopic_t *topic =
        rd_kafka_NewTopic_new(cfg->tracker.actions_topic, 1, count_replicas(rk, cfg), why, size);
    const struct kafka_cleanup needed = action_topic_needed_cleanup(rk, cfg);
    int64_t retention_ms = needed.is_known ? needed.retention_ms : USUAL_RETENTION_MS;
    char retention[24];

    snprintf(retention, sizeof(retention), "%" PRId64, retention_ms);
    rd_kafka_NewTopic_set_config(topic, "retention.ms", retention);
    rd_kafka_NewTopic_set_config(topic, "cleanup.policy", "delete");
    return topic;
}

rd_kafka_resp_err_t action_topic_create(rd_kafka_t *rk, const struct config *cfg, bool is_dry,
                                        char *why, size_t size)
{
    rd_kafka_NewTopic_t *topic = describe(rk, cfg, why, size);
    rd_kafka_AdminOptions_t *options =
        rd_kafka_AdminOptions_new(rk, RD_KAFKA_ADMIN_OP_CREATETOPICS);
    rd_kafka_queue_t *answers = rd_kafka_queue_new(rk);
    rd_kafka_resp_err_t err = RD_KAFKA_RESP_ERR__TIMED_OUT;
    rd_kafka_event_t *answer;

    rd_kafka_AdminOptions_set_validate_only(options, is_dry, why, size);
    rd_kafka_CreateTopics(rk, &topic, 1, options, answers);
    answer = rd_kafka_queue_poll(answers, ASK_MS);
    if (answer)
        err = kafka_client_read_creation(answer, why, size);
    else
        snprintf(why, size, "no answer");
    rd_kafka_event_destroy(answer);
    rd_kafka_queue_destroy(answers);
    rd_kafka_AdminOptions_destroy(options);
    rd_kafka_NewTopic_destroy(topic);
    return err;
}
