#include "story/sequence.h"

#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/stable_hash.h"
#include "story/refusal.h"

uint64_t sequence_partition_hash(const char *topic, int64_t partition)
{
    return stable_hash(stable_hash_number((uint64_t)partition), topic, strlen(topic));
}

static int32_t latest_epoch(const struct topic *topic, int64_t partition)
{
    int32_t epoch = 0;

    ARRAY_EACH (log, &topic->logs) {
        if ((*log)->partition == partition && (*log)->epoch > epoch)
            epoch = (*log)->epoch;
    }
    return epoch;
}

/* A record that was sent again keeps the place of its first writing. If the journal lacks the
 * record, its dead letter may name that place, and otherwise counts with its own. */
struct sequence sequence_of(const struct fact *f, const char *id)
{
    const struct topic *topic = f->log->topic;
    struct record_place place = fact_place(f);
    int32_t epoch = f->log->epoch;

    if (f->first_ms && f->first_offset >= 0) {
        place = (struct record_place){place.topic, f->first_partition, f->first_offset};
    } else if (f->kind == FACT_COPY && f->source && f->refusal && f->refusal->origin) {
        topic = f->source;
        place = f->detail->other;
        epoch = latest_epoch(topic, place.partition);
    }
    return (struct sequence){.order = id ? stable_hash(0, id, strlen(id)) : 0,
                             .partition =
                                 sequence_partition_hash(topic->facts.name, place.partition),
                             .epoch = epoch,
                             .rank = topic_rules_of(topic)->rank,
                             .offset = place.offset,
                             .ms = fact_first_ms(f)};
}

int sequence_compare_places(const struct sequence *a, const struct sequence *b)
{
    if (a->order != b->order)
        return COMPARE(a->order, b->order);
    if (a->partition != b->partition)
        return COMPARE(a->partition, b->partition);
    if (a->epoch != b->epoch)
        return COMPARE(a->epoch, b->epoch);
    return COMPARE(a->offset, b->offset);
}

int sequence_compare_times(const struct sequence *a, const struct sequence *b)
{
    if (a->order == b->order && a->ms != b->ms)
        return COMPARE(a->ms, b->ms);
    if (a->order == b->order && a->rank != b->rank)
        return COMPARE(a->rank, b->rank);
    return sequence_compare_places(a, b);
}

void sequence_follow(struct sequence *s, const struct sequence *before)
{
    if (s->order == before->order && s->partition == before->partition)
        s->ms = MAX(s->ms, before->ms);
}
