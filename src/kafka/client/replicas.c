#include "kafka/client/replicas.h"

#include <sys/param.h>

int replicas_count(const struct rd_kafka_metadata_topic *topic)
{
    int fewest = topic->partition_cnt > 0 ? topic->partitions[0].replica_cnt : 0;

    for (int i = 1; i < topic->partition_cnt; i++)
        fewest = MIN(fewest, topic->partitions[i].replica_cnt);
    return fewest;
}

rd_kafka_resp_err_t replicas_ask(rd_kafka_t *rk, const char *name, int timeout_ms, int *count)
{
    rd_kafka_topic_t *topic = rd_kafka_topic_new(rk, name, NULL);
    const struct rd_kafka_metadata *md;
    rd_kafka_resp_err_t err;

    if (!topic)
        return RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION;
    err = rd_kafka_metadata(rk, 0, topic, &md, timeout_ms);
    if (!err) {
        *count = md->topic_cnt == 1 ? replicas_count(md->topics) : 0;
        rd_kafka_metadata_destroy(md);
    }
    rd_kafka_topic_destroy(topic);
    return err;
}

int replicas_needed(const struct config *cfg, int of_orders)
{
    return MAX(of_orders, (int)cfg->kafka.replication_factor);
}
