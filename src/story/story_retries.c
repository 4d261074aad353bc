/* The retries of an order that have ended, so that `monitor failures` can count them later. Each
 * has the form of a refusal, so the same filters select it, and the same rules group it:
 *
 *   REFUSAL_PROCESSED   the event has healed. The error is "" if that happened within the quick
 *                       attempts, since the journal lacks their errors.
 *   REFUSAL_DISMISSED   a person has given it up. It only says what the event has failed with, and
 *                       `line` names the refusal that has the rest. */

#include "story/story_steps.h"

#include <string.h>

/* `f` is an outcome or a copy. `failure` has the last error, or is NULL. */
static struct refusal *add_retry(struct story *s, const struct fact *f, const struct fact *failure)
{
    const struct fact *record = f->original ? f->original : f;
    struct refusal *r = arena_alloc(&s->arena, sizeof(*r));
    char place[DISMISSAL_PLACE_SIZE];

    *r = (struct refusal){.state = f->refusal ? REFUSAL_DISMISSED : REFUSAL_PROCESSED,
                          .id = s->id,
                          .status = record->status ? record->status->name : "",
                          .service = f->kind == FACT_COPY ? f->owner : f->group,
                          .total = f->kind == FACT_COPY ? s->total : f->total,
                          .currency = s->currency,
                          .record = fact_place(record),
                          .topic = fact_place(record).topic,
                          .dead_letter = {NULL, -1, -1},
                          .error = "",
                          .line = f->line,
                          .journal = f->journal,
                          .first_ms = fact_failed_ms(f),
                          .refused_ms = fact_failed_ms(f)};
    r->place = arena_strdup(&s->arena, record_place_text(place, r->record));
    if (failure)
        story_take_error(s, r, failure);
    r->reason = RECORD_PROCESS;
    *array_add(&s->retries) = r;
    return r;
}

static bool has_healed(const struct fact *f)
{
    return !fact_is(f, FACT_IS_NOT_TAKEN) && (f->retried || fact_is(f, FACT_WAS_RETRIED));
}

/* After a takeover or a reset of the offsets, one record has several successes. The one with an
 * error counts, and otherwise the first. */
static bool has_healed_before(const struct story *s, size_t at)
{
    const struct fact *f = s->facts.items[at];

    STORY_EACH_NEAR (i, s, at) {
        const struct fact *other = s->facts.items[i];
        int order = COMPARE(other->retried != NULL, f->retried != NULL);

        if (i == at || other->log != f->log || other->offset != f->offset || !has_healed(other))
            continue;
        if (f->group && other->group && strcmp(f->group, other->group) != 0)
            continue;
        if (order ? order > 0 : i < at)
            return true;
    }
    return false;
}

/* A tracker and its watcher both have a line of the refusal. */
static bool is_given_up(const struct fact *f)
{
    return f->retried && f->refusal && refusal_is_given_up(f->refusal) &&
           f->refusal->record.offset == f->offset &&
           f->refusal->record.partition == f->log->partition;
}

static void take_outcome(struct story *s, size_t at)
{
    const struct fact *f = s->facts.items[at];
    struct refusal *r;

    if (!is_given_up(f) && (!has_healed(f) || has_healed_before(s, at)))
        return;
    r = add_retry(s, f, f->retried);
    if (f->retried)
        r->first_ms = MIN(f->retried->detail->since_ms, f->line_ms);
    if (f->refusal)
        r->line = f->refusal->line;
}

/* A service has taken the last copy on its retry topics, and has made no dead letter of it. */
static void take_copy(struct story *s, size_t at)
{
    const struct fact *f = s->facts.items[at];
    struct refusal *r;

    if (f->state != SERVICE_TAKEN || fact_is(f, FACT_IS_REFUSAL) || !story_is_newest_copy(s, at))
        return;
    if (f->owner && groups_is_ignored(&s->catalog->groups, s->catalog->topics.settings, f->owner))
        return;
    r = add_retry(s, f, f->detail->error ? f : NULL);
    r->first_ms = story_first_copy_ms(s, f);
}

void story_find_retries(struct story *s)
{
    for (size_t i = 0; i < s->facts.count; i++) {
        if (s->facts.items[i]->kind == FACT_OUTCOME)
            take_outcome(s, i);
        else if (s->facts.items[i]->kind == FACT_COPY)
            take_copy(s, i);
    }
}

int64_t story_first_copy_ms(const struct story *s, const struct fact *copy)
{
    int64_t ms = copy->record_ms;

    if (!copy->original || !copy->owner)
        return ms;
    ARRAY_EACH (f, &s->facts) {
        if ((*f)->original == copy->original && (*f)->owner &&
            strcmp((*f)->owner, copy->owner) == 0)
            ms = MIN(ms, (*f)->record_ms);
    }
    return ms;
}
