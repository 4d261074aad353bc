/* Kafka has no request for one record. So this reads each partition from its first wanted offset to
 * its last one, and jumps over the long stretches in which nothing is wanted.
 *
 * It does not use cluster_reader, which replaces the user's isolation.level, fetches only 256 KB at
 * a time, and stops a partition at each error and each new connection. */

#include "kafka/onlooker/kafka_originals.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/stop.h"
#include "kafka/client/damage_search.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/client/kafka_login.h"

#define POLL_MS      5
#define JUMP_OFFSETS 20000 /* a jump throws away what was fetched ahead, so it must be worth it */

/* The places [next, end) of the request are yet to be read in this partition. */
struct wanted {
    int32_t partition;
    size_t next, end;
};

struct reading {
    const struct originals_request *request;
    const struct config *cfg;
    rd_kafka_t *rk;
    int timeout_ms;
    struct wanted *partitions; /* by their numbers */
    int partition_count;
    size_t remaining;
    struct arena arena;
};

static bool is_gone(rd_kafka_resp_err_t err)
{
    return kafka_is_denied(err) || err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
}

static int64_t next_offset(const struct reading *r, const struct wanted *w)
{
    return r->request->places[w->next].offset;
}

/* Gives up the places before this offset. */
static void skip_to(struct reading *r, struct wanted *w, int64_t offset)
{
    for (; w->next < w->end && next_offset(r, w) < offset; w->next++)
        r->remaining--;
}

/* ---- where to read ---- */

static rd_kafka_topic_partition_list_t *list_remaining(const struct reading *r)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);

    for (const struct wanted *w = r->partitions; w < r->partitions + r->partition_count; w++)
        if (w->next < w->end)
            rd_kafka_topic_partition_list_add(list, r->request->topic, w->partition)->offset =
                next_offset(r, w);
    return list;
}

static void sort_into_partitions(struct reading *r)
{
    r->partitions = mem_alloc_array((size_t)r->partition_count, sizeof(*r->partitions));
    for (size_t i = 0; i < r->request->count; i++) {
        int32_t partition = r->request->places[i].partition;
        struct wanted *w;

        if (partition < 0 || partition >= r->partition_count)
            continue;
        w = &r->partitions[partition];
        if (w->end == 0)
            *w = (struct wanted){partition, i, i};
        w->end++;
        r->remaining++;
    }
}

/* Reading at an offset that a partition does not have would begin at its first record. */
static rd_kafka_resp_err_t keep_existing(struct reading *r)
{
    LOCAL_LIST *lows = list_remaining(r);
    LOCAL_LIST *highs = list_remaining(r);
    rd_kafka_resp_err_t err =
        kafka_find_offsets(r->rk, lows, RD_KAFKA_OFFSET_BEGINNING, r->timeout_ms);

    if (!err)
        err = kafka_find_offsets(r->rk, highs, RD_KAFKA_OFFSET_END, r->timeout_ms);
    for (int i = 0; !err && i < lows->cnt; i++) {
        struct wanted *w = &r->partitions[lows->elems[i].partition];

        skip_to(r, w, lows->elems[i].offset);
        for (; w->next < w->end && r->request->places[w->end - 1].offset >= highs->elems[i].offset;
             w->end--)
            r->remaining--;
    }
    return err;
}

static rd_kafka_resp_err_t code_of(rd_kafka_error_t *error)
{
    rd_kafka_resp_err_t err = error ? rd_kafka_error_code(error) : RD_KAFKA_RESP_ERR_NO_ERROR;

    if (error)
        rd_kafka_error_destroy(error);
    return err;
}

static rd_kafka_resp_err_t stop_partition(const struct reading *r, const struct wanted *w)
{
    LOCAL_LIST *list = rd_kafka_topic_partition_list_new(1);

    rd_kafka_topic_partition_list_add(list, r->request->topic, w->partition);
    return code_of(rd_kafka_incremental_unassign(r->rk, list));
}

/* Begins at the partition's next wanted offset, if it has one. */
static rd_kafka_resp_err_t start_partition(const struct reading *r, const struct wanted *w)
{
    LOCAL_LIST *list = rd_kafka_topic_partition_list_new(1);

    if (w->next == w->end)
        return RD_KAFKA_RESP_ERR_NO_ERROR;
    rd_kafka_topic_partition_list_add(list, r->request->topic, w->partition)->offset =
        next_offset(r, w);
    return code_of(rd_kafka_incremental_assign(r->rk, list));
}

