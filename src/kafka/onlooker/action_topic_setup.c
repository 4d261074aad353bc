#include "kafka/onlooker/action_topic_setup.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "base/time_units.h"
#include "kafka/client/kafka_client.h"
#include "kafka/client/replicas.h"
#include "record/actions/action.h"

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

/* What the brokers are asked to create. */
struct wish {
    const char *name;
    int replicas;
    int64_t retention_ms; /* 0: the brokers' default */
};

static rd_kafka_NewTopic_t *describe(const struct wish *wish, char *why, size_t size)
{
    rd_kafka_NewTopic_t *topic = rd_kafka_NewTopic_new(wish->name, 1, wish->replicas, why, size);
    char retention[24];

    snprintf(retention, sizeof(retention), "%" PRId64, wish->retention_ms);
    if (wish->retention_ms > 0)
        rd_kafka_NewTopic_set_config(topic, "retention.ms", retention);
    rd_kafka_NewTopic_set_config(topic, "cleanup.policy", "delete");
    return topic;
}

static rd_kafka_resp_err_t create(rd_kafka_t *rk, const struct wish *wish, bool is_dry, char *why,
                                  size_t size)
{
    rd_kafka_NewTopic_t *topic = describe(wish, why, size);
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

/* A hosted Kafka may limit the retention, and no error code is reserved for that. */
static bool may_refuse_retention(rd_kafka_resp_err_t err)
{
    return err == RD_KAFKA_RESP_ERR_POLICY_VIOLATION || err == RD_KAFKA_RESP_ERR_INVALID_CONFIG ||
           err == RD_KAFKA_RESP_ERR_INVALID_REQUEST;
}

rd_kafka_resp_err_t action_topic_create(rd_kafka_t *rk, const struct config *cfg, bool is_dry,
                                        char *why, size_t size)
{
    struct wish wish = {.name = cfg->tracker.actions_topic};
    struct kafka_cleanup needed;
    int of_orders;
    rd_kafka_resp_err_t err = replicas_ask(rk, cfg->kafka.topic, ASK_MS, &of_orders);

    if (err) {
        snprintf(why, size, "%s (topic %s)", rd_kafka_err2str(err), cfg->kafka.topic);
        return err;
    }
    needed = action_topic_needed_cleanup(rk, cfg);
    wish.replicas = replicas_needed(cfg, of_orders);
    wish.retention_ms = needed.is_known ? needed.retention_ms : USUAL_RETENTION_MS;
    err = create(rk, &wish, is_dry, why, size);
    if (!may_refuse_retention(err))
        return err;
    wish.retention_ms = 0;
    return create(rk, &wish, is_dry, why, size);
}
