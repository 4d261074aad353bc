#include "history/summary/deferred_events.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/stable_hash.h"
#include "record/letters/cause.h"
#include "record/letters/shown_error.h"
#include "story/story_retrying.h"

/* ---- one event ---- */

/* A summary lacks the status of the answer, which the log has in front of it. */
static const char *mask_error(const struct fact_detail *d, struct arena *arena)
{
    LOCAL_STRBUF text = {0};

    if (!d->summary)
        return arena_strdup(arena, d->masked ? d->masked : d->error);
    shown_error_add_summary(&text, d->error, d->masked ? d->masked : d->summary);
    return arena_strdup(arena, text.data);
}

static void take_error(struct deferred_event *d, const struct fact *f, struct arena *arena)
{
    char cause[CAUSE_SIZE];

    retrying_cause_of(cause, f);
    d->error = arena_strdup(arena, f->detail->error);
    d->masked = mask_error(f->detail, arena);
    d->summary = f->detail->summary ? arena_strdup(arena, f->detail->summary) : d->error;
    d->cause = arena_strdup(arena, cause);
}

/* The summary and the cause are those that a dead letter with this error gets. */
static void take_error_of_copy(struct deferred_event *d, const struct fact_detail *detail,
                               struct arena *arena)
{
    char cause[CAUSE_SIZE];
    size_t len;
    const char *message = cause_message(detail->error, &len);

    if (detail->summary)
        cause_of_summary(cause, detail->summary);
    else
        cause_make(cause, detail->error_class, detail->error);
    d->error = arena_strdup(arena, detail->error);
    d->summary =
        detail->summary ? arena_strdup(arena, detail->summary) : arena_strndup(arena, message, len);
    d->cause = d->masked = arena_strdup(arena, cause);
}

/* The filters see the event as they will see its refusal, if it is given up for this error. */
static void select_event(struct deferred_events *all, struct deferred_event *d,
                         const struct fact *f, const char *names, const struct selection *selection)
{
    char cause[CAUSE_SIZE], wording[CAUSE_WORDING_SIZE];
    struct selectable view = {.id = d->id,
                              .topic = d->record.topic,
                              .record = d->place,
                              .service = d->group,
                              .refused_ms = d->since_ms,
                              .status = d->status,
                              .names = names,
                              .total = d->total,
                              .has_total = isfinite(d->total),
                              .is_open = true};

    d->order_names = arena_strdup(&all->arena, names);
    if (d->error) {
        cause_make(cause, f->detail->error_class, d->error);
        cause_word(wording, f->detail->error_class, d->error);
        d->wording = arena_strdup(&all->arena, wording);
        d->has_summary = f->detail->summary != NULL;
        view.error = d->error;
        view.cause = cause;
        view.wording = wording;
        view.summary = f->detail->summary ? f->detail->summary : wording;
        view.summary_key = d->cause;
    }
    cause_hint_add(&all->hint, selection, &view);
    d->is_selected = selection_has(selection, &view);
    if (d->is_selected && deferred_event_fails(d))
        selection_match(&all->matches, selection, &view);
}

/* Among the deferred records of its key, one that a redrive has sent has the original's place. The
 * line of a corrected record does not name that place, but the story has joined the two. */
static int64_t turn_of(const struct fact *f)
{
    if (f->first->log == f->log)
        f = f->first;
    return f->first_offset >= 0 && f->first_partition == f->log->partition ? f->first_offset
                                                                           : f->offset;
}

static struct deferred_event *add_event(struct deferred_events *all, const struct story *story,
                                        const struct fact *f, const char *group)
{
    struct arena *arena = &all->arena;
    struct deferred_event *d = arena_alloc(arena, sizeof(*d));
    bool joins_by_key = !story->id || f->key != fact_key_hash("", 0); /* as in chain_names_of */
    char place[DISMISSAL_PLACE_SIZE];

    *d = (struct deferred_event){
        .group = arena_strdup(arena, group),
        .record = {arena_strdup(arena, fact_place(f).topic), f->log->partition, f->offset},
        .place = arena_strdup(arena, record_place_text(place, fact_place(f))),
        .id = arena_strdup(arena, story->id),
        .status = f->status ? arena_strdup(arena, f->status->name) : "",
        .customer = arena_strdup(arena, story->customer),
        .total = f->total,
        .currency = f->currency ? arena_strdup(arena, f->currency) : "",
        .log = f->log->number,
        .names = {joins_by_key ? f->key : 0, stable_hash(0, story->key, strlen(story->key))},
        .turn = turn_of(f)};
    *array_add(&all->all) = d;
    return d;
}

