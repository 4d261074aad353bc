/* What else a redrive of a refused record would meet: other services that wait for the same record,
 * and other records that may be the same step. A shop that publishes a pending order again makes
 * such twins, but so do two real payments. So this only notes them, and closes nothing. */

#include <string.h>

#include "story/story_steps.h"

static bool is_same_text(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}

bool refusal_is_shared_by(const struct refusal *r, const char *service)
{
    size_t len = strlen(service);

    for (const char *at = r->other_refusers; at && *at; at = strchr(at, '\n') + 1)
        if (strncmp(at, service, len) == 0 && at[len] == '\n')
            return true;
    return is_same_text(r->service, service);
}

/* A dead letter stands in for a record that the trace does not have. */
static const struct fact *record_of(const struct fact *f)
{
    return f->original ? f->original : f;
}

static const struct topic *topic_of(const struct fact *record)
{
    return record->kind == FACT_COPY ? record->source : record->log->topic;
}

static bool is_same_step(const struct fact *a, const struct fact *b)
{
    if (topic_of(a) != topic_of(b) || !is_same_text(a->part, b->part))
        return false;
    if (fact_is_of_other_buyer(a, b->key, b->customer))
        return false;
    if (fact_is(a, FACT_IS_TOMBSTONE) != fact_is(b, FACT_IS_TOMBSTONE))
        return false;
    return fact_is_same_status(a, b) || (!fact_has_own_status(a) && !fact_has_own_status(b));
}

static bool is_newer(const struct fact *a, const struct fact *b)
{
    if (a->log == b->log)
        return a->offset > b->offset;
    return fact_first_ms(a) != fact_first_ms(b) ? fact_first_ms(a) > fact_first_ms(b)
                                                : a->line > b->line;
}

static bool is_of_same_record(const struct fact *a, const struct fact *b)
{
    if (a->refusal->lacks_original || b->refusal->lacks_original) /* the record is a guess */
        return a->value == b->value;
    if (a->refusal->origin && is_same_text(a->refusal->origin, b->refusal->origin))
        return true;
    return record_of(a)->first == record_of(b)->first;
}

static void take_failure(const struct story *s, const struct fact *own, const struct fact *other,
                         struct strbuf *refusers)
{
    const struct refusal *theirs = other->refusal;
    const struct fact *record = record_of(own)->first, *twin = record_of(other)->first;

    if (is_of_same_record(own, other)) {
        if (theirs->service && theirs->state == REFUSAL_REFUSED)
            strbuf_addf(refusers, "%s\n", theirs->service);
        return;
    }
    if (!s->id || !is_same_step(record, twin))
        return;
    if (theirs->state == REFUSAL_SENT_AGAIN)
        own->refusal->twins |= TWIN_IS_ON_ITS_WAY;
    else if (record == twin ? is_newer(other, own) : is_newer(twin, record))
        own->refusal->twins |= TWIN_IS_NEWER;
    else
        own->refusal->twins |= TWIN_IS_OLDER;
}

/* True if the service of a dead letter has neither taken nor refused the record at this place. */
static bool waits_for_owner(const struct story *s, const struct fact *letter, size_t at)
{
    const struct fact *record = s->facts.items[at];

    if (record->log->is_replaced || record->offset < record->log->first)
        return false;
    STORY_EACH_NEAR (i, s, at) {
        const struct fact *copy = s->facts.items[i];

        if (copy->original == record && copy->refusal &&
            (!copy->owner || !letter->owner || is_same_text(copy->owner, letter->owner)))
            return false;
    }
    return story_follows_owner(s, letter) && !story_has_taken(s, letter, at);
}

static void take_record(const struct story *s, const struct fact *letter, size_t at)
{
    const struct fact *record = s->facts.items[at];

    if (!s->id || (letter->refusal->twins & TWIN_IS_ON_ITS_WAY) ||
        !is_same_step(record_of(letter), record))
        return;
    if (record->first == record_of(letter)->first || story_is_resend(record, letter))
        return;
    if (waits_for_owner(s, letter, at))
        letter->refusal->twins |= TWIN_IS_ON_ITS_WAY;
}

static bool is_latest_of_open_refusal(const struct fact *f)
{
    return f->refusal && f->refusal->line == f->line && refusal_is_open(f->refusal);
}

static void find_twins(struct story *s, size_t at)
{
    const struct fact *own = s->facts.items[at];
    LOCAL_STRBUF refusers = {0};

    STORY_EACH_IN_REACH (i, s, at) {
        const struct fact *f = s->facts.items[i];

        if (f->refusal != own->refusal && is_latest_of_open_refusal(f))
            take_failure(s, own, f, &refusers);
        else if (f->kind == FACT_RECORD && own->kind == FACT_COPY)
            take_record(s, own, i);
    }
    own->refusal->other_refusers = arena_strdup(&s->arena, refusers.data);
}

void story_find_twins(struct story *s)
{
    for (size_t i = 0; s->refusals.count > 0 && i < s->facts.count; i++)
        if (is_latest_of_open_refusal(s->facts.items[i]))
            find_twins(s, i);
}
