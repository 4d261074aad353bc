/* Which event of an order is the later one.
 *
 * An event happened at the order's own time. It happened at the time of its record if that is
 * earlier, or if all events of the order have the same own time. Clocks differ, so in one partition
 * the offsets correct the times:
 *
 *   - The later record is the later event if less than two seconds are between them.
 *   - An event takes the order out of a final status only if it is the later record, and its time
 *     is not earlier.
 *
 * Two settings of a trace allow for more difference between the clocks:
 *
 *   - With `tolerate_skew`, the two seconds become ten, and the times of the records count. Only
 *     an order with an event that comes late, as in an import, has its own times, and then for all
 *     its events: two clocks in one order would swap them. An event that is published again is not
 *     late, and keeps the time of its record, so that it stays behind its original.
 *   - With `follows`, an event is not before the order's first event on that topic, unless more
 *     than ten seconds are between them.
 *
 * Events with equal times are in the order of their offsets in one partition. Otherwise they are in
 * the order of the topics in the settings, with a final status last. A record that was sent again
 * is no new event, and follows its original.
 *
 * These rules cannot be one comparison for a sort, since three events could then each be before the
 * next. So story_sort first corrects the times, and then sorts by them alone:
 *
 *   find_events --> follow_topics --> follow_offsets --> place_final --> prepare_ties --> by_time
 *
 * For example, four services with different clocks write to one partition:
 *
 *   offset  status      own time     corrected
 *     1     created     10:00:01.0   10:00:01.0
 *     2     paid        10:00:00.5   10:00:01.0   follow_offsets: within two seconds of offset 1
 *     3     shipped     10:30:00.0   10:30:00.0
 *     4     delivered   10:20:00.0   10:30:00.0   place_final: offset 3 cannot reopen the order
 *
 * The offsets decide between the equal times, so the order is delivered. */

#include "story/story_steps.h"

#include <string.h>

#include "order/order_text.h"

#define ARRIVAL_MS 2000

/* ---- the lines about one record ---- */

static int compare_places(const struct fact *a, const struct fact *b)
{
    if (a->log->topic != b->log->topic)
        return strcmp(a->log->topic->facts.name, b->log->topic->facts.name);
    if (a->log->partition != b->log->partition)
        return COMPARE(a->log->partition, b->log->partition);
    if (a->log->epoch != b->log->epoch)
        return COMPARE(a->log->epoch, b->log->epoch);
    return COMPARE(a->offset, b->offset);
}

/* The order in which the lines were read must not matter, so it comes last. */
static int compare_lines(const struct fact *a, const struct fact *b)
{
    int order = COMPARE(a->record_ms, b->record_ms);

    if (!order)
        order = COMPARE(a->kind == FACT_COPY, b->kind == FACT_COPY);
    if (!order)
        order = compare_places(a, b);
    if (!order)
        order = COMPARE(b->kind, a->kind);
    if (!order)
        order = COMPARE(a->line_ms, b->line_ms);
    if (!order)
        order = strcmp(a->group ? a->group : "", b->group ? b->group : "");
    return order ? order : COMPARE(a->flags, b->flags);
}

/* Two trackers with different settings may read one record differently, in the same millisecond. */
static int compare_statuses(const struct fact *a, const struct fact *b)
{
    if (!a->status || !b->status)
        return COMPARE(!a->status, !b->status);
    return strcmp(a->status->name, b->status->name);
}

static int by_first_writing(const void *left, const void *right)
{
    const struct fact *a = *(const struct fact *const *)left;
    const struct fact *b = *(const struct fact *const *)right;
    int order = COMPARE(fact_first_ms(a), fact_first_ms(b));

    if (!order)
        order = COMPARE(a->first_ms != 0, b->first_ms != 0);
    if (!order)
        order = compare_lines(a, b);
    if (!order)
        order = compare_statuses(a, b);
    if (!order)
        order = COMPARE(a->journal, b->journal);
    return order ? order : COMPARE(a->line, b->line);
}

