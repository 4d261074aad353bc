#include "kafka/client/kafka_consumer.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/client/kafka_internal.h"
#include "kafka/client/kafka_login.h"
#include "record/log/log_event.h"
#include "text/format.h"

/* The way of a record: librdkafka fetches each partition into a queue of its own, as
 * kafka_consumer_assign asks for, and kafka_consumer_fetch takes the next record for the flow. */

#define WAKE_MS 10
/* Between two checks of a log: on average at least, and at most while it is read. */
#define CHECK_MIN_MS 2000
#define CHECK_MAX_MS 10000
#define PAUSE_MS     300 /* a turn takes less, and so does a fetch request */
/* Keys of the Kafka protocol. */
#define METADATA     3
#define API_VERSIONS 18 /* the first request of each connection */

struct message kafka_message(const char *topic, rd_kafka_message_t *m)
{
    rd_kafka_timestamp_type_t type;

    return (struct message){
        .topic = topic,
        .partition = m->partition,
        .offset = m->offset,
        .timestamp_ms = rd_kafka_message_timestamp(m, &type),
        .key = m->key,
        .key_len = m->key_len,
        .value = m->payload,
        .value_len = m->len,
        .handle = m,
    };
}

/* The checksum does not cover the byte with the batch's format. Only librdkafka's text tells an
 * unknown format from a compression that this build lacks. */
bool kafka_is_damage(const rd_kafka_message_t *m)
{
    if (!m->err || !m->rkt || m->partition < 0 || m->offset < 0)
        return false;
    if (m->err == RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED)
        return strstr(rd_kafka_message_errstr(m), "MagicByte") != NULL;
    return m->err == RD_KAFKA_RESP_ERR__BAD_MSG;
}

bool kafka_is_stale_refusal(const rd_kafka_message_t *m, int64_t start)
{
    return m->err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET && m->offset >= 0 && m->offset != start;
}

/* ---- partitions ---- */

int kafka_compare_partition(const void *partition, const void *p)
{
    int32_t a = *(const int32_t *)partition;
    int32_t b = *(const int32_t *)p;

    return (a > b) - (a < b);
}

struct kafka_partition *kafka_consumer_find(const struct kafka_consumer *c, int32_t partition)
{
    return c->partition_count ? bsearch(&partition, c->partitions, c->partition_count,
                                        sizeof(*c->partitions), kafka_compare_partition)
                              : NULL;
}

void kafka_consumer_add(struct kafka_consumer *c, int32_t partition)
{
    size_t i = c->partition_count++;

    c->partitions = mem_realloc_array(c->partitions, c->partition_count, sizeof(*c->partitions));
    for (; i > 0 && c->partitions[i - 1].partition > partition; i--)
        c->partitions[i] = c->partitions[i - 1];
    c->partitions[i] =
        (struct kafka_partition){.partition = partition,
                                 .doubt = c->was_missing ? DOUBT_REFUSED : DOUBT_NONE,
                                 .next = -1,
                                 .refused = -1,
                                 .check = {.offset = -1},
                                 .stored = -1,
                                 .asked = -1,
                                 .committed = -1};
    c->client.error_code = RD_KAFKA_RESP_ERR_NO_ERROR;
}

static bool is_stopped(const struct kafka_partition *p)
{
    return p->refused >= 0 || p->damage.is_met;
}

static void release_queue(struct kafka_partition *p)
{
    if (p->queue)
        rd_kafka_queue_destroy(p->queue);
    p->queue = NULL;
}

void kafka_consumer_remove(struct kafka_consumer *c, int32_t partition)
{
    struct kafka_partition *p = kafka_consumer_find(c, partition);

    if (!p)
        return;
    kafka_consumer_release(c, &p->waiting);
    kafka_damage_forget(c, p);
    release_queue(p);
    deferred_set_release(&p->stored_deferred);
    for (c->partition_count--; p < c->partitions + c->partition_count; p++)
        *p = p[1];
}

rd_kafka_topic_partition_list_t *kafka_consumer_waiting(const struct kafka_consumer *c)
{
    rd_kafka_topic_partition_list_t *list = NULL;

    for (size_t i = 0; i < c->partition_count; i++) {
        struct kafka_partition *p = &c->partitions[i];
        rd_kafka_topic_partition_t *entry;

        if (p->next >= 0 && p->refused < 0)
            continue;
        if (!list)
            list = rd_kafka_topic_partition_list_new(1);
        entry = rd_kafka_topic_partition_list_add(list, c->topic, p->partition);
        entry->offset = p->check.offset;
        entry->opaque = &p->check.timestamp_ms;
    }
    return list;
}

