#include "kafka/group_members.h"

#include <stdio.h>
#include <string.h>

#include "base/utf8.h"
#include "kafka/kafka_ask.h"

#define ASK_MS 1500 /* it takes so long while a broker is down */

#define DESCRIBES_NEW_GROUPS 0x020a00ff /* librdkafka 2.10 */

static void add_member(struct group_members *out, const char *id, const char *client,
                       const char *host)
{
    struct group_member *m = array_add(out);

    utf8_copy(m->id, sizeof(m->id), id);
    snprintf(m->name, sizeof(m->name), "%.40s on %.45s", client, host + (*host == '/'));
}

static int take_description(rd_kafka_event_t *answer, struct group_members *out)
{
    const rd_kafka_ConsumerGroupDescription_t **groups;
    size_t count;

    if (!answer || rd_kafka_event_error(answer))
        return -1;
    groups = rd_kafka_DescribeConsumerGroups_result_groups(
        rd_kafka_event_DescribeConsumerGroups_result(answer), &count);
    if (count != 1 || rd_kafka_ConsumerGroupDescription_error(groups[0]))
        return -1;
    for (size_t i = 0; i < rd_kafka_ConsumerGroupDescription_member_count(groups[0]); i++) {
        const rd_kafka_MemberDescription_t *m =
            rd_kafka_ConsumerGroupDescription_member(groups[0], i);

        add_member(out, rd_kafka_MemberDescription_consumer_id(m),
                   rd_kafka_MemberDescription_client_id(m), rd_kafka_MemberDescription_host(m));
    }
    return 0;
}

static int list_new_group(rd_kafka_t *rk, const char *group, struct group_members *out,
                          struct err *e)
{
    rd_kafka_queue_t *answers;
    rd_kafka_event_t *answer;
    int rc;

    if (rd_kafka_version() < DESCRIBES_NEW_GROUPS)
        return err_set(e, ERR_USAGE, "with group.protocol=consumer, that needs librdkafka 2.10");
    answers = rd_kafka_queue_new(rk);
    rd_kafka_DescribeConsumerGroups(rk, &group, 1, NULL, answers);
    answer = rd_kafka_queue_poll(answers, ASK_MS);
    rc = take_description(answer, out);
    rd_kafka_event_destroy(answer);
    rd_kafka_queue_destroy(answers);
    return rc < 0 ? err_set(e, ERR_RUNTIME, "Kafka has not described the group %s", group) : 0;
}

static int take_group(rd_kafka_t *rk, const struct rd_kafka_group_info *info,
                      struct group_members *out, struct err *e)
{
    if (info->err)
        return err_set(e, ERR_RUNTIME, "%s", rd_kafka_err2str(info->err));
    if (strcmp(info->state, "Dead") == 0) /* see kafka_ask.h */
        return list_new_group(rk, info->group, out, e);
    for (int i = 0; i < info->member_cnt; i++) {
        const struct rd_kafka_group_member_info *m = &info->members[i];

        add_member(out, m->member_id, m->client_id, m->client_host);
    }
    return 0;
}

int group_members_list(rd_kafka_t *rk, const char *group, struct group_members *out, struct err *e)
{
    const struct rd_kafka_group_list *list = kafka_ask_group(rk, group, ASK_MS);
    int rc;

    if (!list)
        return err_set(e, ERR_RUNTIME, "Kafka has not answered");
    if (list->group_cnt > 0)
        rc = take_group(rk, list->groups, out, e);
    else
        rc = err_set(e, ERR_RUNTIME,
                     "Kafka does not list the group %s, or this user lacks DESCRIBE on it", group);
    rd_kafka_group_list_destroy(list);
    return rc;
}
