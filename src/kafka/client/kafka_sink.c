#include "kafka/client/kafka_sink.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/queue.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/client/kafka_client.h"
#include "kafka/client/kafka_internal.h"
#include "kafka/client/kafka_login.h"
#include "record/log/log_event.h"

/* The way of a record: send_record copies it and gives it to librdkafka, on_report gets the result,
 * and next_report returns it. Records of a refused batch are sent again in smaller ones. */

#define MAX_KBYTES      2097151 /* the limit in all versions of librdkafka */
#define MAX_KBYTES_TEXT "2097151"
#define ZSTD_LEVEL      "1" /* instead of zstd's default 3: orders get 4 % larger, for less CPU */

#define LAST_RESORT "gzip" /* the only codec that every client can read without an extension */

#define BATCH_REDUCTION 10 /* factor by which batches shrink after one was too large */

/* A record that the sink has taken, until its report is read. It owns the bytes: librdkafka does
 * not copy key and value, and a recreated producer sends them again. */
struct pending_record {
    struct queue_link link;
    uint64_t tag;
    size_t size;           /* of this struct and all bytes after it */
    struct message record; /* points to these bytes */
    /* What became of it. */
    rd_kafka_resp_err_t err;
    int32_t partition;
    int64_t offset;
};

struct kafka_sink {
    /* First: the callbacks take its address for ours. client.rk, the producer, is NULL after one
     * was destroyed and before the next is created. */
    struct kafka_client client;
    struct kafka_sink_options options;
    size_t queue_bytes;   /* limit for `bytes`: nothing more is taken once it is reached */
    size_t queue_records; /* limit for `count`: queue.buffering.max.messages */
    const char *codec;    /* compression.type, unless the user has set it */
    size_t batch_bytes;   /* limit of one batch before compression; a larger record is sent alone */
    /* Set while the producer is being destroyed. This can take long, and the producer reads the
     * bytes of its records until the end: nothing is sent meanwhile. */
    struct async_call *destroy_call;
    struct queue in_flight;    /* in the order they were taken */
    struct queue refused;      /* as part of a batch; they are sent again in smaller ones */
    struct queue reported;     /* in the order of the reports */
    size_t count;              /* of records in all three lists */
    size_t bytes;              /* of the same */
    size_t smaller_bytes;      /* the next batch_bytes, for the refused records */
    const char *next_codec;    /* likewise */
    rd_kafka_resp_err_t fatal; /* error that ended the last producer, until the next is created */
    bool is_dropping;          /* the records fail when the producer has ended: see drop_all */
    bool is_wanted;            /* the flow wanted to send while there was no producer */
    struct backoff retry;      /* until a record is acknowledged */
    int64_t retry_at_ms;       /* when the next producer may be created */
};

static size_t copied_size(const struct message *o)
{
    size_t size = strlen(o->topic) + 1 + o->key_len + 1 + o->value_len + 1;

    for (size_t i = 0; i < o->header_count; i++)
        size += strlen(o->headers[i].name) + 1 + o->headers[i].value_len + 1;
    return size;
}

static char *copy_bytes(char **at, const char *bytes, size_t len)
{
    char *copy = *at;

    if (len)
        memcpy(copy, bytes, len);
    copy[len] = '\0';
    *at += len + 1;
    return copy;
}

/* Returns a copy of `o` in one block that the caller frees: the struct, the headers, then all
 * bytes, each value with a NUL at its end. */
static struct pending_record *copy_record(const struct message *o, uint64_t tag)
{
    size_t header_bytes = o->header_count * sizeof(struct header);
    size_t size = sizeof(struct pending_record) + header_bytes + copied_size(o);
    struct pending_record *sent = mem_realloc_array(NULL, size, 1); /* no need to zero it */
    struct header *headers = (struct header *)(sent + 1);
    char *at = (char *)headers + header_bytes;