void kafka_consumer_begin(struct kafka_consumer *c, int32_t partition, int64_t next)
{
    struct kafka_partition *p = kafka_consumer_find(c, partition);

    /* If its log was replaced, the choice of its start included a check. */
    p->times.checked = atomic_load(&c->changes);
    if (p->doubt != DOUBT_REPLACED)
        kafka_consumer_suspect(c, p);
    p->doubt = DOUBT_NONE;
    p->is_missing = false;
    p->times.began_ms = 0;
    kafka_consumer_release(c, &p->waiting);
    kafka_damage_forget(c, p);
    p->next = next;
    p->asked_high = 0; /* it may be that of another log */
    p->must_assign = true;
    p->refused = -1;
    p->check.offset = -1;
    p->stored = -1;
    p->committed = -1;
}

/* ---- is it still the same log? ---- */

/* Kafka may replace the log of a partition: a topic is deleted and created again at once, or a
 * broker comes back with another disk. Then librdkafka continues at the old offset, in silence. But
 * the old log cannot go without an error or the end of a connection, and librdkafka reacts to that
 * before it fetches again: it asks for metadata, or connects. Both are counted in `changes`.
 * librdkafka calls this from its own threads, for each request. */
static rd_kafka_resp_err_t on_request(rd_kafka_t *, int, const char *, int32_t, int16_t key,
                                      int16_t, int32_t, size_t, void *changes)
{
    if (key == METADATA || key == API_VERSIONS)
        atomic_fetch_add((atomic_uint *)changes, 1);
    return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static rd_kafka_resp_err_t on_new(rd_kafka_t *rk, const rd_kafka_conf_t *, void *changes, char *,
                                  size_t)
{
    return rd_kafka_interceptor_add_on_request_sent(rk, "changes", on_request, changes);
}

void kafka_count_changes(rd_kafka_conf_t *conf, atomic_uint *changes)
{
    rd_kafka_conf_interceptor_add_on_new(conf, "changes", on_new, changes);
}

/* After a pause of the process, the log may have changed without an error: nothing was sent. */
static void note_pause(struct kafka_consumer *c, int64_t now)
{
    if (c->check_asked_ms > 0 && now - c->check_asked_ms >= PAUSE_MS)
        atomic_fetch_add(&c->changes, 1);
    c->check_asked_ms = now;
}

static bool is_check_due(const struct kafka_consumer *c, const struct kafka_partition *p)
{
    if (p->times.checked != atomic_load(&c->changes))
        return c->check_asked_ms >= p->times.due_ms;
    return p->next != p->times.checked_next && c->check_asked_ms - p->times.due_ms >= CHECK_MAX_MS;
}

bool kafka_consumer_must_check_log(struct kafka_consumer *c, int32_t partition)
{
    struct kafka_partition *p = kafka_consumer_find(c, partition);

    if (!c->probe || !p || !p->queue || is_stopped(p))
        return false;
    note_pause(c, clock_now_ms());
    if (!p->times.began_ms && is_check_due(c, p) && rd_kafka_queue_length(p->queue) > 0) {
        p->times.began_ms = c->check_asked_ms;
        p->times.checking = atomic_load(&c->changes);
    }
    if (p->times.began_ms && offset_probe_pauses(c->probe, partition))
        p->times.began_ms = 0;
    return p->times.began_ms > 0;
}

void kafka_consumer_suspect(struct kafka_consumer *c, struct kafka_partition *p)
{
    p->times.checked = atomic_load(&c->changes) - 1;
}

void kafka_consumer_set_same_log(struct kafka_partition *p, bool is_same)
{
    struct check_times *w = &p->times;
    int64_t earliest = clock_now_ms() - CHECK_MIN_MS;

    if (!is_same) {
        p->doubt = DOUBT_REPLACED;
        p->refused = p->next; /* it is reported again */
        return;
    }
    w->began_ms = 0;
    w->checked = w->checking;
    w->checked_next = p->next;
    w->due_ms = (w->due_ms > earliest ? w->due_ms : earliest) + CHECK_MIN_MS;
}

/* ---- can it be read? ---- */

static void note_led(void *consumer, int32_t partition)
{
    struct kafka_partition *p = kafka_consumer_find(consumer, partition);

    if (p)
        p->is_led = true;
}

static void note_leaders(struct kafka_client *client, const char *json, size_t len)
{
    struct kafka_consumer *c = (struct kafka_consumer *)client;

    for (size_t i = 0; i < c->partition_count; i++)
        c->partitions[i].is_led = false;
    kafka_stats_each_led(json, json + len, note_led, c);
}

/* An answer with an error leaves the high watermark unknown. */
static bool is_fetch_answered(const struct kafka_consumer *c, const struct kafka_partition *p)
{
    int64_t low, high = -1;

    rd_kafka_get_watermark_offsets(c->client.rk, c->topic, p->partition, &low, &high);
    return high >= 0;
}

bool kafka_consumer_waits_for_kafka(const struct kafka_consumer *c, const struct kafka_partition *p)
{
    if (p->next < 0 || p->refused >= 0) /* for its start */
        return true;
    if (p->damage.is_met) /* for the end of the batch */
        return p->damage.range.to < 0;
    if (p->times.began_ms > 0) /* for the check of its log, unless the flow has no room to go on */
        return clock_now_ms() - c->check_asked_ms < CHECK_MAX_MS;
    if (p->is_paused || !p->queue || rd_kafka_queue_length(p->queue) > 0)
        return false;
    return !p->is_led || !is_fetch_answered(c, p);
}

/* librdkafka reports the denial once, and never its end. That report may also wait behind a check
 * of the log, which is then denied, too. */
bool kafka_consumer_check_denial(struct kafka_consumer *c)
{
    bool are_all_answered = true;

    if (c->partition_count == 0)
        return false;
    for (size_t i = 0; c->is_fetch_denied && i < c->partition_count; i++)
        are_all_answered &=
            c->partitions[i].damage.is_met || is_fetch_answered(c, &c->partitions[i]);
    if (are_all_answered)
        c->is_fetch_denied = false;
    return c->is_fetch_denied || offset_probe_is_denied(c->probe);
}

/* ---- what librdkafka fetches ---- */

/* Drops what remains from the last assignment. An error among it that the topic is missing is out
 * of date and must not set topic_was_missing. */
static void empty_queue(struct kafka_consumer *c, rd_kafka_queue_t *queue)
{
    bool was_missing = c->client.topic_was_missing;
    rd_kafka_message_t *m;

    for (size_t left = rd_kafka_queue_length(queue); left > 0; left--) {
        m = rd_kafka_consume_queue(queue, 0);
        if (m)
            rd_kafka_message_destroy(m);
    }
    c->client.topic_was_missing = was_missing;
}

/* Gets the partition's queue again before each assignment: a recreated topic has a new one. Its
 * forwarding is switched off before anything is fetched, which would go to the consumer's queue. */
static void take_queue(struct kafka_consumer *c, struct kafka_partition *p)
{
    release_queue(p);
    p->queue = rd_kafka_queue_get_partition(c->client.rk, c->topic, p->partition);
    rd_kafka_queue_forward(p->queue, NULL);
    empty_queue(c, p->queue);
    kafka_wake_on(p->queue, c->client.wake_fd);
}

static bool must_assign(const struct kafka_partition *p)
{
    return !is_stopped(p) && p->must_assign;
}

bool kafka_consumer_must_assign(const struct kafka_consumer *c)
{
    for (size_t i = 0; i < c->partition_count; i++)
        if (must_assign(&c->partitions[i]))
            return true;
    return false;
}

/* Not rd_kafka_seek_partitions: it does not work for a partition that librdkafka has given up. */
static void unassign_changed(struct kafka_consumer *c)
{
    LOCAL_LIST *list = rd_kafka_topic_partition_list_new(1);

    for (size_t i = 0; i < c->partition_count; i++)
        if (c->partitions[i].is_assigned && must_assign(&c->partitions[i]))
            rd_kafka_topic_partition_list_add(list, c->topic, c->partitions[i].partition);
    if (list->cnt > 0)
        kafka_consumer_unassign(c, list, true);
}

void kafka_consumer_assign(struct kafka_consumer *c, bool is_cooperative)
{
    LOCAL_LIST *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_error_t *error;
    rd_kafka_resp_err_t err;

    c->assigned_ms = clock_now_ms();
    if (is_cooperative)
        unassign_changed(c);
    for (size_t i = 0; i < c->partition_count; i++) {
        struct kafka_partition *p = &c->partitions[i];

        if (p->next < 0 || is_stopped(p) || (is_cooperative && !p->must_assign))
            continue;
        kafka_prefetch_resume(c, p);
        take_queue(c, p);
        rd_kafka_topic_partition_list_add(list, c->topic, p->partition)->offset = p->next;
        p->is_assigned = true;
        p->read_ms = c->assigned_ms;
        p->must_assign = p->has_answered = false;
    }
    if (is_cooperative) {
        error = rd_kafka_incremental_assign(c->client.rk, list);
        kafka_client_log_error(&c->client, EVENT_PARTITION_ASSIGN_FAILED, error);
    } else if ((err = rd_kafka_assign(c->client.rk, list))) {
        log_plain(c->client.log, EVENT_PARTITION_ASSIGN_FAILED, rd_kafka_err2str(err));
    }
}

void kafka_consumer_unassign(struct kafka_consumer *c, const rd_kafka_topic_partition_list_t *list,
                             bool is_cooperative)
{
    LOCAL_LIST *assigned = rd_kafka_topic_partition_list_new(1);
    rd_kafka_error_t *error;

    for (int i = 0; i < list->cnt; i++) {
        struct kafka_partition *p = kafka_consumer_find(c, list->elems[i].partition);

        if (!p || !p->is_assigned)
            continue;
        p->is_assigned = false;
        kafka_prefetch_resume(c, p);
        rd_kafka_topic_partition_list_add(assigned, c->topic, p->partition);
    }
    if (is_cooperative) {
        error = rd_kafka_incremental_unassign(c->client.rk, assigned);
        kafka_client_log_error(&c->client, EVENT_PARTITION_UNASSIGN_FAILED, error);
    } else {
        rd_kafka_assign(c->client.rk, NULL);
    }
}

/* ---- serving ---- */

/* Before librdkafka 2.2.0 a partition with a full queue is not fetched again for up to a second,
 * even if the queue is emptied at once: 43,000 orders per second instead of 109,000. Later versions
 * have fetch.queue.backoff.ms for this. */
static void wake_fetchers(struct kafka_consumer *c)
{
    int64_t now = clock_now_ms();
    rd_kafka_error_t *error;

    if (!c->must_wake || now - c->woken_ms < WAKE_MS)
        return;
    c->must_wake = false;
    c->woken_ms = now;
    error = kafka_wake_brokers(c->client.rk);
    kafka_client_log_error(&c->client, EVENT_KAFKA_FETCH_NOT_WOKEN, error);
}

static void note_error(struct kafka_consumer *c, rd_kafka_resp_err_t code, const char *text)
{
    c->last_error = (struct kafka_error_note){.at_ms = clock_now_ms(), .code = code};
    utf8_copy(c->last_error.text, sizeof(c->last_error.text), text);
}

/* For an error that is about no partition. The codes of the brokers are the positive ones. */
static void note_group_error(struct kafka_consumer *c, rd_kafka_resp_err_t code, const char *text)
{
    bool is_about_topic = code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART ||
                          code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED;

    note_error(c, code, text);
    if (code > 0 && !is_about_topic && c->partition_count == 0)
        c->join_error = c->last_error;
}

static void on_throttle(rd_kafka_t *, const char *, int32_t, int delay_ms, void *client)
{
    if (delay_ms > 0)
        note_error(client, RD_KAFKA_RESP_ERR_NO_ERROR,
                   format_text("a quota has throttled this client for %d ms", delay_ms).text);
}

/* If `err` is a missing permission, logs `event` with the remedy and returns true. */
static bool log_denied(const struct kafka_consumer *c, rd_kafka_resp_err_t err,
                       enum log_event_id event)
{
    bool is_group = err == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED;
    struct kafka_reason r;
    char resource[300];

    if (!is_group && err != RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
        return false;
    snprintf(resource, sizeof(resource), "%s %s", is_group ? "group" : "topic",
             is_group ? c->client.cfg->kafka.consumer_group : c->topic);
    kafka_reason_denied(&r, "READ", resource);
    log_with(c->client.log, event, r.text, LOG_TEXT("reason", r.name),
             LOG_TEXT("remedy", r.remedy));
    return true;
}

static void handle_partition_error(struct kafka_consumer *c, struct kafka_partition *p,
                                   const rd_kafka_message_t *m)
{
    note_error(c, m->err, rd_kafka_message_errstr(m));
    c->is_fetch_denied |= m->err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED;
    if (m->err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET && c->can_reset) {
        p->refused = m->offset < 0 ? p->next : m->offset;
        /* Only if it is exactly `next`, the partition may no longer reach as far as it was read:
         * another offset may come from an earlier assignment, or follow compacted records. */
        if (p->doubt == DOUBT_NONE && p->next >= 0 && p->refused == p->next)
            p->doubt = DOUBT_REFUSED;
    } else if (c->is_final(m->err)) {
        err_set(&c->failure, ERR_RUNTIME, "%s/%" PRId32 ": %s", c->topic, m->partition,
                rd_kafka_message_errstr(m));
    } else if (!log_denied(c, m->err, EVENT_KAFKA_PARTITION_ERROR)) {
        log_with(c->client.log, EVENT_KAFKA_PARTITION_ERROR, rd_kafka_message_errstr(m),
                 LOG_INT("partition", m->partition), LOG_TEXT("code", rd_kafka_err2name(m->err)));
    }
}

/* A record or an error of a partition came in the consumer's queue instead of the partition's:
 * librdkafka has replaced the partition, for instance because the topic was recreated. To lose no
 * record, the partition is assigned again at `next`. */
static void handle_stray(struct kafka_consumer *c, const rd_kafka_message_t *m)
{
    struct kafka_partition *p = kafka_consumer_find(c, m->partition);

    if (!p || !p->is_assigned)
        return; /* from an earlier assignment */
    if (p->damage.is_met)
        return;
    if (m->err && m->err != RD_KAFKA_RESP_ERR__PARTITION_EOF && !kafka_is_damage(m)) {
        handle_partition_error(c, p, m);
        return;
    }
    if (!p->must_assign)
        log_with(c->client.log, EVENT_PARTITION_MISROUTED, NULL, LOG_INT("partition", p->partition),
                 LOG_INT("offset", m->offset), LOG_INT("position", p->next));
    p->must_assign = true;
}

/* Returns 0, or -1 with `e` when the consumer cannot continue. */
static int handle_event(struct kafka_consumer *c, const rd_kafka_message_t *m, struct err *e)
{
    const char *text = rd_kafka_message_errstr(m);

    if (m->err == RD_KAFKA_RESP_ERR__FATAL) {
        char why[512];
        rd_kafka_resp_err_t cause = rd_kafka_fatal_error(c->client.rk, why, sizeof(why));

        note_group_error(c, cause, why);
        c->is_fatal = true;
        c->is_fenced = cause == RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID;
        return err_set(e, ERR_RUNTIME, "Kafka consumer is dead: %s: %s", rd_kafka_err2name(cause),
                       why);
    }
    /* As it says so, librdkafka begins to revoke the partitions. */
    c->client.topic_was_missing |= m->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
    if (m->rkt && m->partition >= 0) {
        handle_stray(c, m);
        return 0;
    }
    note_group_error(c, m->err, text);
    if (m->err == RD_KAFKA_RESP_ERR_INCONSISTENT_GROUP_PROTOCOL && c->can_switch) {
        c->must_switch = true;
        return 0;
    }
    if (c->is_final(m->err))
        return err_set(e, ERR_RUNTIME, "Kafka consumer: %s", text);
    if (log_denied(c, m->err, EVENT_KAFKA_READ_DENIED)) {
        c->is_denied = true;
        return 0;
    }
    log_with(c->client.log, EVENT_KAFKA_CONSUMER_ERROR, text,
             LOG_TEXT("code", rd_kafka_err2name(m->err)));
    kafka_client_note_error(&c->client, m->err, "Kafka consumer: ", text);
    return 0;
}

/* The topic was missing. Nothing more is read until it is known whether it is still the same: a
 * recreated one has other records at the old offsets as soon as it has grown past them. */
static void stop_reading(struct kafka_consumer *c)
{
    c->client.topic_was_missing = false;
    if (!c->probe)
        return;
    c->was_missing = true;
    for (size_t i = 0; i < c->partition_count; i++) {
        c->partitions[i].is_missing = true;
        c->partitions[i].doubt = DOUBT_REFUSED;
        c->partitions[i].refused = c->partitions[i].next;
    }
}

int kafka_consumer_serve(struct kafka_consumer *c, struct err *e)
{
    rd_kafka_message_t *m;
    int rc = 0;

    if (c->failure.kind != ERR_NONE) {
        *e = c->failure;
        return -1;
    }
    while (rc == 0 && (m = rd_kafka_consumer_poll(c->client.rk, 0))) {
        rc = handle_event(c, m, e);
        rd_kafka_message_destroy(m);
    }
    if (c->client.topic_was_missing)
        stop_reading(c);
    kafka_damage_serve(c);
    kafka_prefetch_serve(c);
    wake_fetchers(c);
    return rc;
}

/* ---- messages ---- */

/* Returns the record in `m`, or keeps it until it is ready. */
static enum fetch_result pass_on(const struct kafka_consumer *c, struct kafka_partition *p,
                                 struct message *m)
{
    if (!c->is_ready || c->is_ready(c->ready_ctx, m))
        return FETCH_MESSAGE;
    p->waiting = *m;
    return FETCH_NOTHING;
}

enum fetch_result kafka_consumer_fetch(void *self, int32_t partition, struct message *m)
{
    struct kafka_consumer *c = self;
    struct kafka_partition *p = kafka_consumer_find(c, partition);
    bool is_readable = p && p->is_assigned && !p->must_assign && !is_stopped(p) &&
                       !(c->probe && c->client.topic_was_missing);
    rd_kafka_message_t *rkm;
    bool is_end;

    if (!is_readable)
        return FETCH_NOTHING;
    if (p->waiting.handle) {
        *m = p->waiting;
        p->waiting.handle = NULL;
        return pass_on(c, p, m);
    }
    kafka_prefetch_serve(c);
    rkm = rd_kafka_consume_queue(p->queue, 0);
    kafka_prefetch_note(c, p, rkm);
    if (!rkm)
        return FETCH_NOTHING;
    p->has_answered = true;
    *m = kafka_message(c->topic, rkm);
    if (!rkm->err) {
        c->must_wake |= rd_kafka_version() < 0x020200ff;
        p->next = m->offset + 1;
        return pass_on(c, p, m);
    }
    is_end = rkm->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
    if (is_end)
        p->next = m->offset;
    else if (kafka_is_damage(rkm))
        kafka_damage_meet(c, p, rkm);
    else
        handle_partition_error(c, p, rkm);
    kafka_consumer_release(c, m);
    return is_end ? FETCH_END : FETCH_NOTHING;
}

void kafka_consumer_release(void *, struct message *m)
{
    if (m->handle)
        rd_kafka_message_destroy(m->handle);
    m->handle = NULL;
}

void kafka_read_headers(struct message *m, struct arena *arena)
{
    rd_kafka_headers_t *list;
    struct header *headers;
    const void *value;

    /* librdkafka also reports no headers for a record that has more than 100,000. */
    if (rd_kafka_message_headers(m->handle, &list))
        return;
    m->header_count = rd_kafka_header_cnt(list);
    m->headers = headers = arena_alloc(arena, m->header_count * sizeof(*headers));
    for (size_t i = 0; i < m->header_count; i++) {
        rd_kafka_header_get_all(list, i, &headers[i].name, &value, &headers[i].value_len);
        headers[i].value = value;
    }
}

void kafka_consumer_read_headers(void *, struct message *m, struct arena *arena)
{
    kafka_read_headers(m, arena);
}

/* ---- life ---- */

int kafka_consumer_open(struct kafka_consumer *c, rd_kafka_conf_t *conf, struct err *e)
{
    c->client.changes = c->probe ? &c->changes : NULL;
    c->client.on_check = note_leaders;
    if (conf)
        rd_kafka_conf_set_throttle_cb(conf, on_throttle);
    if (kafka_client_open(&c->client, RD_KAFKA_CONSUMER, conf, e) < 0)
        return -1;
    c->query = offset_query_new(c->client.rk, c->probe, c->topic, NULL, c->client.wake_fd);
    return 0;
}

void kafka_consumer_retire(struct kafka_consumer *c)
{
    kafka_client_retire(&c->client);
    offset_probe_free(c->damage_probe);
    c->damage_probe = NULL;
}

bool kafka_consumer_close(struct kafka_consumer *c)
{
    kafka_consumer_retire(c);
    if (!offset_query_free(c->query))
        return false;
    while (c->partition_count)
        kafka_consumer_remove(c, c->partitions[c->partition_count - 1].partition);
    if (!kafka_client_close(&c->client))
        return false;
    free(c->partitions);
    return true;
}
