#include "monitor/orders/life.h"

#include <assert.h>
#include <string.h>
#include <sys/param.h>

#include "base/rng.h"

#define YEAR_2001_MS INT64_C(978307200000) /* an earlier record has no real time */
#define ARRIVAL_MS   2000                  /* within this time, the order of arrival decides */

struct life_event life_event_of(const struct journal_line *line, const struct journal_order *order,
                                uint8_t status)
{
    bool is_redriven = line->first_timestamp_ms > 0;
    int64_t record_ms = is_redriven ? line->first_timestamp_ms : line->kafka_timestamp_ms;
    int64_t at_ms = line->timestamp_ms - line->latency_ms;

    record_ms = MIN(record_ms < YEAR_2001_MS ? INT64_MAX : record_ms, line->timestamp_ms);
    at_ms = MIN(MAX(at_ms, 0), record_ms);
    return (struct life_event){
        .at_ms = at_ms,
        .delay_ms = (uint32_t)MIN(record_ms - at_ms, UINT32_MAX),
        .offset = (uint32_t)line->offset,
        .partition_hash =
            (uint16_t)rng_hash((uint64_t)line->partition + 1, line->topic.text, line->topic.len),
        .status = status,
        .is_refused = line->is_failed && !line->has_null_value,
        .is_deletion = line->has_null_value,
        .is_redriven = is_redriven,
        .has_total = order->has_total,
        .has_customer = *order->customer != '\0',
    };
}

bool life_is_step(const struct life_event *e)
{
    return e->status != LIFE_NO_STATUS || e->is_refused || e->is_deletion;
}

int64_t life_time(const struct life_event *e)
{
    return e->at_ms + e->shift_ms;
}

/* ---- which event is the latest ---- */

/* Compares numbers of which the upper bits were cut. */
static bool is_later(uint32_t a, uint32_t b)
{
    return (int32_t)(a - b) > 0;
}

static struct life_event *item(const void *items, size_t size, size_t i)
{
    return (struct life_event *)((char *)(uintptr_t)items + i * size);
}

bool life_has_one_time(const void *items, size_t count, size_t size)
{
    const struct life_event *first = NULL;
    size_t steps = 0;

    for (size_t i = 0; i < count; i++) {
        const struct life_event *e = item(items, size, i);

        if (!life_is_step(e))
            continue;
        if (steps++ == 0)
            first = e;
        else if (e->at_ms != first->at_ms)
            return false;
    }
    return steps > 1 || (first && first->had_one_time);
}

/* Returns how much later than `e` its partition had an earlier record, within ARRIVAL_MS. */
static uint32_t overtaken_by(const struct life_event *e, const void *items, size_t count,
                             size_t size, bool by_record)
{
    int64_t at_ms = e->at_ms + (by_record ? e->delay_ms : 0);
    int64_t latest_ms = at_ms;

    for (size_t i = 0; i < count && !e->is_redriven; i++) {
        const struct life_event *other = item(items, size, i);
        int64_t ms = other->at_ms + (by_record ? other->delay_ms : 0);

        if (ms > latest_ms && ms < at_ms + ARRIVAL_MS &&
            other->partition_hash == e->partition_hash && is_later(e->offset, other->offset) &&
            life_is_step(other) && !other->is_redriven)
            latest_ms = ms;
    }
    return (uint32_t)(latest_ms - at_ms);
}

static bool happened_before(const struct life_event *a, const struct life_event *b)
{
    int64_t ms = life_time(a) - life_time(b);

    if (ms == 0 && a->partition_hash == b->partition_hash)
        return is_later(b->offset, a->offset);
    if (ms == 0)
        ms = a->at_ms + a->delay_ms - b->at_ms - b->delay_ms;
    return ms ? ms < 0 : a->partition_hash < b->partition_hash;
}

void life_sort(void *items, size_t count, size_t size)
{
    bool by_record = life_has_one_time(items, count, size);
    _Alignas(8) char moved[1024];

    assert(size <= sizeof(moved));
    for (size_t i = 0; i < count; i++) {
        struct life_event *e = item(items, size, i);

        e->shift_ms =
            (by_record ? e->delay_ms : 0) + overtaken_by(e, items, count, size, by_record);
    }
    /* They are nearly sorted, and equal ones must keep their order. */
    for (size_t i = 1; i < count; i++) {
        size_t at = i;

        while (at > 0 && happened_before(item(items, size, i), item(items, size, at - 1)))
            at--;
        if (at == i)
            continue;
        memcpy(moved, item(items, size, i), size);
        memmove(item(items, size, at + 1), item(items, size, at), (i - at) * size);
        memcpy(item(items, size, at), moved, size);
    }
}

struct life_details life_details(const void *items, size_t count, size_t size)
{
    struct life_details at = {-1, -1};

    for (int i = 0; i < (int)count; i++) {
        const struct life_event *e = item(items, size, (size_t)i);

        at.total = e->has_total ? i : at.total;
        at.customer = e->has_customer ? i : at.customer;
    }
    return at;
}

/* ---- where the order is ---- */

struct life_stay life_follow(const void *items, size_t count, size_t size,
                             void (*on_step)(void *self, const struct life_stay *from,
                                             const struct life_stay *to),
                             void *self)
{
    struct life_stay stay = {.status = LIFE_NO_STATUS};
    struct life_stay refused = stay; /* the first refused event: people ask about it, too */
    uint16_t steps = 0;

    for (size_t i = 0; i < count; i++) {
        const struct life_event *e = item(items, size, i);
        struct life_stay next = {life_time(e), e->status, true, false, (uint16_t)i, steps};

        stay.is_refused = e->is_refused;
        if (e->is_deletion)
            stay = refused = (struct life_stay){.status = LIFE_NO_STATUS};
        else if (e->is_refused && !refused.is_there && e->status != LIFE_NO_STATUS)
            refused = next;
        if (e->is_deletion || e->is_refused ||
            (stay.is_there && (e->status == LIFE_NO_STATUS || e->status == stay.status)))
            continue;
        if (on_step)
            on_step(self, &stay, &next);
        steps++;
        stay = next;
    }
    if (!stay.is_there && refused.is_there) {
        refused.is_refused = true;
        return refused;
    }
    return stay;
}