    *sent = (struct pending_record){.tag = tag, .size = size, .record = *o};
    sent->record.topic = copy_bytes(&at, o->topic, strlen(o->topic));
    sent->record.headers = headers;
    if (o->key)
        sent->record.key = copy_bytes(&at, o->key, o->key_len);
    if (o->value)
        sent->record.value = copy_bytes(&at, o->value, o->value_len);
    for (size_t i = 0; i < o->header_count; i++) {
        headers[i] = o->headers[i];
        headers[i].name = copy_bytes(&at, o->headers[i].name, strlen(o->headers[i].name));
        if (o->headers[i].value)
            headers[i].value = copy_bytes(&at, o->headers[i].value, o->headers[i].value_len);
    }
    return sent;
}

static void free_first(struct kafka_sink *s, struct queue *list)
{
    struct pending_record *sent = list->first;

    queue_remove(list, sent);
    s->count--;
    s->bytes -= sent->size;
    kafka_client_idle(&s->client, s->count == 0);
    free(sent);
}

/* ---- the permission to write ---- */

static void note_denial(struct kafka_sink *s, rd_kafka_resp_err_t err)
{
    if (kafka_is_denied(err))
        kafka_client_note_error(&s->client, err, "", rd_kafka_err2str(err));
}

bool kafka_sink_take_denial(struct kafka_sink *s, struct err *denial)
{
    return kafka_client_take_error(&s->client, denial);
}

/* ---- sending ---- */

static rd_kafka_headers_t *make_headers(const struct message *o)
{
    rd_kafka_headers_t *list = rd_kafka_headers_new(o->header_count);

    for (size_t i = 0; i < o->header_count; i++)
        rd_kafka_header_add(list, o->headers[i].name, -1, o->headers[i].value,
                            (ssize_t)o->headers[i].value_len);
    return list;
}

static rd_kafka_resp_err_t produce(struct kafka_sink *s, struct pending_record *sent)
{
    const struct message *o = &sent->record;
    rd_kafka_headers_t *headers = o->header_count ? make_headers(o) : NULL;
    rd_kafka_resp_err_t err;

    err =
        rd_kafka_producev(s->client.rk, RD_KAFKA_V_TOPIC(o->topic),
                          RD_KAFKA_V_VALUE((void *)(uintptr_t)o->value, o->value_len),
                          RD_KAFKA_V_KEY(o->key, o->key_len), RD_KAFKA_V_TIMESTAMP(o->timestamp_ms),
                          RD_KAFKA_V_HEADERS(headers), RD_KAFKA_V_OPAQUE(sent), RD_KAFKA_V_END);
    if (err && headers)
        rd_kafka_headers_destroy(headers);
    return err;
}

/* ---- reports ---- */

/* For errors of rd_kafka_producev and of delivery reports. Errors not listed here may be temporary:
 * no record fails for good because of them. */
static enum sink_status classify(rd_kafka_resp_err_t err)
{
    switch ((int)err) {
    case RD_KAFKA_RESP_ERR_NO_ERROR:
        return SINK_OK;
    case RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE:
    case RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE:
        return SINK_TOO_LARGE;
    case RD_KAFKA_RESP_ERR_INVALID_RECORD:
    case RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP:
    case KAFKA_ERR_INVALID_DIFFERENT_RECORD:
        return SINK_INVALID;
    default:
        return SINK_ERROR;
    }
}

static void fill_report(struct kafka_sink *s, struct sink_report *r, uint64_t tag,
                        rd_kafka_resp_err_t err)
{
    const char *hint = err == RD_KAFKA_RESP_ERR_INVALID_RECORD
                           ? ": with cleanup.policy=compact, a topic takes no record without a key"
                           : "";

    *r = (struct sink_report){.tag = tag, .status = classify(err), .partition = -1, .offset = -1};
    r->is_denied = kafka_is_denied(err);
    if (err)
        snprintf(r->text, sizeof(r->text), "%s%s", rd_kafka_err2str(err), hint);
    note_denial(s, err);
}

static void queue_report(struct kafka_sink *s, struct queue *list, struct pending_record *sent,
                         rd_kafka_resp_err_t err)
{
    sent->err = err;
    queue_remove(list, sent);
    queue_add(&s->reported, sent);
}

/* ---- batches that are refused ---- */