/* A journal may be there twice, and two traces may read one topic. */
static bool repeats(const struct fact *f, const struct fact *before)
{
    if (f->kind != before->kind || f->log != before->log || f->offset != before->offset)
        return false;
    return f->kind != FACT_OUTCOME || compare_lines(f, before) == 0;
}

void story_join_lines(struct story *s)
{
    struct fact **facts = s->facts.items;
    size_t kept = 0;

    array_sort(&s->facts, by_first_writing);
    for (size_t i = 0; i < s->facts.count; i++) {
        struct fact *f = facts[i];

        if (kept > 0 && repeats(f, facts[kept - 1]))
            continue;
        if (f->kind == FACT_COPY && fact_is_foreign(f, &s->catalog->topics))
            continue;
        f->first = f;
        for (size_t k = kept - MIN(kept, STORY_NEAR); k < kept && f->first == f; k++)
            if (fact_is_same_record(f, facts[k]))
                f->first = facts[k]->first;
        facts[kept++] = f;
    }
    s->facts.count = kept;
}

/* Of the lines about a record, one stands for it. That is a line that could be read and did not
 * fail, if there is one. But a record that one watched group has refused stays refused when another
 * group takes it. */
static int weight_of(const struct story *s, size_t at)
{
    const struct fact *f = s->facts.items[at];

    if (f->kind == FACT_RECORD)
        return f->send && f->send->is_edited ? 6 : 5;
    if (!fact_is(f, FACT_IS_NOT_TAKEN))
        return 3;
    if (!fact_is(f, FACT_IS_WATCHED) || fact_is(f, FACT_IS_DEFERRED))
        return f->status ? 2 : 1;
    STORY_EACH_NEAR (i, s, at) {
        const struct fact *other = s->facts.items[i];

        if (other->first == f->first && !fact_is(other, FACT_IS_NOT_TAKEN) &&
            (!fact_is(other, FACT_IS_WATCHED) || other->offset != f->offset ||
             (f->group && other->group && strcmp(f->group, other->group) == 0)))
            return 1;
    }
    return 4;
}

/* ---- events ---- */

struct event {
    struct fact *first; /* gives the place */
    struct fact *line;  /* gives the rest */
    int weight;
    int64_t plain_ms; /* before it is compared with others */
    int64_t at_ms;
    int64_t written_ms; /* these two decide between equal times */
    bool is_last;
    bool is_published_again; /* set only with `tolerate_skew` */
};

static bool has_step(const struct event *e)
{
    return fact_step(e->line) || fact_is(e->line, FACT_IS_REFUSAL | FACT_IS_TOMBSTONE);
}

static bool is_final(const struct event *e)
{
    return fact_step(e->line) && e->line->status->is_final;
}

/* True if the offsets tell which of the two was written first. */
static bool have_an_order(const struct event *a, const struct event *b)
{
    return a->first->log == b->first->log && !a->first->first_ms && !b->first->first_ms &&
           a->first->kind != FACT_COPY;
}

static size_t find_events(struct story *s, struct event *events)
{
    size_t count = 0;

    /* Until the events are sorted, `at_ms` of a record's first line is the number of its event. */
    ARRAY_EACH (f, &s->facts) {
        if ((*f)->first != *f)
            continue;
        (*f)->at_ms = (int64_t)count;
        events[count++] = (struct event){.first = *f, .line = *f};
    }
    for (size_t i = 0; i < s->facts.count; i++) {
        struct fact *f = s->facts.items[i];
        struct event *e = &events[f->first->at_ms];
        int weight = f->kind == FACT_COPY ? 0 : weight_of(s, i);

        if (weight > e->weight) {
            e->weight = weight;
            e->line = f;
        }
    }
    return count;
}

static bool has_one_time(const struct event *events, size_t count)
{
    const struct event *first = NULL;
    size_t steps = 0;

    for (const struct event *e = events; e < events + count; e++) {
        if (e->line->kind == FACT_COPY || !has_step(e))
            continue;
        if (steps++ == 0)
            first = e;
        else if (e->line->own_ms != first->line->own_ms)
            return false;
    }
    return steps > 1;
}