static rd_kafka_resp_err_t jump(const struct reading *r, const struct wanted *w)
{
    rd_kafka_resp_err_t err = stop_partition(r, w);

    return err ? err : start_partition(r, w);
}

/* ---- reading ---- */

static void take_record(struct reading *r, struct wanted *w, rd_kafka_message_t *m)
{
    struct message record = kafka_message(r->request->topic, m);

    arena_reset(&r->arena);
    kafka_read_headers(&record, &r->arena);
    for (; w->next < w->end && next_offset(r, w) == m->offset; w->next++, r->remaining--)
        r->request->take(r->request->ctx, w->next, &record);
}

/* The search begins at the next wanted record, which may lie after the batch. */
static rd_kafka_resp_err_t pass_damage(struct reading *r, const rd_kafka_message_t *m)
{
    struct wanted *w = &r->partitions[m->partition];
    struct damaged_range d;
    rd_kafka_resp_err_t err;
    size_t first;

    if (w->next == w->end)
        return RD_KAFKA_RESP_ERR_NO_ERROR;
    err = stop_partition(r, w);
    if (err)
        return err;
    d = damage_search_range(m, next_offset(r, w));
    damage_search_run(&d, r->cfg, r->request->topic);
    if (d.to < 0)
        return RD_KAFKA_RESP_ERR__BAD_MSG;
    skip_to(r, w, d.from);
    first = w->next;
    skip_to(r, w, d.to);
    if (w->next > first)
        r->request->note_damage(r->request->ctx, first, w->next, &d);
    return start_partition(r, w);
}

/* Returns an error that lasts. Compaction may have removed a wanted record, also the last one. */
static rd_kafka_resp_err_t take_message(struct reading *r, rd_kafka_message_t *m)
{
    struct wanted *w;
    size_t before = r->remaining;

    if (m->err && m->err != RD_KAFKA_RESP_ERR__PARTITION_EOF)
        return is_gone(m->err) ? m->err : RD_KAFKA_RESP_ERR_NO_ERROR;
    w = &r->partitions[m->partition];
    skip_to(r, w, m->offset);
    if (!m->err && w->next < w->end && next_offset(r, w) == m->offset)
        take_record(r, w, m);
    if (r->remaining == before || r->remaining == 0)
        return RD_KAFKA_RESP_ERR_NO_ERROR;
    if (w->next == w->end || next_offset(r, w) - m->offset > JUMP_OFFSETS)
        return jump(r, w);
    return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static rd_kafka_resp_err_t read_wanted(struct reading *r)
{
    LOCAL_LIST *list = list_remaining(r);
    rd_kafka_resp_err_t err = code_of(rd_kafka_incremental_assign(r->rk, list));
    int64_t deadline = clock_now_ms() + r->timeout_ms;

    while (!err && r->remaining > 0) {
        size_t before = r->remaining;
        rd_kafka_message_t *m;

        if (stop_count() > 0 || clock_now_ms() >= deadline)
            return RD_KAFKA_RESP_ERR__TIMED_OUT;
        m = rd_kafka_consumer_poll(r->rk, POLL_MS);
        if (!m) { /* after a full queue, or a jump, librdkafka would sleep for up to a second */
            code_of(kafka_wake_brokers(r->rk));
            continue;
        }
        err = kafka_is_damage(m) ? pass_damage(r, m) : take_message(r, m);
        if (!m->err || r->remaining < before)
            deadline = clock_now_ms() + r->timeout_ms;
        rd_kafka_message_destroy(m);
    }
    return err;
}

static int read_originals(void *self, const struct originals_request *request, struct err *e)
{
    const struct kafka_originals *o = self;
    struct reading r = {.request = request,
                        .cfg = o->cfg,
                        .rk = kafka_guest_new_small(o->cfg, o->group, e),
                        .timeout_ms = o->timeout_ms};
    rd_kafka_resp_err_t err;

    if (!r.rk)
        return -1;
    err = kafka_ask_topic(r.rk, request->topic, r.timeout_ms, &r.partition_count, NULL);
    if (!err) {
        sort_into_partitions(&r);
        err = keep_existing(&r);
    }
    if (!err && r.remaining > 0)
        err = read_wanted(&r);
    rd_kafka_assign(r.rk, NULL);
    kafka_close(r.rk);
    free(r.partitions);
    arena_release(&r.arena);
    if (err && !is_gone(err))
        return err_set(e, ERR_RUNTIME, "topic %s: %s", request->topic, rd_kafka_err2str(err));
    return 0;
}

struct originals kafka_originals_port(struct kafka_originals *o)
{
    return (struct originals){.self = o, .read = read_originals};
}
