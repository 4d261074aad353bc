#include "kafka/client/offset_probe.h"

#include <stdlib.h>

#include "base/mem.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/client/kafka_internal.h"
#include "kafka/client/kafka_login.h"
#include "kafka/client/kafka_topic_id.h"
#include "kafka/client/side_client.h"
#include "record/log/log_event.h"

#define ANSWER_MS 5000
#define WAKE_MS   10 /* between two wake-ups of the broker threads */

/* Each partition has one. */
struct question {
    int32_t partition;
    int64_t offset;
    int64_t asked_ms;
    rd_kafka_queue_t *queue; /* gets the record; NULL: this client was not asked yet */
};

struct offset_probe {
    const struct config *cfg;
    const struct log *log; /* NULL: it is for a search */
    const char *topic_name;
    int wake_fd;
    struct side_client client;
    rd_kafka_topic_t *topic;
    int64_t connect_ms; /* not before, after a client could not be opened */
    int64_t paused_ms;  /* until then, see offset_probe_pauses */
    int64_t woken_ms;
    int64_t denied_ms; /* of the last answer, if that was a denial; else 0 */
    struct question *questions;
    size_t count;
};

/* ---- the client ---- */

static void on_throttle(rd_kafka_t *, const char *, int32_t, int delay_ms, void *opaque)
{
    struct offset_probe *p = opaque;

    p->paused_ms = clock_now_ms() + INT64_C(10) * delay_ms;
}

/* One record is needed of each partition. The broker sends at least the whole batch that has it;
 * more would only use up the quota of this user. Without read_uncommitted, megabytes of aborted
 * transactions may come before the record.
 *
 * check.crcs stays on. Without it, a damaged record would look like that of another log, or would
 * get no answer at all. */
static rd_kafka_t *open_client(void *self, struct err *e)
{
    static const struct kafka_property role[] = {
        {.name = "queued.min.messages", .value = "1"},
        {.name = "fetch.message.max.bytes", .value = "16384"},
        {.name = "fetch.wait.max.ms", .value = "10"},
        {.name = "fetch.queue.backoff.ms", .value = "10", .is_optional = true},
        {.name = "statistics.interval.ms", .value = "0"},
        {.name = "isolation.level", .value = "read_uncommitted", .is_own = true},
        {.name = "enable.auto.commit", .value = "false", .is_own = true},
        KAFKA_WITHOUT_POLL_LIMIT,
        {.name = "enable.partition.eof", .value = "true", .is_own = true},
        {.name = "auto.offset.reset", .value = "error", .is_own = true},
        {0},
    };
    struct offset_probe *p = self;
    rd_kafka_conf_t *conf = kafka_conf_new(p->cfg, role, e);

    if (conf) {
        rd_kafka_conf_set_opaque(conf, p);
        rd_kafka_conf_set_throttle_cb(conf, on_throttle);
    }
    if (conf && !p->log) /* librdkafka pauses so long after each damaged answer */
        rd_kafka_conf_set(conf, "fetch.error.backoff.ms", "50", NULL, 0);
    return kafka_helper_new(conf, e);
}

static void stop(struct offset_probe *p, struct question *q)
{
    if (!q->queue)
        return;
    rd_kafka_consume_stop(p->topic, q->partition);
    rd_kafka_queue_destroy(q->queue);
    q->queue = NULL;
}

static void release_client(void *self)
{
    struct offset_probe *p = self;

    for (size_t i = 0; i < p->count; i++)
        stop(p, &p->questions[i]);
    rd_kafka_topic_destroy(p->topic);
}

/* Returns false if there is no client to ask. */
static bool maintain_client(struct offset_probe *p)
{
    struct err e = {0};
    int rc;

    if (p->client.rk && kafka_topic_id_has_changed())
        return true;
    if (clock_now_ms() < p->connect_ms)
        return false;
    rc = side_client_maintain(&p->client, clock_now_ms(), &e);
    if (rc > 0)
        p->topic = rd_kafka_topic_new(p->client.rk, p->topic_name, NULL);
    if (rc < 0) {
        p->connect_ms = clock_now_ms() + ANSWER_MS;
        if (p->log)
            log_plain(p->log, EVENT_OFFSETS_CHECK_FAILED, e.text);
    }
    return rc >= 0;
}

/* ---- questions ---- */

static void start(struct offset_probe *p, struct question *q)
{
    if (!maintain_client(p))
        return;
    kafka_renew_login(p->client.rk, p->cfg);
    q->queue = rd_kafka_queue_new(p->client.rk);
    kafka_wake_on(q->queue, p->wake_fd);
    rd_kafka_consume_start_queue(p->topic, q->partition, q->offset, q->queue);
}

/* A broker thread that sleeps would see a new question up to a second later. Right after `start` it
 * is too early to wake it: another thread of librdkafka has to take the question first. */
static void wake_brokers(struct offset_probe *p)
{
    if (clock_now_ms() - p->woken_ms < WAKE_MS)
        return;
    p->woken_ms = clock_now_ms();
    rd_kafka_error_destroy(kafka_wake_brokers(p->client.rk));
}

