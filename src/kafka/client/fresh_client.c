#include "kafka/client/fresh_client.h"

#include <string.h>

#include "base/mem.h"
#include "kafka/client/kafka_ask.h"

#define ASK_MS 5000

static void forget_secrets(struct fresh_client *f)
{
    size_t count = f->cfg->kafka.property_count;
    struct config_property *all = mem_alloc_array(count + 1, sizeof(*all));

    for (size_t i = 0; i < count; i++) {
        const struct config_property *p = &f->cfg->kafka.properties[i];

        all[i] = (struct config_property){p->name, p->value, .origin = p->origin};
    }
    f->unread = *f->cfg;
    f->unread.kafka.properties = all;
}

/* A topic that is missing or denied is no matter of the connection. */
static bool reaches_leaders(rd_kafka_t *rk, const char *topic)
{
    LOCAL_LIST *led = NULL;
    int partitions;
    rd_kafka_resp_err_t err = kafka_ask_topic(rk, topic, ASK_MS, &partitions, &led);

    if (err)
        return err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART || kafka_is_denied(err);
    return led->cnt > 0 && !kafka_find_offsets(rk, led, RD_KAFKA_OFFSET_END, ASK_MS);
}

static bool reaches_coordinator(rd_kafka_t *rk, const char *topic)
{
    LOCAL_LIST *first = kafka_all_partitions(topic, 1);

    return !kafka_read_commits(rk, first, ASK_MS);
}

static bool reaches_brokers(rd_kafka_t *rk, const struct config *cfg)
{
    if (config_is_trace(cfg)) {
        for (size_t i = 0; i < cfg->trace.topic_count; i++)
            if (!reaches_leaders(rk, cfg->trace.topics[i].name))
                return false;
        return true;
    }
    if (!reaches_leaders(rk, cfg->kafka.topic) || !reaches_coordinator(rk, cfg->kafka.topic))
        return false;
    return !cfg->dlq.enabled || reaches_leaders(rk, cfg->dlq.topic);
}

void fresh_client_try(void *fresh_client)
{
    struct fresh_client *f = fresh_client;
    char id[sizeof(f->cluster_id)];
    rd_kafka_t *rk;

    if (!f->unread.kafka.properties)
        forget_secrets(f);
    /* This fails between the renewal of a certificate and that of its key, and so would a start. */
    rk = kafka_guest_new_unguided(&f->unread, f->cfg->kafka.consumer_group, NULL);
    f->has_reached = rk && reaches_brokers(rk, f->cfg);
    if (f->has_reached) {
        kafka_cluster_id(rk, id, sizeof(id));
        f->has_reached = !*f->cluster_id || strcmp(id, f->cluster_id) == 0;
        f->backoff_ms = kafka_conf_number(rd_kafka_conf(rk), "reconnect.backoff.max.ms");
    }
    kafka_close(rk);
}
