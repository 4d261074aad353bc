#include "story/story_retrying.h"

#include <string.h>
#include <sys/param.h>

#include "story/story_steps.h"

/* A deferred line says that a record has no outcome yet. Any later outcome of that record at the
 * same service ends it, whether that line is late, or follows a reset, or is in another tracker's
 * journal. The story then loses the deferred line, and only the outcome's `retried` still points
 * to it.
 *
 * A tracker repeats the line when the error changes, or when it takes the record over. Of the lines
 * that have not ended, the last one with an error remains for each record. So each FACT_IS_DEFERRED
 * in a decided story is a record without an outcome, as far as these journals know. That record is
 * retrying, unless it has FACT_IS_PENDING. */

/* The lines about one offset of a partition, the oldest first. A dropped one is NULL. */
struct lines {
    struct fact **items;
    size_t count;
};

static int compare_places(const struct fact *a, const struct fact *b)
{
    return a->log != b->log ? COMPARE(a->log->number, b->log->number)
                            : COMPARE(a->offset, b->offset);
}

static int by_place_and_time(const void *left, const void *right)
{
    const struct fact *a = *(const struct fact *const *)left;
    const struct fact *b = *(const struct fact *const *)right;
    int order = compare_places(a, b);

    if (!order)
        order = COMPARE(a->line_ms, b->line_ms);
    return order ? order : COMPARE(a->line, b->line);
}

static bool is_deferred(const struct fact *f)
{
    return f && fact_is(f, FACT_IS_DEFERRED);
}

static bool is_of_same_service(const struct fact *a, const struct fact *b)
{
    return !a->group || !b->group || strcmp(a->group, b->group) == 0;
}

/* The clocks of two trackers differ, and a clock may be set back. */
static bool follows(const struct fact *outcome, const struct fact *deferred)
{
    bool may_be_skewed = fact_is(outcome, FACT_IS_LATE) || outcome->journal != deferred->journal;

    return outcome->line_ms + (may_be_skewed ? FACT_SKEW_MS : 0) >= deferred->line_ms;
}

/* ---- lost records ---- */

/* The line of a lost record has only its place and its failure. */
static void restore_lost(struct fact *lost, const struct lines *all)
{
    const unsigned of_record = FACT_IS_UNREAD | FACT_HAS_CAPITALS;
    const struct fact failure = *lost;
    const struct fact *deferred = NULL;

    ARRAY_EACH (f, all) {
        if (is_deferred(*f) && is_of_same_service(*f, lost) && follows(lost, *f))
            deferred = *f;
    }
    if (!deferred)
        return;
    *lost = *deferred;
    lost->flags = (failure.flags & ~of_record) | (deferred->flags & of_record);
    lost->line = failure.line;
    lost->line_ms = failure.line_ms;
    lost->journal = failure.journal;
    lost->detail = failure.detail;
    lost->deferred_line = deferred->line;
}

/* ---- which deferred lines remain ---- */

/* A recreated topic has other records at the same offsets. */
static bool is_same_task(const struct fact *a, const struct fact *b)
{
    return a->value == b->value && is_of_same_service(a, b);
}

static struct fact *find_end(const struct fact *deferred, const struct lines *all)
{
    ARRAY_EACH (f, all) {
        if (!*f || (*f)->kind != FACT_OUTCOME || is_deferred(*f))
            continue;
        if (is_same_task(*f, deferred) && follows(*f, deferred))
            return *f;
    }
    return NULL;
}

/* A tracker that takes a record over does not know its error yet, but may have another limit. It
 * does not keep a wait that the handler has asked for, and does not know of an attempt without an
 * answer. */
static struct fact *join_repeat(struct story *s, struct fact *before, struct fact *repeat)
{
    unsigned doubt = (before->flags | repeat->flags) & FACT_MAY_BE_BOOKED;
    struct fact_detail *detail;

    before->flags |= doubt;
    repeat->flags |= doubt;
    if (fact_is(repeat, FACT_IS_WATCHED) && !fact_is(before, FACT_IS_WATCHED))
        return before; /* a watcher knows less */
    if (fact_is(repeat, FACT_IS_WATCHED) && before->detail->error && !repeat->detail->error)
        return before; /* it has restarted, and the tracker has not changed anything */
    if (repeat->detail->error || !before->detail->error)
        return repeat;
    detail = arena_alloc(&s->arena, sizeof(*detail));
    *detail = *before->detail;
    detail->until_ms = repeat->detail->until_ms;
    detail->next_attempt_ms = repeat->detail->next_attempt_ms;
    before->detail = detail;
    before->journal = repeat->journal;
    return before;
}

static void end_at_place(struct story *s, const struct lines *all)
{
    ARRAY_EACH (f, all) {
        if (fact_is(*f, FACT_IS_LOST))
            restore_lost(*f, all);
    }
    ARRAY_EACH (f, all) {
        struct fact *end = is_deferred(*f) ? find_end(*f, all) : NULL;

        /* After a takeover, the error does not say that an attempt had no answer. */
        if (end && fact_is(end, FACT_IS_REFUSAL))
            end->flags |= (*f)->flags & FACT_MAY_BE_BOOKED;
        if (end && (*f)->detail->error)
            end->retried = *f;
        if (end)
            *f = NULL;
        for (struct fact **before = all->items; is_deferred(*f) && before < f; before++) {
            if (!is_deferred(*before) || !is_same_task(*before, *f))
                continue;
            *f = join_repeat(s, *before, *f);
            *before = NULL;
        }
    }
}

