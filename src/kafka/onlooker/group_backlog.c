#include "kafka/onlooker/group_backlog.h"

#include <sys/param.h>

#include "kafka/client/kafka_ask.h"
#include "kafka/onlooker/commit_position.h"

#define ASK_MS 5000

/* The ends come first, since each moment may bring a later record. */
static rd_kafka_resp_err_t read_partitions(rd_kafka_t *rk, const char *topic, int count,
                                           struct topic_bounds *out)
{
    LOCAL_LIST *ends = kafka_all_partitions(topic, count);
    LOCAL_LIST *commits = kafka_all_partitions(topic, count);
    rd_kafka_resp_err_t err = kafka_find_offsets(rk, ends, RD_KAFKA_OFFSET_END, ASK_MS);

    if (!err)
        err = kafka_read_commits(rk, commits, ASK_MS);
    for (int i = 0; i < count && !err; i++) {
        const rd_kafka_topic_partition_t *commit =
            rd_kafka_topic_partition_list_find(commits, topic, i);
        struct rule_bounds b = {.partition = i,
                                .commit = MAX(commit->offset, 0),
                                .end = rd_kafka_topic_partition_list_find(ends, topic, i)->offset};
        struct commit_text text;

        if (b.end < 0) /* librdkafka leaves out a partition without a leader */
            return RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE;
        b.position = commit_position_read(rk, commit, &text) ? text.next : b.commit;
        *array_add(out) = b;
    }
    return err;
}

int group_backlog_read(const struct config *cfg, const char *group, struct topic_bounds *out,
                       struct err *e)
{
    /* The records behind an open transaction wait, too. */
    rd_kafka_t *rk = kafka_guest_new_isolated(cfg, group, "read_uncommitted", e);
    rd_kafka_resp_err_t err;
    int count = 0;

    if (!rk)
        return -1;
    err = kafka_ask_topic(rk, cfg->kafka.topic, ASK_MS, &count, NULL);
    if (!err)
        err = read_partitions(rk, cfg->kafka.topic, count, out);
    kafka_close(rk);
    if (err)
        return err_set(e, ERR_RUNTIME, "Kafka has not reported the offsets of %s: %s",
                       cfg->kafka.topic, rd_kafka_err2str(err));
    return 0;
}