static int by_place(const void *left, const void *right)
{
    const struct event *a = left;
    const struct event *b = right;
    int order = compare_places(a->first, b->first);

    return order ? order : compare_lines(a->first, b->first);
}

static const struct topic_rules *rules_of(const struct event *e)
{
    return topic_rules_of(e->first->log->topic);
}

/* Gets the events in the order in which they were written. */
static bool has_original(const struct event *events, size_t at)
{
    const struct fact *f = events[at].line;

    for (size_t i = at - MIN(at, STORY_NEAR); f->event && i < at; i++) {
        const struct fact *first = events[i].line;

        if (first->event == f->event && first->log->topic == f->log->topic && first->key == f->key)
            return true;
    }
    return false;
}

/* True if the time of the record says nothing about when the event happened. */
static bool is_late(const struct event *e)
{
    if (e->line->kind == FACT_COPY || !has_step(e) || e->is_published_again)
        return false;
    return fact_is(e->first, FACT_LACKS_TIMESTAMP) ||
           fact_first_ms(e->first) - e->line->own_ms > ORDER_TIMES_AGREE_MS;
}

enum clock_choice {
    BY_RECORDS,   /* all events have the same own time */
    BY_OWN_TIMES, /* an event has come late */
    BY_SETTING,
};

static enum clock_choice choose_clock(struct event *events, size_t count)
{
    bool has_late = false;

    if (has_one_time(events, count))
        return BY_RECORDS;
    for (size_t i = 0; i < count; i++) {
        if (!rules_of(&events[i])->tolerates_skew)
            continue;
        events[i].is_published_again = has_original(events, i);
        has_late |= is_late(&events[i]);
    }
    return has_late ? BY_OWN_TIMES : BY_SETTING;
}

static int64_t plain_time_of(const struct event *e, enum clock_choice clock)
{
    int64_t first_ms = fact_first_ms(e->first);
    int64_t own_ms = MIN(e->line->own_ms, first_ms);

    if (!rules_of(e)->tolerates_skew)
        return clock == BY_RECORDS ? first_ms : own_ms;
    if (fact_is(e->first, FACT_LACKS_TIMESTAMP))
        return own_ms;
    return clock == BY_OWN_TIMES && !e->is_published_again ? own_ms : first_ms;
}

/* The next functions get the events by their places. */

/* Returns the event that has led to the other topics, or NULL. */
static const struct event *first_on(const struct event *events, size_t count,
                                    const struct topic *topic)
{
    const struct event *first = NULL;

    for (const struct event *e = events; e < events + count; e++)
        if (e->first->log->topic == topic && has_step(e) &&
            (!first || e->plain_ms < first->plain_ms))
            first = e;
    return first;
}

/* With equal times, by_time looks at the records. */
static bool seems_older(const struct event *e, const struct event *cause)
{
    if (e->plain_ms == cause->plain_ms)
        return fact_first_ms(e->first) < fact_first_ms(cause->first);
    return e->plain_ms < cause->plain_ms && cause->plain_ms - e->plain_ms <= FACT_SKEW_MS;
}

/* Returns true if an event has moved. */
static bool follow_topics(const struct topics *topics, struct event *events, size_t count)
{
    const struct event *cause = NULL;
    bool has_moved = false;

    for (struct event *e = events; e < events + count; e++) {
        const char *follows = rules_of(e)->follows;

        if (!*follows)
            continue;
        if (e == events || e[-1].first->log->topic != e->first->log->topic)
            cause = first_on(events, count, topics_find(topics, follows));
        if (!cause || !seems_older(e, cause))
            continue;
        e->plain_ms = cause->plain_ms + 1;
        has_moved = true;
    }
    return has_moved;
}

static void follow_offsets(struct event *events, size_t at)
{
    struct event *e = &events[at];
    int64_t arrival_ms = rules_of(e)->tolerates_skew ? FACT_SKEW_MS : ARRIVAL_MS;

    e->at_ms = e->plain_ms;
    for (const struct event *other = e - MIN(at, STORY_NEAR); other < e; other++)
        if (other->plain_ms < e->plain_ms + arrival_ms && have_an_order(e, other) &&
            has_step(other))
            e->at_ms = MAX(e->at_ms, other->plain_ms);
}

