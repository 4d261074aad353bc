#include "kafka/onlooker/action_topic_setup.h"

#include <sys/param.h>

#include "record/actions/action.h"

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

struct new_topic action_topic_describe(rd_kafka_t *rk, const struct config *cfg)
{
    const struct kafka_cleanup needed = action_topic_needed_cleanup(rk, cfg);

    return (struct new_topic){.name = cfg->tracker.actions_topic,
                              .partitions = 1,
                              .replicas = (int)cfg->kafka.replication_factor,
                              .retention_ms =
                                  needed.is_known ? needed.retention_ms : TOPIC_RETENTION_MS};
}