/* Returns the question about a partition, perhaps a new one. */
static struct question *find_question(struct offset_probe *p, int32_t partition)
{
    for (size_t i = 0; i < p->count; i++)
        if (p->questions[i].partition == partition)
            return &p->questions[i];
    p->questions = mem_realloc_array(p->questions, p->count + 1, sizeof(*p->questions));
    p->questions[p->count] = (struct question){.partition = partition, .offset = -1};
    return &p->questions[p->count++];
}

static void drop_question(struct offset_probe *p, struct question *q)
{
    stop(p, q);
    *q = p->questions[--p->count];
}

void offset_probe_cancel(struct offset_probe *p, int32_t partition)
{
    if (p)
        drop_question(p, find_question(p, partition));
}

bool offset_probe_pauses(struct offset_probe *p, int32_t partition)
{
    if (p->client.rk)
        rd_kafka_poll(p->client.rk, 0);
    if (clock_now_ms() >= p->paused_ms)
        return false;
    offset_probe_cancel(p, partition);
    return true;
}

/* After an error that says nothing about the partition, librdkafka tries again. */
static enum probe_result result_of(const rd_kafka_message_t *m)
{
    if (kafka_is_damage(m))
        return PROBE_DAMAGED;
    switch ((int)m->err) {
    case RD_KAFKA_RESP_ERR_NO_ERROR:
        return PROBE_RECORD;
    case RD_KAFKA_RESP_ERR__PARTITION_EOF:
        return PROBE_END;
    case RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET:
    case RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE:
        return PROBE_OUT_OF_RANGE;
    default:
        return PROBE_OPEN;
    }
}

static void take_answer(struct offset_probe *p, struct question *q, struct probe_answer *a)
{
    rd_kafka_message_t *m = q->queue ? rd_kafka_consume_queue(q->queue, 0) : NULL;
    int64_t low;

    if (!m)
        return;
    if (kafka_is_stale_refusal(m, q->offset)) {
        rd_kafka_message_destroy(m);
        stop(p, q);
        return;
    }
    p->denied_ms = kafka_is_denied(m->err) ? clock_now_ms() : 0;
    a->result = result_of(m);
    if (a->result != PROBE_OPEN || p->denied_ms)
        side_client_note(&p->client, true);
    a->found.offset = m->offset;
    if (a->result == PROBE_RECORD) {
        const struct message record = kafka_message(p->topic_name, m);

        a->found = message_mark(&record);
    }
    rd_kafka_get_watermark_offsets(p->client.rk, p->topic_name, q->partition, &low, &a->high);
    rd_kafka_message_destroy(m);
}

struct probe_answer offset_probe_ask(struct offset_probe *p, int32_t partition, int64_t offset,
                                     int64_t since_ms)
{
    struct question *q = find_question(p, partition);
    struct probe_answer a = {
        .result = PROBE_OPEN, .found = {.offset = -1, .timestamp_ms = -1}, .high = -1};

    if (q->offset != offset || q->asked_ms < since_ms) {
        stop(p, q);
        q->offset = offset;
        q->asked_ms = clock_now_ms();
    }
    take_answer(p, q, &a);
    if (a.result == PROBE_OPEN && clock_now_ms() - q->asked_ms >= ANSWER_MS) {
        /* Since 2.1 librdkafka knows the leader epochs of a deleted topic, and reads nothing of the
         * one created again, whose are lower: a new client does. */
        side_client_note(&p->client, false);
        if (p->client.rk)
            maintain_client(p);
        a.result = PROBE_NO_ANSWER;
    }
    if (a.result != PROBE_OPEN)
        drop_question(p, q);
    else if (!q->queue)
        start(p, q);
    else
        wake_brokers(p);
    return a;
}

/* A question without an answer gets a new client, and so a new denial. */
bool offset_probe_is_denied(const struct offset_probe *p)
{
    return p->denied_ms && clock_now_ms() - p->denied_ms < INT64_C(4) * ANSWER_MS;
}

/* ---- life ---- */

struct offset_probe *offset_probe_new(const struct config *cfg, int wake_fd, const struct log *log)
{
    struct offset_probe *p = mem_alloc(sizeof(*p));

    *p = (struct offset_probe){
        .cfg = cfg, .log = log, .topic_name = cfg->kafka.topic, .wake_fd = wake_fd};
    p->client = (struct side_client){.cfg = cfg,
                                     .open = open_client,
                                     .release = release_client,
                                     .owner = p,
                                     .is_impatient = true,
                                     .never_waits = true};
    return p;
}

struct offset_probe *offset_probe_new_for_search(const struct config *cfg, const char *topic,
                                                 int wake_fd)
{
    struct offset_probe *p = offset_probe_new(cfg, wake_fd, NULL);

    p->topic_name = topic;
    return p;
}

void offset_probe_free(struct offset_probe *p)
{
    if (!p)
        return;
    if (!kafka_topic_id_has_changed())
        side_client_close(&p->client);
    free(p->questions);
    free(p);
}
