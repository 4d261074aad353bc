#include "kafka/client/kafka_ask.h"
#include "kafka/client/kafka_consumer.h"
#include "record/log/log_event.h"

/* Limits the memory for records that a consumer has fetched ahead, of all its partitions together
 * (consumer.room_bytes): invariant 7 of docs/reference/internals.md. librdkafka has a limit for
 * each queue only, and exceeds it by whole batches, which may be large when decompressed: with a
 * thousand partitions and batches of 1 MB this is a gigabyte.
 *
 * Above the limit, partitions whose queue librdkafka would fill next are paused. So are partitions
 * that nobody reads, for instance while a record is retried: pausing one drops its queue, and the
 * records are fetched again later. When half of the limit is free, the paused partitions that are
 * being read are resumed in turn. */

#define CHECK_MS        10
#define UNREAD_MS       5000 /* after this time without a read, a partition counts as not read */
#define ANSWER_MS       1000 /* how long a resumed partition may take to get records */
#define RECORD_OVERHEAD 384  /* librdkafka's memory for each record in a queue, in bytes */
#define RECORD_GUESS    1024 /* a record's bytes until one was seen */

/* All queues together, in bytes. */
struct room {
    size_t queued;
    size_t expected; /* for partitions that were just resumed */
    bool is_wanted;  /* a paused partition is being read */
};

static size_t record_bytes(const struct kafka_partition *p)
{
    return p->record_bytes ? p->record_bytes : RECORD_GUESS;
}

/* Whether librdkafka would fetch more for the partition's queue. */
static bool is_refilled(const struct kafka_consumer *c, const struct kafka_partition *p)
{
    size_t records = rd_kafka_queue_length(p->queue);

    return records < c->refill_records && records * record_bytes(p) < c->refill_bytes;
}

static bool is_read(const struct kafka_consumer *c, const struct kafka_partition *p)
{
    return !p->damage.is_met && c->room_checked_ms - p->read_ms < UNREAD_MS;
}

static struct room measure(struct kafka_consumer *c)
{
    struct room room = {0};

    for (size_t i = 0; i < c->partition_count; i++) {
        const struct kafka_partition *p = &c->partitions[i];
        size_t bytes;

        if (p->is_paused && is_read(c, p))
            room.is_wanted = true;
        if (!p->is_assigned || p->is_paused)
            continue;
        bytes = rd_kafka_queue_length(p->queue) * (record_bytes(p) + RECORD_OVERHEAD);
        room.queued += bytes;
        if (bytes > c->room_largest)
            c->room_largest = bytes;
        if (p->resumed_ms > 0 && c->room_checked_ms - p->resumed_ms < ANSWER_MS)
            room.expected += c->room_largest;
    }
    return room;
}

static void set_paused(struct kafka_consumer *c, struct kafka_partition *p, bool is_paused)
{
    LOCAL_LIST *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_resp_err_t err;

    p->is_paused = is_paused;
    kafka_consumer_suspect(c, p);
    rd_kafka_topic_partition_list_add(list, c->topic, p->partition);
    err = is_paused ? rd_kafka_pause_partitions(c->client.rk, list)
                    : rd_kafka_resume_partitions(c->client.rk, list);
    if (err)
        log_plain(c->client.log, EVENT_PARTITION_PAUSE_FAILED, rd_kafka_err2str(err));
}

static void pause_some(struct kafka_consumer *c)
{
    for (size_t i = 0; i < c->partition_count; i++) {
        struct kafka_partition *p = &c->partitions[i];

        if (p->is_assigned && !p->is_paused &&
            (!is_read(c, p) || (c->room_is_full && is_refilled(c, p))))
            set_paused(c, p, true);
    }
}

void kafka_prefetch_note(struct kafka_consumer *c, struct kafka_partition *p,
                         const rd_kafka_message_t *m)
{
    size_t bytes;

    p->read_ms = c->room_checked_ms;
    if (!m)
        return;
    p->resumed_ms = 0;
    if (m->err)
        return;
    bytes = m->key_len + m->len;
    p->record_bytes = p->record_bytes ? (15 * p->record_bytes + bytes) / 16 : bytes;
    if (c->room_is_full && !p->is_paused && is_refilled(c, p))
        set_paused(c, p, true);
}

/* Resumes paused partitions in turn, until half of the limit is in use. */
static void resume_some(struct kafka_consumer *c, const struct room *room)
{
    size_t bytes = room->queued + room->expected;

    for (size_t i = 0; i < c->partition_count && bytes <= c->room_bytes / 2; i++) {
        struct kafka_partition *p = &c->partitions[c->room_next++ % c->partition_count];

        if (!p->is_paused || !is_read(c, p))
            continue;
        set_paused(c, p, false);
        p->resumed_ms = c->room_checked_ms;
        bytes += c->room_largest;
        c->must_wake = true;
    }
}

void kafka_prefetch_serve(struct kafka_consumer *c)
{
    int64_t now = clock_now_ms();
    struct room room;

    if (c->room_bytes == 0 || now - c->room_checked_ms < CHECK_MS)
        return;
    c->room_checked_ms = now;
    room = measure(c);
    c->room_is_full = room.queued > c->room_bytes;
    if (c->room_is_full || (room.is_wanted && room.queued > c->room_bytes / 2))
        pause_some(c);
    else
        resume_some(c, &room);
}

void kafka_prefetch_resume(struct kafka_consumer *c, struct kafka_partition *p)
{
    if (p->is_paused)
        set_paused(c, p, false);
}

void kafka_prefetch_pause(struct kafka_consumer *c, struct kafka_partition *p)
{
    if (!p->is_paused)
        set_paused(c, p, true);
}
