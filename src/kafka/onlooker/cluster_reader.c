#include "kafka/onlooker/cluster_reader.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "kafka/client/damage_search.h"
#include "kafka/client/kafka_login.h"

#define SERVE_MS        50
#define SEARCH_MS       10   /* between two turns of a search */
#define PAUSE_MS        1000 /* without a call of read, after which fetching may have paused too */
#define DOUBT_MIN_MS    1000 /* of reading between two doubts, so that a partition makes progress */
#define WAKE_BYTES      ((size_t)1 << 20)
#define RECORD_OVERHEAD 384 /* librdkafka's memory for each record in a queue, in bytes */

struct reader_partition {
    bool is_started;
    bool is_searched; /* instead of being read */
    struct damage_search search;
    int64_t start;
    int64_t first_ms; /* when the first record or the end came; 0: nothing came yet */
    unsigned changes; /* the reader's at that time */
};

struct reader_topic {
    rd_kafka_topic_t *handle;   /* its opaque is this struct */
    struct offset_probe *probe; /* NULL until a batch is damaged */
    struct reader_partition *partitions;
    size_t partition_count;
};

static const struct kafka_property role[] = {
    {.name = "allow.auto.create.topics", .value = "false", .is_own = true},
    {.name = "enable.auto.commit", .value = "false", .is_own = true},
    KAFKA_WITHOUT_POLL_LIMIT,
    {.name = "enable.auto.offset.store", .value = "false", .is_own = true},
    {.name = "auto.offset.reset", .value = "error", .is_own = true},
    {.name = "enable.partition.eof", .value = "true", .is_own = true},
    {.name = "isolation.level", .value = "read_committed", .is_own = true},
    /* A partition that starts waits for the fetch in progress. There are four a second. */
    {.name = "fetch.wait.max.ms", .value = "250"},
    /* All partitions share the queue. librdkafka exceeds its limits by a whole fetch, which may be
     * a hundred times as large in memory. It refuses a fetch size below message.max.bytes. */
    {.name = "fetch.max.bytes", .value = "262144"},
    {.name = "message.max.bytes", .value = "262144", .is_own = true},
    {.name = "queued.max.messages.kbytes", .value = "4096"},
    {.name = "queued.min.messages", .value = "20000"},
    {.name = "fetch.queue.backoff.ms", .value = "10", .is_optional = true},
    {0},
};

/* ---- Partitions ---- */

static struct reader_topic *find_topic(const struct cluster_reader *r, const char *name)
{
    for (size_t i = 0; i < r->topic_count; i++)
        if (strcmp(rd_kafka_topic_name(r->topics[i]->handle), name) == 0)
            return r->topics[i];
    return NULL;
}

static struct reader_topic *add_topic(struct cluster_reader *r, const char *name)
{
    struct reader_topic *t = mem_alloc(sizeof(*t));
    rd_kafka_topic_conf_t *conf = rd_kafka_default_topic_conf_dup(r->client.rk);

    rd_kafka_topic_conf_set_opaque(conf, t);
    t->handle = rd_kafka_topic_new(r->client.rk, name, conf);
    if (!t->handle) /* the names come from Kafka or were checked, so only memory can lack */
        mem_die();
    r->topics = mem_realloc_array(r->topics, r->topic_count + 1, sizeof(struct reader_topic *));
    r->topics[r->topic_count++] = t;
    return t;
}

/* Returns NULL unless the partition is being read. `t` may be NULL. */
static struct reader_partition *started_partition(const struct reader_topic *t, int32_t partition)
{
    if (!t || partition < 0 || (size_t)partition >= t->partition_count)
        return NULL;
    return t->partitions[partition].is_started ? &t->partitions[partition] : NULL;
}

static void stop_partition(struct reader_topic *t, int32_t partition)
{
    struct reader_partition *p = started_partition(t, partition);

    if (!p)
        return;
    if (p->is_searched)
        offset_probe_cancel(t->probe, partition);
    else
        rd_kafka_consume_stop(t->handle, partition);
    *p = (struct reader_partition){0};
}

