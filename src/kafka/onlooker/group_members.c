#include "kafka/onlooker/group_members.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "kafka/client/kafka_ask.h"

/* The time doubles after each unanswered question, since a far coordinator may need more for the
 * login of the new client. */
#define ASK_MS        1500
#define DOUBLINGS_MAX 2

#define DESCRIBES_NEW_GROUPS 0x020a00ff /* librdkafka 2.10 */

struct listing {
    struct group_members *members;
    bool exists;
};

static void add_member(struct group_members *out, const char *id, const char *client,
                       const char *host)
{
    struct group_member *m = array_add(out);

    utf8_copy(m->id, sizeof(m->id), id);
    snprintf(m->name, sizeof(m->name), "%.40s on %.45s", client, host + (*host == '/'));
}

static void take_description(void *ctx, const rd_kafka_ConsumerGroupDescription_t *d)
{
    struct listing *l = ctx;
    rd_kafka_consumer_group_state_t state = rd_kafka_ConsumerGroupDescription_state(d);

    l->exists = state != RD_KAFKA_CONSUMER_GROUP_STATE_DEAD;
    l->members->is_rebalancing = state == RD_KAFKA_CONSUMER_GROUP_STATE_PREPARING_REBALANCE;
    for (size_t i = 0; i < rd_kafka_ConsumerGroupDescription_member_count(d); i++) {
        const rd_kafka_MemberDescription_t *m = rd_kafka_ConsumerGroupDescription_member(d, i);

        add_member(l->members, rd_kafka_MemberDescription_consumer_id(m),
                   rd_kafka_MemberDescription_client_id(m), rd_kafka_MemberDescription_host(m));
    }
}

/* The embedded broker lacks the request, and librdkafka 2.0.2 then uses freed memory. */
static bool is_embedded(rd_kafka_t *rk)
{
    char id[sizeof("mockCluster")];

    kafka_cluster_id(rk, id, sizeof(id));
    return strcmp(id, "mockCluster") == 0;
}

static int fail_as_unknown(const char *group, struct err *e)
{
    if (rd_kafka_version() >= DESCRIBES_NEW_GROUPS)
        return err_set(e, ERR_RUNTIME, "Kafka does not know the group %s", group);
    return err_set(e, ERR_RUNTIME,
                   "Kafka does not know the group %s, or it has group.protocol=consumer, which "
                   "needs librdkafka 2.10",
                   group);
}

int group_members_list(struct group_members_asker *a, const struct config *cfg, const char *group,
                       struct group_members *out, struct err *e)
{
    int timeout_ms = ASK_MS << a->unanswered;
    struct listing listing = {.members = out};
    enum cluster_answer answer;

    if (!a->questions.client.rk && cluster_questions_open(&a->questions, cfg, e) < 0)
        return -1;
    if (!cluster_questions_reach(&a->questions, ASK_MS))
        return err_set(e, ERR_RUNTIME, "Kafka has not answered");
    if (is_embedded(a->questions.client.rk))
        return err_set(e, ERR_RUNTIME, "the embedded broker does not describe groups");
    answer = cluster_describe_group(&a->questions, group, timeout_ms, take_description, &listing);
    if (answer == CLUSTER_NO_ANSWER) {
        a->unanswered = MIN(a->unanswered + 1, DOUBLINGS_MAX);
        return err_set(e, ERR_RUNTIME, "Kafka has not described the group %s", group);
    }
    a->unanswered = 0;
    if (answer == CLUSTER_DENIED)
        return err_set(e, ERR_RUNTIME, "this user lacks DESCRIBE on the group %s", group);
    return listing.exists ? 0 : fail_as_unknown(group, e);
}

void group_members_release(struct group_members_asker *a)
{
    cluster_questions_close(&a->questions);
}