/* The original of a dead letter may have fitted into its topic only because it was compressed. */
static bool may_compress(const struct kafka_sink *s)
{
    return strcmp(s->codec, "none") == 0 && !kafka_has_property(s->client.cfg, "compression.type");
}

/* A broker accepts or refuses a batch as a whole, and seldom says which record is at fault: a batch
 * of good records may be too large. librdkafka does not split it, and reports an error for each of
 * its records. Returns true when the record was refused as part of a batch: it will be sent again,
 * in a smaller one. So will a record that is too large without compression. */
static bool set_aside(struct kafka_sink *s, struct pending_record *sent, rd_kafka_resp_err_t err)
{
    enum sink_status status = classify(err);
    bool is_shrinking = status == SINK_TOO_LARGE && s->batch_bytes > BATCH_REDUCTION;
    size_t bytes = is_shrinking ? s->batch_bytes / BATCH_REDUCTION : 1; /* 1: one record */
    /* librdkafka adds no record to a batch that would exceed batch.size with it. */
    bool was_alone = sent->record.key_len + sent->record.value_len + 1 >= s->batch_bytes;

    if (status != SINK_TOO_LARGE && status != SINK_INVALID)
        return false;
    if (was_alone && (status != SINK_TOO_LARGE || !may_compress(s)))
        return false;
    if (was_alone) {
        s->next_codec = LAST_RESORT;
        bytes = s->batch_bytes;
    }
    if (queue_is_empty(&s->refused) || bytes < s->smaller_bytes)
        s->smaller_bytes = bytes;
    queue_remove(&s->in_flight, sent);
    queue_add(&s->refused, sent);
    return true;
}

/* Returns true for a record that can go to another partition. When a topic grows, some brokers do
 * not know the new partitions at once: librdkafka then fails the records of these partitions. They
 * may have been sent already and are written twice then, which at-least-once allows. */
static bool lost_its_partition(rd_kafka_resp_err_t err)
{
    return err == RD_KAFKA_RESP_ERR__DESTROY || err == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
}

static void on_report(rd_kafka_t *rk, const rd_kafka_message_t *m, void *opaque)
{
    struct kafka_sink *s = opaque;
    struct pending_record *sent = m->_private;

    if (m->err && (rd_kafka_fatal_error(rk, NULL, 0) || set_aside(s, sent, m->err)))
        return; /* the next producer sends it again */
    if (lost_its_partition(m->err) && produce(s, sent) == RD_KAFKA_RESP_ERR_NO_ERROR)
        return;
    sent->partition = m->partition;
    sent->offset = m->offset;
    if (!m->err) {
        kafka_client_good(&s->client);
        s->retry.ms = 0;
        s->client.error_code = RD_KAFKA_RESP_ERR_NO_ERROR;
    }
    queue_report(s, &s->in_flight, sent, m->err);
}

/* ---- the producer's configuration ---- */

static int32_t choose_partition(const rd_kafka_topic_t *topic, const void *key, size_t key_len,
                                int32_t count, void *topic_opaque, void *opaque)
{
    const struct pending_record *sent = opaque;

    if (sent->record.partition >= 0)
        return sent->record.partition % count;
    return rd_kafka_msg_partitioner_murmur2_random(topic, key, key_len, count, topic_opaque,
                                                   opaque);
}

/* librdkafka never accepts a record that is larger than its queue. So its own limit of bytes is set
 * to the maximum, and send_record applies the configured one. */
static int take_queue_limits(struct kafka_sink *s, rd_kafka_conf_t *conf, struct err *e)
{
    const char *name = "queue.buffering.max.kbytes";
    int64_t kbytes = kafka_conf_number(conf, name);
    int64_t records = kafka_conf_number(conf, "queue.buffering.max.messages");

    s->queue_bytes = (size_t)kbytes * 1024;
    s->queue_records = records > 0 ? (size_t)records : SIZE_MAX;
    return kbytes < MAX_KBYTES ? kafka_conf_set(conf, name, MAX_KBYTES_TEXT, ERR_RUNTIME, e) : 0;
}

