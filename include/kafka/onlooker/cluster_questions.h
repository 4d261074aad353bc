#pragma once

#include "kafka/client/kafka_internal.h"
#include "kafka/client/side_client.h"
#include "port/cluster.h"
#include "settings/trace_settings.h"

/* The asking half of the port `cluster`, which describes these functions. Their `self` is a struct
 * cluster_questions. Its client logs nothing, so any thread may ask. */
struct cluster_questions {
    const struct config *cfg;
    struct side_client client;
    const struct rd_kafka_metadata *metadata; /* the last list of topics, for their leaders */
    bool lists_commits; /* Kafka has answered a question for all commits of a group with one */
    struct trace_names hidden_groups; /* those that librdkafka's list leaves out */
    int64_t hidden_due_ms;            /* when they are asked for again */
};

/* `q` must not move. Returns 0, or -1 with ERR_USAGE. */
int cluster_questions_open(struct cluster_questions *q, const struct config *cfg, struct err *e);

/* Replaces client.rk by a new client, which drops all that the old one waits for or remembers. */
void cluster_questions_renew(struct cluster_questions *q);

/* Frees everything but client.rk, which the caller destroys. */
void cluster_questions_release(struct cluster_questions *q);

/* Frees client.rk, too. Accepts a zeroed struct. */
void cluster_questions_close(struct cluster_questions *q);

/* For an owner that asks only about groups, before each question. Returns false if a new client
 * has not reached Kafka in `timeout_ms`. That client keeps trying. */
bool cluster_questions_reach(struct cluster_questions *q, int timeout_ms);

/* The next call of that function then asks for the brokers again. */
void cluster_questions_forget_metadata(struct cluster_questions *q);

/* Asks only the coordinator of the group. With CLUSTER_OK, `take` has got the description. */
enum cluster_answer cluster_describe_group(
    struct cluster_questions *q, const char *name, int timeout_ms,
    void (*take)(void *ctx, const rd_kafka_ConsumerGroupDescription_t *description), void *ctx);

/* In cluster_topics.c. */
int cluster_list_topics(void *self, struct arena *arena, struct cluster_topic **topics,
                        size_t *count, int timeout_ms, struct err *e);
void cluster_find_topic(void *self, struct cluster_topic *topic, int timeout_ms);
void cluster_read_ranges(void *self, struct cluster_range *ranges, size_t count, int timeout_ms);

/* In cluster_groups.c. */
int cluster_list_groups(void *self, struct arena *arena, struct cluster_group **groups,
                        size_t *count, int timeout_ms, struct err *e);
void cluster_read_commits(void *self, struct arena *arena, struct cluster_group *groups,
                          size_t count, int timeout_ms);
void cluster_read_members(void *self, struct arena *arena, struct cluster_group *groups,
                          size_t count, int timeout_ms);
