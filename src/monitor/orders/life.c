#include "monitor/orders/life.h"

#include <assert.h>
#include <string.h>
#include <sys/param.h>

#include "base/stable_hash.h"

#define YEAR_2001_MS INT64_C(978307200000) /* an earlier record has no real time */
#define ARRIVAL_MS   2000                  /* within this time, the order of arrival decides */

struct life_event life_event_of(const struct journal_line *line, const struct journal_order *order,
                                uint8_t status, bool is_final)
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
            (uint16_t)stable_hash((uint64_t)line->partition + 1, line->topic.text, line->topic.len),
        .status = status & 0x7fU,
        .is_watched = line->is_watched,
        .is_refused = line->is_failed && !line->has_null_value,
        .is_deletion = line->has_null_value,
        .is_redriven = is_redriven,
        .is_final = is_final,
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

/* The time of an event before it is compared with others. */
static int64_t plain_time(const struct life_event *e, bool by_record)
{
    return e->at_ms + (by_record ? e->delay_ms : 0);
}

/* True if the offsets tell which of the two was written first. A redriven record has lost its
 * place. */
static bool have_an_order(const struct life_event *a, const struct life_event *b)
{
    return a->partition_hash == b->partition_hash && !a->is_redriven && !b->is_redriven;
}

/* Returns how much later than `e` its partition had an earlier record, within ARRIVAL_MS. */
static uint32_t overtaken_by(const struct life_event *e, const void *items, size_t count,
                             size_t size, bool by_record)
{
    int64_t at_ms = plain_time(e, by_record);
    int64_t latest_ms = at_ms;

    for (size_t i = 0; i < count; i++) {
        const struct life_event *other = item(items, size, i);
        int64_t ms = plain_time(other, by_record);

        if (ms > latest_ms && ms < at_ms + ARRIVAL_MS && have_an_order(e, other) &&
            is_later(e->offset, other->offset) && life_is_step(other))
            latest_ms = ms;
    }
    return (uint32_t)(latest_ms - at_ms);
}

/* How much later than at its own time the event happened, whatever its status is. */
static uint32_t plain_shift(const struct life_event *e, const void *items, size_t count,
                            size_t size, bool by_record)
{
    return (by_record ? e->delay_ms : 0) + overtaken_by(e, items, count, size, by_record);
}

static uint64_t place_of(const struct life_event *e)
{
    return (uint64_t)e->partition_hash << 32 | e->offset;
}

static bool is_open_status(const struct life_event *e)
{
    return !e->is_final && e->status != LIFE_NO_STATUS;
}

static bool reopens(const struct life_event *e, const struct life_event *final, bool by_record)
{
    return is_later(e->offset, final->offset) &&
           plain_time(e, by_record) >= plain_time(final, by_record);
}

/* Moves `e` behind `other`, unless it is there. At the same time, the later record is behind. */
static void move_behind(struct life_event *e, const struct life_event *other)
{
    int64_t shift_ms = life_time(other) + is_later(other->offset, e->offset) - e->at_ms;

    if (shift_ms <= e->shift_ms)
        return;
    e->shift_ms = (uint32_t)MIN(shift_ms, UINT32_MAX);
    e->is_moved = true;
}

/* Moves an event with a final status behind the events of its partition that do not reopen the
 * order, and then those that do behind it. */
static void place_final(struct life_event *final, void *items, size_t count, size_t size,
                        bool by_record)
{
    for (size_t i = 0; i < count; i++) {
        const struct life_event *e = item(items, size, i);

        if (is_open_status(e) && have_an_order(e, final) && !reopens(e, final, by_record))
            move_behind(final, e);
    }
    for (size_t i = 0; i < count; i++) {
        struct life_event *e = item(items, size, i);

        if (is_open_status(e) && have_an_order(e, final) && reopens(e, final, by_record))
            move_behind(e, final);
    }
}

/* Places the events with a final status in the order of their offsets, so that the result does not
 * depend on the order in which the journals were read. */
static void place_finals(void *items, size_t count, size_t size, bool by_record)
{
    const struct life_event *last = NULL;

    for (;;) {
        struct life_event *next = NULL;

        for (size_t i = 0; i < count; i++) {
            struct life_event *e = item(items, size, i);

            if (e->is_final && (!last || place_of(e) > place_of(last)) &&
                (!next || place_of(e) < place_of(next)))
                next = e;
        }
        if (!next)
            return;
        place_final(next, items, count, size, by_record);
        last = next;
    }
}

static bool happened_before(const struct life_event *a, const struct life_event *b)
{
    int64_t ms = life_time(a) - life_time(b);

    if (ms == 0 && a->partition_hash == b->partition_hash)
        return is_later(b->offset, a->offset);
    if (ms == 0)
        ms = a->at_ms + a->delay_ms - b->at_ms - b->delay_ms;
    if (ms == 0 && a->is_final != b->is_final) /* a service has answered within a millisecond */
        return b->is_final;
    return ms ? ms < 0 : a->partition_hash < b->partition_hash;
}

void life_sort(void *items, size_t count, size_t size)
{
    bool by_record = life_has_one_time(items, count, size);
    _Alignas(8) char moved[1024];

    assert(size <= sizeof(moved));
    for (size_t i = 0; i < count; i++) {
        struct life_event *e = item(items, size, i);

        e->shift_ms = plain_shift(e, items, count, size, by_record);
        e->is_moved = false;
    }
    place_finals(items, count, size, by_record);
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
    struct life_event with_total = {0};
    struct life_event with_customer = {0};

    for (int i = 0; i < (int)count; i++) {
        struct life_event e = *item(items, size, (size_t)i);

        if (e.is_moved)
            e.shift_ms = plain_shift(&e, items, count, size, life_has_one_time(items, count, size));
        if (e.has_total && (at.total < 0 || !happened_before(&e, &with_total))) {
            with_total = e;
            at.total = i;
        }
        if (e.has_customer && (at.customer < 0 || !happened_before(&e, &with_customer))) {
            with_customer = e;
            at.customer = i;
        }
    }
    return at;
}

/* ---- where the order is ---- */

/* A record that one watched group has refused stays refused when another group takes it. */
static bool is_refused(const struct life_event *e, const void *items, size_t count, size_t size)
{
    for (size_t i = 0; e->is_watched && i < count; i++) {
        const struct life_event *other = item(items, size, i);

        if (other->is_watched && other->is_refused && place_of(other) == place_of(e) &&
            other->at_ms == e->at_ms)
            return true;
    }
    return e->is_refused;
}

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

        stay.is_refused = is_refused(e, items, count, size);
        if (e->is_deletion)
            stay = refused = (struct life_stay){.status = LIFE_NO_STATUS};
        else if (stay.is_refused && !refused.is_there && e->status != LIFE_NO_STATUS)
            refused = next;
        if (e->is_deletion || stay.is_refused ||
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