void story_end_deferred(struct story *s)
{
    struct fact **facts = s->facts.items;
    size_t kept = 0;

    if (!story_deferred(s))
        return;
    array_sort(&s->facts, by_place_and_time);
    for (size_t from = 0, to = 0; from < s->facts.count; from = to) {
        while (to < s->facts.count && compare_places(facts[from], facts[to]) == 0)
            to++;
        end_at_place(s, &(struct lines){facts + from, to - from});
    }
    ARRAY_EACH (f, &s->facts) {
        if (*f)
            facts[kept++] = *f;
    }
    s->facts.count = kept;
}

/* ---- records that wait ---- */

/* A record that a redrive has sent waits only for others of that kind. */
static bool holds_up(const struct fact *earlier, const struct fact *f)
{
    if (!is_deferred(earlier) || earlier->log != f->log || earlier->offset >= f->offset)
        return false;
    if (fact_is_repeat(f) && !fact_is_repeat(earlier))
        return false;
    if (fact_pending(f) > PENDING_TURN) /* it has its turn, as with processor.ordering: none */
        return false;
    return is_of_same_service(earlier, f);
}

/* A record gets no new line when an earlier one of its order fails. */
void story_find_waiting(struct story *s)
{
    for (size_t at = 0; at < s->facts.count; at++) {
        struct fact *f = s->facts.items[at];

        if (!is_deferred(f) || f->detail->error)
            continue;
        STORY_EACH_NEAR (i, s, at) {
            const struct fact *other = s->facts.items[i];
            int64_t lowest = f->waits_for ? f->waits_for->offset : INT64_MAX;

            if (other->offset < lowest && holds_up(other, f))
                f->waits_for = other;
        }
        if (f->waits_for && fact_is_retrying(f->waits_for))
            f->flags &= ~(unsigned)FACT_IS_PENDING;
    }
}

/* ---- questions ---- */

const struct fact *story_deferred(const struct story *s)
{
    ARRAY_EACH (f, &s->facts) {
        if (is_deferred(*f))
            return *f;
    }
    return NULL;
}

const struct fact *story_retrying(const struct story *s)
{
    const struct fact *first = NULL;

    ARRAY_EACH (f, &s->facts) {
        if (!fact_is_retrying(*f) || (*f)->waits_for)
            continue;
        if ((*f)->detail->error)
            return *f;
        first = first ? first : *f;
    }
    return first;
}

/* The record may have no timestamp, or one of a clock that is ahead. */
static int64_t arrival_ms(const struct fact *deferred)
{
    const struct fact_detail *d = deferred->detail;

    return d->kafka_ms > 0 ? MIN(d->kafka_ms, d->since_ms) : d->since_ms;
}

/* A watcher may know only the commit, which need not list all pending records. */
struct failing_events story_failing_events(const struct story *s)
{
    struct failing_events e = {0};

    ARRAY_EACH (f, &s->facts) {
        if (!is_deferred(*f) || (*f)->waits_for)
            continue;
        if ((*f)->detail->error)
            e.count++;
        else if (fact_is(*f, FACT_IS_WATCHED) && fact_is_retrying(*f))
            e.unsure++;
        else
            continue;
        if (e.since_ms == 0 || arrival_ms(*f) < e.since_ms)
            e.since_ms = arrival_ms(*f);
    }
    return e;
}

const char *retrying_summary(const struct fact *deferred)
{
    const struct fact_detail *d = deferred->detail;

    if (d->summary)
        return d->summary;
    if (d->error)
        return d->error;
    return fact_is(deferred, FACT_IS_WATCHED) ? RETRYING_WATCHED : RETRYING_WITHOUT_ERROR;
}

void retrying_cause_of(char out[CAUSE_SIZE], const struct fact *deferred)
{
    if (deferred->detail->summary)
        cause_of_summary(out, deferred->detail->summary);
    else
        cause_make(out, NULL, retrying_summary(deferred));
}

static void take_cause(struct retrying_order *o, const struct fact *f, struct arena *arena)
{
    char text[CAUSE_WORDING_SIZE];

    o->wording = retrying_summary(f);
    if (f->detail->summary) {
        o->answer = f->detail->error;
    } else {
        cause_word(text, NULL, o->wording);
        o->wording = arena_strdup(arena, text);
    }
    retrying_cause_of(text, f);
    o->cause = arena_strdup(arena, text);
}

bool story_retrying_order(const struct story *s, struct arena *arena, struct retrying_order *out)
{
    const struct fact *f = story_retrying(s);
    char place[DISMISSAL_PLACE_SIZE];

    if (!f)
        return false;
    *out = (struct retrying_order){.id = s->id,
                                   .place =
                                       arena_strdup(arena, record_place_text(place, fact_place(f))),
                                   .status = f->status ? f->status->name : "",
                                   .customer = s->customer,
                                   .total = s->total,
                                   .currency = s->currency,
                                   .since_ms = f->detail->since_ms,
                                   .until_ms = f->detail->until_ms,
                                   .next_attempt_ms = f->detail->next_attempt_ms};
    take_cause(out, f, arena);
    ARRAY_EACH (each, &s->facts) {
        out->records += fact_is_retrying(*each);
        out->may_be_booked |= fact_is(*each, FACT_MAY_BE_BOOKED);
    }
    return true;
}