/* Only for zstd: each codec has other levels. */
static int choose_level(rd_kafka_conf_t *conf, struct err *e)
{
    char codec[16];

    kafka_conf_get(conf, "compression.type", codec, sizeof(codec));
    if (strcmp(codec, "zstd") != 0 || kafka_conf_number(conf, "compression.level") != -1)
        return 0;
    return kafka_conf_set(conf, "compression.level", ZSTD_LEVEL, ERR_RUNTIME, e);
}

/* The first producer uses the configured batch size; later ones batch_bytes. */
static int limit_batches(struct kafka_sink *s, rd_kafka_conf_t *conf, struct err *e)
{
    char text[32];
    int64_t configured = kafka_conf_number(conf, "batch.size");
    int64_t largest = kafka_conf_number(conf, "message.max.bytes");

    if (s->batch_bytes == 0) {
        s->batch_bytes = (size_t)(configured < largest ? configured : largest);
        return 0;
    }
    snprintf(text, sizeof(text), "%zu", s->batch_bytes);
    return kafka_conf_set(conf, "batch.size", text, ERR_RUNTIME, e);
}

static rd_kafka_conf_t *make_conf(struct kafka_sink *s, struct err *e)
{
    const struct kafka_sink_options *options = &s->options;
    const struct kafka_property role[] = {
        {.name = "enable.idempotence", .value = "true", .is_fixed = true},
        {.name = "acks", .value = "all", .is_fixed = true},
        {.name = "compression.type", .value = s->codec},
        {.name = "linger.ms", .value = options->linger_ms},
        {.name = "topic.metadata.propagation.max.ms", .value = options->topic_wait_ms},
        {.name = "allow.auto.create.topics", .value = options->leaves_topics ? "false" : "true"},
        /* Otherwise a record without a key would not get to choose_partition. */
        {.name = "sticky.partitioning.linger.ms",
         .value = options->keeps_partitions ? "0" : "10",
         .is_own = options->keeps_partitions},
        /* Records must not expire while the broker is unavailable. */
        {.name = "message.timeout.ms", .value = "0", .is_fixed = true},
        /* The report of success is the acknowledgement. */
        {.name = "delivery.report.only.error", .value = "false", .is_fixed = true},
        /* The topic's max.message.bytes decides: the default of 1 MB might be lower. */
        {.name = "message.max.bytes", .value = "1000000000"},
        {.name = "queue.buffering.max.messages", .value = "100000"},
        /* Small enough for the CPU's cache: faster than a queue of ten times the size. */
        {.name = "queue.buffering.max.kbytes",
         .value = options->queue_kbytes ? options->queue_kbytes : "16384"},
        {0},
    };
    rd_kafka_conf_t *conf = kafka_conf_new(s->client.cfg, role, e);

    if (!conf)
        return NULL;
    if (take_queue_limits(s, conf, e) < 0 || limit_batches(s, conf, e) < 0 ||
        choose_level(conf, e) < 0) {
        rd_kafka_conf_destroy(conf);
        return NULL;
    }
    rd_kafka_topic_conf_set_partitioner_cb(rd_kafka_conf_get_default_topic_conf(conf),
                                           choose_partition);
    rd_kafka_conf_set_dr_msg_cb(conf, on_report);
    return conf;
}

int kafka_sink_check(const struct config *cfg, struct err *e)
{
    struct kafka_sink s = {
        .client.cfg = cfg, .codec = "none", .options = {.linger_ms = "0", .topic_wait_ms = "5000"}};
    rd_kafka_conf_t *conf = make_conf(&s, e);

    if (!conf)
        return -1;
    rd_kafka_conf_destroy(conf);
    return 0;
}

/* ---- replacing the producer ---- */

static void back_off(struct kafka_sink *s)
{
    s->retry_at_ms = clock_now_ms() + backoff_next(&s->retry);
}

/* After a fatal error an idempotent producer sends nothing more: the next one sends its records.
 * The other reason to replace it are refused records, since its batch size is fixed. */