void deferred_events_add(struct deferred_events *all, const struct story *story,
                         const struct fact *f, const char *names, struct deferred_source source,
                         const struct selection *selection)
{
    struct deferred_event *d = add_event(all, story, f, source.group);

    d->journal = source.journal;
    d->record_ms = f->detail->kafka_ms;
    d->since_ms = f->detail->since_ms;
    d->until_ms = f->detail->until_ms;
    d->next_attempt_ms = f->detail->next_attempt_ms;
    d->may_be_booked = fact_is(f, FACT_MAY_BE_BOOKED);
    d->pending = fact_pending(f);
    if (f->detail->error)
        take_error(d, f, &all->arena);
    select_event(all, d, f, names, selection);
}

void deferred_events_add_traced(struct deferred_events *all, const struct story *story,
                                const struct fact *f, const char *names, struct traced_retry retry,
                                const struct selection *selection)
{
    struct deferred_event *d = add_event(all, story, f->original ? f->original : f, retry.service);
    char place[DISMISSAL_PLACE_SIZE];

    d->is_traced = true;
    d->since_ms = retry.since_ms;
    if (f->kind == FACT_COPY)
        d->copy = arena_strdup(&all->arena, record_place_text(place, fact_place(f)));
    if (f->kind == FACT_COPY && f->detail->error)
        take_error_of_copy(d, f->detail, &all->arena);
    select_event(all, d, f, names, selection);
}

/* ---- all events ---- */

static int compare_groups(const struct deferred_event *a, const struct deferred_event *b)
{
    return strcmp(a->group ? a->group : "", b->group ? b->group : "");
}

static int by_turn(const void *left, const void *right)
{
    const struct deferred_event *a = *(const struct deferred_event *const *)left;
    const struct deferred_event *b = *(const struct deferred_event *const *)right;

    return a->turn != b->turn ? COMPARE(a->turn, b->turn)
                              : COMPARE(a->record.offset, b->record.offset);
}

static int oldest_first(const void *left, const void *right)
{
    const struct deferred_event *a = *(const struct deferred_event *const *)left;
    const struct deferred_event *b = *(const struct deferred_event *const *)right;
    int order = COMPARE(a->since_ms, b->since_ms);

    if (!order)
        order = strverscmp(a->place, b->place);
    return order ? order : compare_groups(a, b);
}

/* Returns where the table has the latest event so far with the same `names[i]`. */
static struct deferred_event **latest_of(struct hash_table *table, const struct deferred_event *d,
                                         size_t i)
{
    const uint64_t key[] = {i, d->names[i], (uint64_t)d->log,
                            d->group ? stable_hash(0, d->group, strlen(d->group)) : 0};

    return hash_table_get(table, key, sizeof(key), sizeof(struct deferred_event *));
}

/* Of two events that it waits for, the one that fails is the better explanation. */
static void find_first(struct deferred_event *d, struct hash_table *table)
{
    const struct deferred_event *before[2] = {0};

    d->first = d;
    d->end = &d->behind;
    for (size_t i = 0; i < sizeof(d->names) / sizeof(*d->names); i++) {
        struct deferred_event **latest = d->names[i] ? latest_of(table, d, i) : NULL;

        if (!latest)
            continue;
        before[i] = *latest;
        *latest = d;
        if (before[i] && (d->first == d || !deferred_event_fails(d->first)))
            d->first = before[i]->first;
    }
    d->waits_for_more =
        (before[0] && before[0] != d->first) || (before[1] && before[1] != d->first);
}

static void link_waiting(struct deferred_events *all)
{
    struct hash_table table = {0};

    array_sort(&all->all, by_turn);
    ARRAY_EACH (each, &all->all) {
        struct deferred_event *d = *each;

        find_first(d, &table);
        if (d->first == d || deferred_event_fails(d) || d->pending > PENDING_TURN)
            continue;
        d->waits_for = d->first;
        d->first->behind_count++;
        *d->first->end = d;
        d->first->end = &d->next;
    }
    hash_table_release(&table);
}

void deferred_events_finish(struct deferred_events *all)
{
    link_waiting(all);
    array_sort(&all->all, oldest_first);
    ARRAY_EACH (d, &all->all) {
        if ((*d)->is_selected && deferred_event_fails(*d))
            *array_add(&all->failing) = *d;
        else if ((*d)->is_selected)
            *array_add(&all->waiting) = *d;
    }
}

void deferred_events_release(struct deferred_events *all)
{
    free(all->failing.items);
    free(all->waiting.items);
    free(all->all.items);
    hash_table_release(&all->matches.values);
    arena_release(&all->hint.arena);
    arena_release(&all->arena);
    *all = (struct deferred_events){0};
}
