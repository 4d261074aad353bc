#include "kafka/onlooker/earlier_redrives.h"

#include <poll.h>
#include <sys/param.h>

#include "kafka/client/kafka_ask.h"
#include "record/log/log_event.h"

#define ASK_MS   3000 /* for one request, which is repeated */
#define PAUSE_MS 100  /* after an error */

/* If this user may not look up the group's coordinator, a question about the group gets no answer,
 * and the error comes in the consumer's queue. */
static bool is_group_hidden(rd_kafka_t *rk)
{
    bool is_hidden = false;

    for (rd_kafka_message_t *m; (m = rd_kafka_consumer_poll(rk, 0)); rd_kafka_message_destroy(m))
        is_hidden |= m->err == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED;
    return is_hidden;
}

static void ask_group(struct earlier_group *g, int64_t deadline)
{
    do
        g->error = is_group_hidden(g->rk)
                       ? RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED
                       : kafka_read_commits(g->rk, g->found, MIN(kafka_left_ms(deadline), ASK_MS));
    while (g->error && g->error != RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED &&
           clock_now_ms() + PAUSE_MS < deadline && poll(NULL, 0, PAUSE_MS) == 0);
    kafka_close(g->rk);
}

/* All clients connect at the same time. */
void earlier_redrives_ask(void *self)
{
    struct earlier_redrives *r = self;
    int64_t deadline = clock_now_ms() + r->timeout_ms;

    for (int i = 0; i < RECORD_REASON_COUNT; i++) {
        struct earlier_group *g = &r->groups[i];
        LOCAL_STRBUF name = {0};

        strbuf_addf(&name, "%s-%s", r->group, record_reason_name((enum record_reason)i));
        g->rk = kafka_guest_new(r->client->cfg, name.data, NULL);
        g->found = rd_kafka_topic_partition_list_copy(r->partitions);
        g->error = g->rk ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__INVALID_ARG;
    }
    for (int i = 0; i < RECORD_REASON_COUNT; i++)
        if (r->groups[i].rk)
            ask_group(&r->groups[i], deadline);
}

int earlier_redrives_take(const struct earlier_redrives *r,
                          struct dead_letter_partition *partitions, struct err *e)
{
    LOCAL_STRBUF denied = {0};

    for (int i = 0; i < RECORD_REASON_COUNT; i++) {
        const struct earlier_group *g = &r->groups[i];
        const char *reason = record_reason_name((enum record_reason)i);

        if (g->error == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED)
            strbuf_addf(&denied, "%s%s-%s", denied.len > 0 ? ", " : "", r->group, reason);
        else if (g->error)
            return err_set(e, ERR_RUNTIME, "group %s-%s: %s", r->group, reason,
                           rd_kafka_err2str(g->error));
        for (int k = 0; k < g->found->cnt && !g->error; k++)
            partitions[k].by_reason[i] = g->found->elems[k].offset;
    }
    if (denied.len > 0)
        log_with(r->client->log, EVENT_REDRIVE_COMMITS_UNKNOWN,
                 rd_kafka_err2str(RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED),
                 LOG_TEXT("groups", denied.data));
    return 0;
}

void earlier_redrives_free(struct earlier_redrives *r)
{
    for (int i = 0; i < RECORD_REASON_COUNT; i++)
        kafka_drop_list(&r->groups[i].found);
}
