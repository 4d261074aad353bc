#include "kafka/onlooker/kafka_cluster_facts.h"

#include <poll.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/stop.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/client/kafka_login.h"

#define TRY_MS   1000 /* for one request, which a stop cannot interrupt */
#define PAUSE_MS 50

struct kafka_cluster_facts {
    rd_kafka_t *rk; /* NULL: see `error` */
    struct err error;
    int timeout_ms;
};

static int read_id(void *self, char *id, size_t size, struct err *e)
{
    const struct kafka_cluster_facts *k = self;
    int64_t deadline = clock_now_ms() + k->timeout_ms;
    const struct rd_kafka_metadata *brokers;
    rd_kafka_resp_err_t err;

    if (!k->rk) {
        *e = k->error;
        return -1;
    }
    while ((err = rd_kafka_metadata(k->rk, 0, NULL, &brokers, TRY_MS))) {
        if (stop_count() > 0)
            return err_set(e, ERR_RUNTIME, "stopped");
        if (clock_now_ms() >= deadline)
            return err_set(e, ERR_RUNTIME, "no answer from Kafka within %d ms: %s", k->timeout_ms,
                           rd_kafka_err2str(err));
        poll(NULL, 0, PAUSE_MS);
    }
    rd_kafka_metadata_destroy(brokers);
    kafka_cluster_id(k->rk, id, size);
    return 0;
}

static bool is_compacted(void *self, const char *topic)
{
    const struct kafka_cluster_facts *k = self;

    return k->rk && kafka_read_cleanup(k->rk, topic).compacts;
}

struct kafka_cluster_facts *kafka_cluster_facts_open(const struct config *cfg, const char *group,
                                                     int timeout_ms)
{
    struct kafka_cluster_facts *k = mem_alloc(sizeof(*k));

    k->rk = kafka_guest_new(cfg, group, &k->error);
    k->timeout_ms = timeout_ms;
    return k;
}

struct cluster_facts kafka_cluster_facts_port(struct kafka_cluster_facts *k)
{
    return (struct cluster_facts){.self = k, .read_id = read_id, .is_compacted = is_compacted};
}

void kafka_cluster_facts_close(struct kafka_cluster_facts *k)
{
    if (k)
        kafka_close(k->rk);
    free(k);
}
