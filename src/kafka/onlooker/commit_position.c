#include "kafka/onlooker/commit_position.h"

#include "kafka/client/kafka_ask.h"
#include "kafka/client/offset_query.h"

bool commit_position_read(rd_kafka_t *rk, const rd_kafka_topic_partition_t *commit,
                          struct commit_text *text)
{
    struct commit_text here = {.offset = commit->offset};

    *text = (struct commit_text){0};
    if (commit->err || commit->offset < 0 || commit->metadata_size == 0)
        return false;
    kafka_cluster_id(rk, here.cluster_id, sizeof(here.cluster_id));
    offset_query_read(commit, &here, text);
    return text->deferred != NULL;
}
