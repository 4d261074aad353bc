#include "kafka/onlooker/kafka_scan.h"

#include <stdlib.h>

#include "base/stop.h"
#include "kafka/client/damage_search.h"
#include "kafka/client/kafka_ask.h"

#define POLL_MS 100

/* Of a sample, partitions without a leader are left out: nobody can read them now. */
static rd_kafka_resp_err_t find_ends(const struct kafka_scan *s, int timeout_ms,
                                     rd_kafka_topic_partition_list_t **ends)
{
    int count;
    rd_kafka_resp_err_t err =
        kafka_ask_topic(s->rk, s->topic, timeout_ms, &count, s->newest ? ends : NULL);

    if (err)
        return err;
    if (!*ends)
        *ends = kafka_all_partitions(s->topic, count);
    return kafka_find_offsets(s->rk, *ends, RD_KAFKA_OFFSET_END, timeout_ms);
}

static rd_kafka_resp_err_t begin(struct kafka_scan *s, int timeout_ms,
                                 const rd_kafka_topic_partition_list_t *ends)
{
    rd_kafka_resp_err_t err = RD_KAFKA_RESP_ERR_NO_ERROR;

    s->position = rd_kafka_topic_partition_list_copy(ends);
    if (!s->newest)
        err = kafka_find_offsets_or_first(s->rk, s->position, s->since_ms > 0 ? s->since_ms : 0,
                                          timeout_ms);
    for (int i = 0; i < ends->cnt; i++) {
        int64_t end = ends->elems[i].offset;
        int64_t share = s->newest / ends->cnt + (i < s->newest % ends->cnt);

        if (s->newest)
            s->position->elems[i].offset = end > share ? end - share : 0;
        else if (s->position->elems[i].offset < 0)
            s->position->elems[i].offset = end;
    }
    if (!err)
        err = rd_kafka_assign(s->rk, s->position);
    if (err)
        kafka_drop_list(&s->position);
    return err;
}

static void note_damage(struct kafka_scan *s, const struct damaged_range *d)
{
    ARRAY_EACH (known, &s->damaged) {
        if (known->partition == d->partition && known->from <= d->from && known->to == d->to)
            return;
    }
    *array_add(&s->damaged) = *d;
}

/* If the end of the batch is not found, the next scan meets the batch again. */
static rd_kafka_resp_err_t pass_damage(struct kafka_scan *s, const rd_kafka_message_t *m,
                                       bool *has_passed)
{
    rd_kafka_topic_partition_t *at =
        rd_kafka_topic_partition_list_find(s->position, s->topic, m->partition);
    struct damaged_range d;
    rd_kafka_resp_err_t err;

    if (!at) /* of an earlier assignment */
        return RD_KAFKA_RESP_ERR_NO_ERROR;
    d = damage_search_range(m, at->offset);
    rd_kafka_assign(s->rk, NULL);
    damage_search_run(&d, s->cfg, s->topic);
    if (d.to > d.from) {
        at->offset = d.to;
        *has_passed = true;
        note_damage(s, &d);
    }
    err = rd_kafka_assign(s->rk, s->position);
    return d.to < 0 ? RD_KAFKA_RESP_ERR__BAD_MSG : err;
}

/* After a damaged batch, librdkafka may fetch an offset that it has read from the damage. The reset
 * to the beginning that follows can take effect after our next assignment. */
static bool is_moved_back(const struct kafka_scan *s, const rd_kafka_message_t *m)
{
    const rd_kafka_topic_partition_t *at;

    if (m->err || s->damaged.count == 0)
        return false;
    at = rd_kafka_topic_partition_list_find(s->position, s->topic, m->partition);
    return at && m->offset < at->offset;
}

static rd_kafka_resp_err_t assign_again(const struct kafka_scan *s)
{
    rd_kafka_assign(s->rk, NULL);
    return rd_kafka_assign(s->rk, s->position);
}

/* Returns an error that lasts. The end of a partition comes as an error, too: there may be the
 * marker of a transaction. */
static rd_kafka_resp_err_t take_message(struct kafka_scan *s, rd_kafka_message_t *m)
{
    bool is_read = !m->err || m->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
    rd_kafka_topic_partition_t *at = NULL;

    if (is_read && s->newest) /* only a sample lacks some partitions */
        at = rd_kafka_topic_partition_list_find(s->position, s->topic, m->partition);
    else if (is_read && m->partition < s->position->cnt)
        at = &s->position->elems[m->partition];
    if (at)
        at->offset = m->offset + !m->err;
    if (at && !m->err) {
        struct message record = kafka_message(s->topic, m);

        arena_reset(&s->arena);
        kafka_read_headers(&record, &s->arena);
        s->take(s->ctx, &record);
    }
    return m->err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED ||
                   m->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART ||
                   m->err == RD_KAFKA_RESP_ERR__AUTHENTICATION
               ? m->err
               : RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t kafka_scan(struct kafka_scan *s, int timeout_ms)
{
    LOCAL_LIST *ends = NULL;
    rd_kafka_resp_err_t err = find_ends(s, timeout_ms, &ends);
    int64_t deadline = clock_now_ms() + timeout_ms;

    /* The topic ends before what was read, since it was created again, or has grown. */
    for (int i = 0; !err && s->position && i < ends->cnt; i++)
        if (s->position->cnt != ends->cnt || s->position->elems[i].offset > ends->elems[i].offset)
            kafka_drop_list(&s->position);
    if (!err && !s->position)
        err = begin(s, timeout_ms, ends);
    for (int i = 0; !err && i < ends->cnt;) {
        rd_kafka_message_t *m = NULL;
        bool has_advanced;

        if (s->position->elems[i].offset >= ends->elems[i].offset)
            i++;
        else if (clock_now_ms() >= deadline || stop_count() > 0)
            err = RD_KAFKA_RESP_ERR__TIMED_OUT;
        else
            m = rd_kafka_consumer_poll(s->rk, POLL_MS);
        if (!m)
            continue;
        has_advanced = !m->err;
        if (kafka_is_damage(m))
            err = pass_damage(s, m, &has_advanced);
        else if (is_moved_back(s, m))
            err = assign_again(s);
        else
            err = take_message(s, m);
        if (has_advanced)
            deadline = clock_now_ms() + timeout_ms;
        rd_kafka_message_destroy(m);
    }
    return err;
}

void kafka_scan_release(struct kafka_scan *s)
{
    kafka_drop_list(&s->position);
    arena_release(&s->arena);
    free(s->damaged.items);
}
