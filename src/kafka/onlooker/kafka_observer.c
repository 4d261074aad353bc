#include "kafka/onlooker/kafka_observer.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/stop.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/client/kafka_login.h"
#include "kafka/onlooker/cluster_questions.h"
#include "kafka/onlooker/cluster_reader.h"

#define TRY_MS   1000
#define PAUSE_MS 100

struct kafka_observer {
    struct cluster_questions questions; /* first, so that it is the port's `self` too */
    struct cluster_reader reader;
    char cluster_id[64];
};

static void start(void *self, const char *topic, int32_t partition, int64_t offset)
{
    cluster_reader_start(&((struct kafka_observer *)self)->reader, topic, partition, offset);
}

static void stop(void *self, const char *topic, int32_t partition)
{
    cluster_reader_stop(&((struct kafka_observer *)self)->reader, topic, partition);
}

static enum cluster_read read_next(void *self, struct message *m, int timeout_ms, struct err *e)
{
    return cluster_reader_read(&((struct kafka_observer *)self)->reader, m, timeout_ms, e);
}

struct cluster kafka_observer_port(struct kafka_observer *o)
{
    return (struct cluster){
        .self = o,
        .list_topics = cluster_list_topics,
        .find_topic = cluster_find_topic,
        .read_ranges = cluster_read_ranges,
        .list_groups = cluster_list_groups,
        .read_commits = cluster_read_commits,
        .read_members = cluster_read_members,
        .start = start,
        .stop = stop,
        .read = read_next,
    };
}

static struct kafka_observer *open_observer(const struct config *cfg, bool is_tuned,
                                            const struct log *log, struct err *e)
{
    struct kafka_observer *o = mem_alloc(sizeof(*o));

    if (cluster_reader_open(&o->reader, cfg, is_tuned, log, e) == 0 &&
        cluster_questions_open(&o->questions, cfg, e) == 0)
        return o;
    kafka_observer_close(o);
    return NULL;
}

struct kafka_observer *kafka_observer_open(const struct config *cfg, const struct log *log,
                                           struct err *e)
{
    return open_observer(cfg, false, log, e);
}

struct kafka_observer *kafka_observer_open_tuned(const struct config *cfg, const struct log *log,
                                                 struct err *e)
{
    return open_observer(cfg, true, log, e);
}

/* Listing the groups often takes a whole second if the client has no connection yet. A failure to
 * connect is reported later, when the groups are listed. */
static void connect_early(struct cluster_questions *q)
{
    const struct rd_kafka_metadata *brokers;

    if (!rd_kafka_metadata(q->client.rk, 0, NULL, &brokers, TRY_MS))
        rd_kafka_metadata_destroy(brokers);
}

/* A broker that has been frozen for some seconds answers again before its controller lets it back
 * into the cluster. Until then it knows no broker, no leader and no group. */
static bool has_brokers(rd_kafka_t *rk)
{
    const struct rd_kafka_metadata *brokers;
    int count;

    if (rd_kafka_metadata(rk, 0, NULL, &brokers, TRY_MS))
        return false;
    count = brokers->broker_cnt;
    rd_kafka_metadata_destroy(brokers);
    return count > 0;
}

/* The reader asks, since its callbacks learn why a connection fails. */
int kafka_observer_reach(struct kafka_observer *o, int64_t timeout_ms, struct err *e)
{
    struct kafka_client *client = &o->reader.client;
    int64_t deadline = clock_now_ms() + timeout_ms;

    while (!has_brokers(client->rk)) {
        rd_kafka_poll(client->rk, PAUSE_MS);
        kafka_client_delayed(client);
        if (clock_now_ms() >= deadline || stop_count() > 0)
            return kafka_client_explain(client, "no answer from Kafka", e);
    }
    rd_kafka_poll(client->rk, 0); /* errors from before the answer are out of date */
    kafka_client_good(client);
    connect_early(&o->questions);
    return 0;
}

bool kafka_observer_is_down(const struct kafka_observer *o)
{
    return kafka_client_is_unavailable(&o->reader.client);
}

bool kafka_observer_has_failed(const struct kafka_observer *o)
{
    return kafka_client_has_failed(&o->reader.client);
}

const char *kafka_observer_cluster_id(struct kafka_observer *o)
{
    kafka_cluster_id(o->reader.client.rk, o->cluster_id, sizeof(o->cluster_id));
    return o->cluster_id;
}

bool kafka_observer_close(struct kafka_observer *o)
{
    struct async_call *asking = NULL;
    bool has_ended;

    if (!o)
        return true;
    cluster_questions_release(&o->questions);
    cluster_reader_release(&o->reader);
    if (o->questions.client.rk)
        asking = kafka_destroy(o->questions.client.rk, -1);
    has_ended = kafka_client_close(&o->reader.client);
    if (o->questions.client.rk)
        has_ended &= async_call_end(asking, KAFKA_CLOSE_MS);
    if (has_ended)
        free(o);
    return has_ended;
}