static void end_producer(struct kafka_sink *s)
{
    char why[512];

    s->fatal = rd_kafka_fatal_error(s->client.rk, why, sizeof(why));
    note_denial(s, s->fatal);
    s->destroy_call = kafka_destroy(s->client.rk, s->client.wake_fd);
    if (!s->destroy_call)
        return;
    if (s->fatal) {
        back_off(s);
        log_with(s->client.log, EVENT_KAFKA_PRODUCER_REPLACED, why,
                 LOG_INT("in_flight", (int64_t)s->count));
    } else {
        log_with(s->client.log, EVENT_KAFKA_BATCH_REFUSED,
                 s->next_codec == s->codec ? NULL
                                           : "a record is too large, so " LAST_RESORT " is tried",
                 LOG_INT("batch_bytes", (int64_t)s->smaller_bytes));
    }
}

/* Sends all records without a report with a new producer. Some may be in the topic already and are
 * written twice, which at-least-once allows. */
static void send_again(struct kafka_sink *s)
{
    queue_take_all(&s->refused, &s->in_flight);
    queue_take_all(&s->in_flight, &s->refused);
    for (struct pending_record *p = s->in_flight.first, *next; p; p = next) {
        rd_kafka_resp_err_t err = produce(s, p);

        next = p->link.next;
        if (err && err != RD_KAFKA_RESP_ERR__FATAL)
            queue_report(s, &s->in_flight, p, err);
    }
}

/* Returns true when a new producer would fail in the same way until someone changes the cluster.
 * Then the records are reported as failed, and the flow decides what to do with them. */
static bool is_final(rd_kafka_resp_err_t fatal)
{
    return kafka_is_denied(fatal) || fatal == RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE;
}

static void open_next(struct kafka_sink *s)
{
    struct err e = {0};

    if (!queue_is_empty(&s->refused))
        s->batch_bytes = s->smaller_bytes;
    s->codec = s->next_codec;
    s->is_wanted = false;
    if (kafka_client_open(&s->client, RD_KAFKA_PRODUCER, make_conf(s, &e), &e) < 0) {
        back_off(s);
        log_plain(s->client.log, EVENT_KAFKA_PRODUCER_NOT_REPLACED, e.text);
        return;
    }
    s->fatal = RD_KAFKA_RESP_ERR_NO_ERROR;
    send_again(s);
}

static bool is_ready(const struct kafka_sink *s)
{
    return s->client.rk && !s->destroy_call;
}

static void fail_all(struct kafka_sink *s, rd_kafka_resp_err_t err)
{
    queue_take_all(&s->refused, &s->in_flight);
    while (!queue_is_empty(&s->refused))
        queue_report(s, &s->refused, s->refused.first, err);
}

static void recreate(struct kafka_sink *s)
{
    bool is_needed;

    if (s->destroy_call) {
        if (!async_call_is_over(&s->destroy_call, 0))
            return;
        s->client.rk = NULL;
        if (is_final(s->fatal))
            fail_all(s, s->fatal);
    }
    if (s->is_dropping)
        fail_all(s, RD_KAFKA_RESP_ERR__PURGE_QUEUE);
    s->is_dropping = false;
    is_needed = s->is_wanted || !queue_is_empty(&s->in_flight) || !queue_is_empty(&s->refused);
    if (is_needed && clock_now_ms() >= s->retry_at_ms)
        open_next(s);
}

static void serve(struct kafka_sink *s)
{
    if (s->options.waits)
        return;
    if (!is_ready(s))
        recreate(s);
    if (!is_ready(s))
        return;
    rd_kafka_poll(s->client.rk, 0);
    /* Refused records wait until nothing is in flight, so that none is sent twice. */
    if (s->is_dropping || s->client.is_astray)
        s->destroy_call = kafka_destroy(s->client.rk, s->client.wake_fd);
    else if (rd_kafka_fatal_error(s->client.rk, NULL, 0) ||
             (!queue_is_empty(&s->refused) && queue_is_empty(&s->in_flight)))
        end_producer(s);
}

/* ---- the port ---- */

static enum send_result send_record(void *self, const struct message *o, uint64_t tag,
                                    struct sink_report *r)
{
    struct kafka_sink *s = self;
    struct pending_record *sent;
    rd_kafka_resp_err_t err;