void cluster_reader_stop(struct cluster_reader *r, const char *topic, int32_t partition)
{
    stop_partition(find_topic(r, topic), partition);
}

void cluster_reader_start(struct cluster_reader *r, const char *topic, int32_t partition,
                          int64_t offset)
{
    struct reader_topic *t = find_topic(r, topic);
    size_t needed = (size_t)partition + 1;

    if (!t)
        t = add_topic(r, topic);
    if (t->partition_count < needed) {
        t->partitions = mem_realloc_array(t->partitions, needed, sizeof(*t->partitions));
        while (t->partition_count < needed)
            t->partitions[t->partition_count++] = (struct reader_partition){0};
    }
    stop_partition(t, partition);
    t->partitions[partition].start = offset;
    /* It fails only for a negative partition or offset. */
    t->partitions[partition].is_started =
        rd_kafka_consume_start_queue(t->handle, partition, offset, r->queue) == 0;
}

/* ---- Damaged batches ---- */

static void begin_search(struct cluster_reader *r, struct reader_topic *t,
                         struct reader_partition *p)
{
    const struct damaged_range at = damage_search_range(r->held, p->start);

    rd_kafka_consume_stop(t->handle, at.partition);
    if (!t->probe)
        t->probe = offset_probe_new_for_search(r->client.cfg, rd_kafka_topic_name(t->handle), -1);
    p->search = damage_search_begin(&at);
    p->is_searched = r->may_search = true;
}

static enum cluster_read end_search(struct reader_topic *t, struct damaged_range d,
                                    struct message *m, struct err *e)
{
    const char *topic = rd_kafka_topic_name(t->handle);
    const struct damage_words words = damaged_range_words(&d, topic);

    stop_partition(t, d.partition);
    *m = (struct message){.topic = topic, .partition = d.partition, .offset = MAX(d.from, d.to)};
    if (d.to == d.from)
        return CLUSTER_READ_DOUBT;
    err_set(e, ERR_RUNTIME, "%s", words.text);
    return d.to < 0 ? CLUSTER_READ_FAILED : CLUSTER_READ_DAMAGED;
}

static enum cluster_read serve_searches(struct cluster_reader *r, struct message *m, struct err *e)
{
    r->may_search = false;
    for (size_t i = 0; i < r->topic_count; i++) {
        struct reader_topic *t = r->topics[i];

        for (size_t k = 0; t->probe && k < t->partition_count; k++) {
            struct reader_partition *p = &t->partitions[k];

            r->may_search |= p->is_searched;
            if (p->is_searched && damage_search_turn(&p->search, t->probe))
                return end_search(t, p->search.range, m, e);
        }
    }
    return CLUSTER_READ_NOTHING;
}

/* ---- Reading ---- */

static void drop_held(struct cluster_reader *r)
{
    if (r->held)
        rd_kafka_message_destroy(r->held);
    r->held = NULL;
    arena_reset(&r->headers);
}

static void serve_callbacks(struct cluster_reader *r, int64_t now)
{
    /* While nothing was fetched, a log may have been replaced without any error. */
    if (now - r->served_ms >= PAUSE_MS)
        atomic_fetch_add(&r->changes, 1);
    if (now - r->served_ms < SERVE_MS)
        return;
    r->served_ms = now;
    rd_kafka_poll(r->client.rk, 0);
}

/* Before 2.2.0, a broker thread that found the queue full looks again only after a second. */
static void wake_fetchers(struct cluster_reader *r, const rd_kafka_message_t *m)
{
    r->taken_bytes += m->len + RECORD_OVERHEAD;
    if (r->taken_bytes < WAKE_BYTES || rd_kafka_version() >= 0x020200ff)
        return;
    r->taken_bytes = 0;
    rd_kafka_error_destroy(kafka_wake_brokers(r->client.rk));
}

static bool is_in_doubt(const struct cluster_reader *r, const struct reader_partition *p)
{
    return p->changes != atomic_load(&r->changes) && r->served_ms - p->first_ms >= DOUBT_MIN_MS;
}

