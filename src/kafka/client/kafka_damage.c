/* A consumer's partition waits at a damaged batch, while the others go on:
 *
 *   read --kafka_damage_meet--> paused --a search reads the batch--> assigned again at `next`
 *                               paused --kafka_damage_pass--> assigned again after the batch
 *
 * Only the searches try the batch again, with their own client. With an eager protocol, each new
 * assignment would make the consumer fetch all its other partitions again. */

#include "kafka/client/kafka_consumer.h"
#include "record/log/log_event.h"

#define FIRST_PAUSE_MS 2000
#define MAX_PAUSE_MS   15000

void kafka_damage_meet(struct kafka_consumer *c, struct kafka_partition *p,
                       const rd_kafka_message_t *m)
{
    const struct damaged_range range = damage_search_range(m, p->next);

    p->damage =
        (struct partition_damage){.is_met = true,
                                  .range = range,
                                  .search = damage_search_begin(&range),
                                  .pause = {.first_ms = FIRST_PAUSE_MS, .max_ms = MAX_PAUSE_MS}};
    kafka_prefetch_pause(c, p);
    if (!c->damage_probe)
        c->damage_probe = offset_probe_new_for_search(c->client.cfg, c->topic, c->client.wake_fd);
    log_with(c->client.log, EVENT_KAFKA_PARTITION_ERROR, damaged_range_words(&range, c->topic).text,
             LOG_INT("partition", p->partition), LOG_TEXT("code", rd_kafka_err2name(m->err)));
}

void kafka_damage_forget(const struct kafka_consumer *c, struct kafka_partition *p)
{
    offset_probe_cancel(c->damage_probe, p->partition);
    p->damage = (struct partition_damage){0};
}

static void read_on(const struct kafka_consumer *c, struct kafka_partition *p)
{
    kafka_damage_forget(c, p);
    p->must_assign = true;
}

static void serve_partition(const struct kafka_consumer *c, struct kafka_partition *p)
{
    struct partition_damage *d = &p->damage;

    if (clock_now_ms() < d->due_ms)
        return;
    if (d->due_ms > 0)
        d->search = damage_search_begin(&d->range);
    d->due_ms = 0;
    if (!damage_search_turn(&d->search, c->damage_probe))
        return;
    if (d->search.range.to == d->range.from) {
        read_on(c, p);
        return;
    }
    if (d->search.range.to >= 0)
        d->range = d->search.range;
    d->is_confirmed = true;
    d->due_ms = clock_now_ms() + backoff_next(&d->pause);
}

void kafka_damage_serve(struct kafka_consumer *c)
{
    for (size_t i = 0; c->damage_probe && i < c->partition_count; i++)
        if (c->partitions[i].damage.is_met)
            serve_partition(c, &c->partitions[i]);
}

const struct damaged_range *kafka_damage_find(void *self, int32_t partition)
{
    const struct kafka_partition *p = kafka_consumer_find(self, partition);

    return p && p->damage.is_confirmed && p->refused < 0 ? &p->damage.range : NULL;
}

void kafka_damage_pass(void *self, int32_t partition)
{
    struct kafka_partition *p = kafka_consumer_find(self, partition);

    p->next = p->damage.range.to;
    read_on(self, p);
}