    s->is_wanted |= !is_ready(s) && !s->options.waits;
    if (s->is_wanted && is_final(s->fatal)) {
        fill_report(s, r, tag, s->fatal);
        return SEND_FAILED;
    }
    if (s->is_wanted || !queue_is_empty(&s->refused) || s->bytes >= s->queue_bytes ||
        s->count >= s->queue_records)
        return SEND_FULL;
    sent = copy_record(o, tag);
    err = s->options.waits ? RD_KAFKA_RESP_ERR_NO_ERROR : produce(s, sent);
    if (!err) {
        queue_add(&s->in_flight, sent);
        s->count++;
        s->bytes += sent->size;
        kafka_client_idle(&s->client, false);
        return SEND_TAKEN;
    }
    free(sent);
    if (err == RD_KAFKA_RESP_ERR__QUEUE_FULL || err == RD_KAFKA_RESP_ERR__FATAL ||
        lost_its_partition(err))
        return SEND_FULL;
    fill_report(s, r, tag, err);
    return SEND_FAILED;
}

static int next_report(void *self, struct sink_report *r)
{
    struct kafka_sink *s = self;
    const struct pending_record *first;

    if (queue_is_empty(&s->reported))
        serve(s);
    first = s->reported.first;
    if (!first)
        return 0;
    fill_report(s, r, first->tag, first->err);
    if (!first->err) {
        r->partition = first->partition;
        r->offset = first->offset;
    }
    free_first(s, &s->reported);
    return 1;
}

static size_t in_flight(void *self)
{
    const struct kafka_sink *s = self;

    return s->count;
}

static uint64_t first_tag(void *self)
{
    const struct kafka_sink *s = self;
    const struct queue *const lists[] = {&s->in_flight, &s->refused, &s->reported};
    const struct pending_record *p;
    uint64_t first = UINT64_MAX;

    for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]); i++)
        for (p = lists[i]->first; p; p = p->link.next)
            first = p->tag < first ? p->tag : first;
    return first;
}

/* rd_kafka_purge would leave a gap in the sequence numbers of the idempotent producer. */
static void drop_all(void *self)
{
    struct kafka_sink *s = self;

    s->is_dropping = true;
    serve(s);
}

struct sink kafka_sink_port(struct kafka_sink *s)
{
    return (struct sink){.self = s,
                         .send = send_record,
                         .next_report = next_report,
                         .in_flight = in_flight,
                         .first_tag = first_tag,
                         .drop_all = drop_all};
}

/* ---- life ---- */

struct kafka_sink *kafka_sink_open(const struct config *cfg,
                                   const struct kafka_sink_options *options, int wake_fd,
                                   const struct log *log, struct err *e)
{
    struct kafka_sink *s = mem_alloc(sizeof(*s));

    *s =
        (struct kafka_sink){.client = {.cfg = cfg, .log = log, .wake_fd = wake_fd, .is_idle = true},
                            .options = *options};
    s->codec = s->next_codec = options->is_demonstration ? "zstd" : "none";
    if (kafka_client_open(&s->client, RD_KAFKA_PRODUCER, make_conf(s, e), e) < 0) {
        free(s);
        return NULL;
    }
    /* Only a new producer shows whether librdkafka accepts all properties together. */
    if (options->waits)
        s->destroy_call = kafka_destroy(s->client.rk, -1);
    return s;
}

void kafka_sink_start(struct kafka_sink *s)
{
    s->options.waits = false;
    /* The first producer is still there if no thread could be created to destroy it. */
    if (is_ready(s))
        send_again(s);
}

void kafka_sink_close(struct kafka_sink *s)
{
    if (!s)
        return;
    kafka_client_retire(&s->client);
    /* If the producer takes longer to end, nothing is freed: it still reads the records' bytes. */
    if (is_ready(s))
        s->destroy_call = kafka_destroy(s->client.rk, -1);
    if (s->client.rk && !async_call_end(s->destroy_call, KAFKA_CLOSE_MS))
        return;
    queue_take_all(&s->reported, &s->refused);
    queue_take_all(&s->reported, &s->in_flight);
    while (!queue_is_empty(&s->reported))
        free_first(s, &s->reported);
    free(s);
}