static enum cluster_read classify(const rd_kafka_message_t *m, struct err *e)
{
    switch (m->err) {
    case RD_KAFKA_RESP_ERR_NO_ERROR:
        return CLUSTER_READ_RECORD;
    case RD_KAFKA_RESP_ERR__PARTITION_EOF:
        return CLUSTER_READ_END;
    case RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET:
    case RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE:
        return CLUSTER_READ_OUT_OF_RANGE;
    case RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION:
    case RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC:
    case RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART:
        return CLUSTER_READ_MISSING;
    case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED:
        return CLUSTER_READ_DENIED;
    default:
        err_set(e, ERR_RUNTIME, "%s", rd_kafka_message_errstr(m));
        return CLUSTER_READ_FAILED;
    }
}

enum cluster_read cluster_reader_read(struct cluster_reader *r, struct message *m, int timeout_ms,
                                      struct err *e)
{
    struct reader_partition *p;
    struct reader_topic *t;
    enum cluster_read result;

    drop_held(r);
    serve_callbacks(r, clock_now_ms());
    if (r->may_search) {
        result = serve_searches(r, m, e);
        if (result != CLUSTER_READ_NOTHING)
            return result;
        timeout_ms = MIN(timeout_ms, SEARCH_MS);
    }
    r->held = rd_kafka_consume_queue(r->queue, timeout_ms);
    t = r->held && r->held->rkt ? rd_kafka_topic_opaque(r->held->rkt) : NULL;
    p = t ? started_partition(t, r->held->partition) : NULL;
    if (!p || p->is_searched)
        return CLUSTER_READ_NOTHING;
    if (kafka_is_damage(r->held)) {
        begin_search(r, t, p);
        return CLUSTER_READ_NOTHING;
    }
    if (p->first_ms == 0 && kafka_is_stale_refusal(r->held, p->start)) {
        cluster_reader_start(r, rd_kafka_topic_name(t->handle), r->held->partition, p->start);
        return CLUSTER_READ_NOTHING;
    }
    if (p->first_ms == 0) {
        p->first_ms = r->served_ms;
        p->changes = atomic_load(&r->changes);
    }
    result = classify(r->held, e);
    if (result == CLUSTER_READ_RECORD && !is_in_doubt(r, p)) {
        *m = kafka_message(rd_kafka_topic_name(t->handle), r->held);
        kafka_read_headers(m, &r->headers);
        wake_fetchers(r, r->held);
        return result;
    }
    *m = (struct message){.topic = rd_kafka_topic_name(t->handle),
                          .partition = r->held->partition,
                          .offset = r->held->offset};
    drop_held(r);
    if (result != CLUSTER_READ_END)
        stop_partition(t, m->partition);
    return result == CLUSTER_READ_RECORD ? CLUSTER_READ_DOUBT : result;
}

/* ---- Life ---- */

int cluster_reader_open(struct cluster_reader *r, const struct config *cfg, bool is_tuned,
                        const struct log *log, struct err *e)
{
    rd_kafka_conf_t *conf =
        is_tuned ? kafka_conf_new_tuned(cfg, role, e) : kafka_conf_new(cfg, role, e);

    if (!conf)
        return -1;
    r->client =
        (struct kafka_client){.cfg = cfg, .log = log, .changes = &r->changes, .wake_fd = -1};
    if (kafka_client_open(&r->client, RD_KAFKA_CONSUMER, conf, e) < 0)
        return -1;
    r->queue = rd_kafka_queue_new(r->client.rk);
    r->served_ms = clock_now_ms();
    return 0;
}

void cluster_reader_release(struct cluster_reader *r)
{
    drop_held(r);
    arena_release(&r->headers);
    for (size_t i = 0; i < r->topic_count; i++) {
        struct reader_topic *t = r->topics[i];

        for (size_t k = 0; k < t->partition_count; k++)
            stop_partition(t, (int32_t)k);
        offset_probe_free(t->probe);
        rd_kafka_topic_destroy(t->handle);
        free(t->partitions);
        free(t);
    }
    free(r->topics);
    if (r->queue)
        rd_kafka_queue_destroy(r->queue);
}
