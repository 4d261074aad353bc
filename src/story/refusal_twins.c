/* What else a redrive of a refused record would meet: other services that wait for the same record,
 * and other records that may be the same step. A shop that publishes a pending order again makes
 * such twins, but so do two real payments. So this only notes them, and closes nothing. */

#include <string.h>

#include "story/story_steps.h"

#include "base/same_text.h"

bool refusal_is_shared_by(const struct refusal *r, const char *service)
{
    size_t len = strlen(service);

    for (const char *at = r->other_refusers; at && *at; at = strchr(at, '\n') + 1)
        if (strncmp(at, service, len) == 0 && at[len] == '\n')
            return true;
    return same_text_or_none(r->service, service);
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
    if (topic_of(a) != topic_of(b) || !same_text_or_none(a->part, b->part))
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
    if (a->refusal->origin && same_text_or_none(a->refusal->origin, b->refusal->origin))
        return true;
    if (!a->refusal->origin && !b->refusal->origin && a->value == b->value &&
        !same_text_or_none(a->refusal->service, b->refusal->service))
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
            (!copy->owner || !letter->owner || same_text_or_none(copy->owner, letter->owner)))
            return false;
    }
    return story_follows_owner(s, letter) && !story_has_taken(s, letter, at);
}

static bool is_retried_by_refuser(const struct fact *failure, const struct fact *record)
{
    const char *service = failure->refusal->service;

    if (!fact_is(record, FACT_IS_DEFERRED))
        return false;
    return !service || !record->group || same_text_or_none(service, record->group);
}

/* Two records with the status "updated", or with none, are usually two events. Such a record counts
 * only if it was sent again, perhaps in the place of the refused one. */
static bool was_taken_as_step(const struct story *s, const struct fact *failure, size_t at)
{
    const struct fact *record = s->facts.items[at];

    if (!fact_names_step(record) && !fact_is_repeat(record))
        return false;
    if (!failure->original && !failure->refusal->origin) /* it may be the refused record */
        return false;
    return story_has_refuser_taken(s, failure, at);
}

static void take_record(const struct story *s, const struct fact *failure, size_t at)
{
    const struct fact *record = s->facts.items[at];
    bool is_traced = failure->kind == FACT_COPY && record->kind == FACT_RECORD;
    unsigned *twins = &failure->refusal->twins;

    if (!s->id || (*twins & TWIN_IS_ON_ITS_WAY) || !is_same_step(record_of(failure), record))
        return;
    if (record->first == record_of(failure)->first ||
        (is_traced && story_is_resend(record, failure)))
        return;
    if (is_traced ? waits_for_owner(s, failure, at) : is_retried_by_refuser(failure, record))
        *twins |= TWIN_IS_ON_ITS_WAY;
    else if (!(*twins & TWIN_WAS_TAKEN) && was_taken_as_step(s, failure, at))
        *twins |= TWIN_WAS_TAKEN;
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
        else if (f->kind != FACT_COPY)
            take_record(s, own, i);
    }
    /* Two dead letters may have one guess, and the record of one of them then seems taken. */
    if (own->refusal->lacks_original && (own->refusal->twins & (TWIN_IS_OLDER | TWIN_IS_NEWER)))
        own->refusal->twins &= ~(unsigned)TWIN_WAS_TAKEN;
    own->refusal->other_refusers = arena_strdup(&s->arena, refusers.data);
}

void story_find_twins(struct story *s)
{
    for (size_t i = 0; s->refusals.count > 0 && i < s->facts.count; i++)
        if (is_latest_of_open_refusal(s->facts.items[i]))
            find_twins(s, i);
}