/* Moves a final event behind the events of its partition that do not reopen the order, and then
 * those that do behind it. */
static void place_final(struct event *events, size_t count, size_t at)
{
    struct event *final = &events[at];
    struct event *end = events + MIN(count, at + STORY_NEAR + 1);

    for (int pass = 0; pass < 2; pass++) {
        for (struct event *e = final - MIN(at, STORY_NEAR); e < end; e++) {
            bool reopens = e > final && e->plain_ms >= final->plain_ms;

            if (!fact_step(e->line) || is_final(e) || !have_an_order(e, final))
                continue;
            if (pass == 0 && !reopens)
                final->at_ms = MAX(final->at_ms, e->at_ms + (e > final));
            if (pass == 1 && reopens)
                e->at_ms = MAX(e->at_ms, final->at_ms);
        }
    }
}

/* An event inherits from the earlier records of its partition that have the same time, so that
 * nothing turns their order round. */
static void prepare_ties(struct event *events, size_t at)
{
    struct event *e = &events[at];

    e->written_ms = fact_first_ms(e->first);
    e->is_last = is_final(e) || e->first->kind == FACT_COPY;
    for (const struct event *other = e - MIN(at, STORY_NEAR); other < e; other++) {
        if (other->at_ms != e->at_ms || other->first->log != e->first->log)
            continue;
        e->written_ms = MAX(e->written_ms, other->written_ms);
        e->is_last |= other->is_last;
    }
}

static int by_time(const void *left, const void *right)
{
    const struct event *a = left;
    const struct event *b = right;
    int order = COMPARE(a->at_ms, b->at_ms);

    if (!order)
        order = COMPARE(a->written_ms, b->written_ms);
    if (!order)
        order = COMPARE(a->first->kind == FACT_COPY, b->first->kind == FACT_COPY);
    if (!order)
        order = COMPARE(a->is_last, b->is_last);
    if (!order)
        order = COMPARE(rules_of(a)->rank, rules_of(b)->rank);
    return order ? order : by_place(a, b);
}

static int by_event(const void *left, const void *right)
{
    const struct fact *a = *(const struct fact *const *)left;
    const struct fact *b = *(const struct fact *const *)right;

    return a->first != b->first ? COMPARE(a->first->at_ms, b->first->at_ms) : compare_lines(a, b);
}

void story_sort(struct story *s)
{
    struct event *events = arena_alloc(&s->arena, (s->facts.count + 1) * sizeof(*events));
    size_t count = find_events(s, events);
    enum clock_choice clock = choose_clock(events, count);

    array_sort_items(events, count, sizeof(*events), by_place);
    for (size_t i = 0; i < count; i++)
        events[i].plain_ms = plain_time_of(&events[i], clock);
    /* A move may lead to another one on the next topic. The settings may also describe a circle. */
    for (size_t pass = 0; pass < s->catalog->topics.all.count; pass++)
        if (!follow_topics(&s->catalog->topics, events, count))
            break;
    for (size_t i = 0; i < count; i++)
        follow_offsets(events, i);
    for (size_t i = 0; i < count; i++)
        if (is_final(&events[i]))
            place_final(events, count, i);
    for (size_t i = 0; i < count; i++)
        prepare_ties(events, i);
    array_sort_items(events, count, sizeof(*events), by_time);
    for (size_t i = 0; i < count; i++) {
        events[i].first->at_ms = (int64_t)i;
        events[i].line->is_step = events[i].line->kind != FACT_COPY;
    }
    array_sort(&s->facts, by_event);
    for (size_t i = 0, e = 0; i < s->facts.count; i++) {
        struct fact *f = s->facts.items[i];

        e += f->first != events[e].first;
        /* A trace shows when a record came again. */
        f->at_ms = f->kind == FACT_RECORD && (f->send || (!f->is_step && f->first != f))
                       ? f->record_ms
                       : events[e].at_ms;
    }
}
