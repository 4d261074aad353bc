/* Of which record is this a copy? A redrive writes to the topic that is found here, so a name alone
 * must never decide: `stock.reserved.dlq` may hold what the stock service could not read from
 * `payment.charged`.
 *
 * A copy that names its topic is compared only with the records there. Any other copy is compared
 * with the records of all topics, and the best evidence wins:
 *
 *   1. the same value, and the same key if the copy has one
 *   2. the same order, at the partition and offset that the copy names
 *   3. the same order and status
 *   4. the same order
 *
 * Between equal matches, a topic that the copy's service reads comes first, then the `source` of
 * the copy's topic, and then the newest record. The topic of that record is
 *
 *   proved      after 1 to 3, if it is the source, or if no other topic has such a match
 *               after 4, if the copy has no status of its own, and the order had not yet moved on
 *               to another topic
 *   guessed     if the journal has no record of the order at all: the source stands in
 *   unproved    otherwise. The record then counts as the original only if it is on the source.
 *
 * A service that has refused a record is finished with it. So if the record was sent again, the
 * next copy of that service belongs to the repeat, even if its clock is up to ten seconds slow. */

#include "story/copy_match.h"

#include <string.h>

#include "order/status/status_words.h"
#include "story/story_steps.h"

/* ---- the clues ---- */

bool copy_status_is_notice(const char *status)
{
    static const char *const words[] = {"fail",   "error",   "exception", "dlq",    "dead",
                                        "reject", "invalid", "refus",     "poison", "retry"};
    char label[STATUS_SIZE];

    status_label(status, strlen(status), label);
    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
        if (strstr(label, words[i]))
            return true;
    return false;
}

void copy_clues_set_status(struct copy_clues *clues, const char *status)
{
    char label[STATUS_SIZE];

    status_label(status, strlen(status), label);
    clues->status = status_key(label);
    clues->is_notice = copy_status_is_notice(status);
}

struct copy_clues copy_clues_of(const struct fact *copy, const struct catalog *catalog)
{
    const struct record_place *origin = &copy->detail->other;
    const struct topic *named = topics_find(&catalog->topics, origin->topic);
    struct copy_clues clues = {.value = copy->value,
                               .key = copy->key,
                               .has_id = !fact_is(copy, FACT_IS_UNREAD),
                               .customer = copy->customer,
                               .written_ms = copy->record_ms,
                               .partition = -1,
                               .offset = -1,
                               .source = fact_source(copy, &catalog->topics),
                               .service = groups_find(&catalog->groups, copy->group),
                               .fact = copy};

    if (copy->status)
        copy_clues_set_status(&clues, copy->status->name);
    if (named && named->facts.has_orders)
        clues.named = named;
    /* A place on a retry topic says nothing about the place of the original. */
    if (clues.named || !origin->topic) {
        clues.partition = origin->partition;
        clues.offset = origin->offset;
    }
    if (!clues.service)
        clues.service = groups_find(&catalog->groups, fact_service(copy, &catalog->topics));
    return clues;
}

/* ---- one record ---- */

static bool is_at_named_place(const struct copy_clues *c, const struct fact *record)
{
    return record->log->partition == c->partition && record->offset == c->offset;
}

static bool has_same_value(const struct copy_clues *c, const struct fact *record)
{
    return c->value && record->value == c->value;
}

/* A notice may have an id of its own where a record has that of its order. */
static bool is_record_of_its_own(const struct copy_clues *c, const struct fact *record)
{
    if (!c->has_id || c->is_notice)
        return false;
    return c->status || !fact_has_own_status(record);
}

/* In a recreated topic or on a mirror, another record may lie at the named place. */
static unsigned fit_at_place(const struct copy_clues *c, const struct fact *record,
                             bool is_of_order)
{
    if (!is_at_named_place(c, record))
        return 0;
    if (has_same_value(c, record))
        return FITS_PLACE | FITS_VALUE;
    if (is_of_order)
        return record->record_ms <= c->written_ms + FACT_SKEW_MS ? FITS_PLACE : 0;
    if (!fact_is(record, FACT_IS_UNREAD) && is_record_of_its_own(c, record))
        return 0;
    return record->record_ms <= c->written_ms + FACT_SMALL_SKEW_MS ? FITS_PLACE : 0;
}

static bool has_same_status(const struct copy_clues *c, const struct fact *record)
{
    if (!record->status || record->status->key != c->status)
        return false;
    /* The shop may have marked the order as failed on another topic, because of this refusal. */
    return !c->is_notice || !c->source || record->log->topic == c->source;
}

static bool is_later_repeat(const struct copy_clues *c, const struct fact *record)
{
    return record->send && record->record_ms > c->written_ms;
}

unsigned copy_fit(const struct copy_clues *c, const struct fact *record, bool is_of_order)
{
    unsigned place;

    if (record->kind != FACT_RECORD || (c->named && record->log->topic != c->named))
        return 0;
    if (c->named && c->offset >= 0)
        return fit_at_place(c, record, is_of_order);
    if (record->record_ms > c->written_ms + FACT_SKEW_MS)
        return 0;
    if (record->send && c->fact && story_send_is_of(record->send, c->fact))
        return 0;
    place = is_at_named_place(c, record) ? FITS_PLACE : 0;
    if (has_same_value(c, record) && (!c->key || c->key == record->key))
        return place | FITS_VALUE;
    if (!is_of_order)
        return c->has_id ? 0 : place;
    if (fact_is_of_other_buyer(record, c->key, c->customer))
        return 0;
    /* story_copies.c knows better than the clocks whether the copy is of such a repeat. */
    if (is_later_repeat(c, record) || !has_same_status(c, record))
        return place | FITS_ORDER;
    return place | FITS_ORDER | FITS_STATUS;
}

/* ---- the best record ---- */

struct candidate {
    struct fact *record; /* NULL: there is none */
    unsigned fit;
    bool is_read; /* by the service of the copy */
    bool is_on_source;
    bool is_earlier; /* than the copy */
};

static bool is_unread_by_service(const struct copy_clues *c, const struct fact *record)
{
    return c->service && c->service->topics.count > 0 &&
           !group_reads(c->service, record->log->topic);
}

static struct candidate candidate_of(const struct story *s, size_t at, const struct copy_clues *c)
{
    struct fact *record = s->facts.items[at];
    unsigned fit = copy_fit(c, record, s->id != NULL);
    int64_t latest_ms = c->written_ms;

    if (!fit)
        return (struct candidate){0};
    /* The service may have announced its failure there, with the bytes of the dead letter. */
    if (!c->named && is_unread_by_service(c, record) && record->record_ms > c->written_ms)
        return (struct candidate){0};
    if (fit & FITS_STATUS)
        latest_ms += FACT_SMALL_SKEW_MS;
    return (struct candidate){.record = record,
                              .fit = fit,
                              .is_read = c->service && group_reads(c->service, record->log->topic),
                              .is_on_source = record->log->topic == c->source,
                              .is_earlier = record->record_ms <= latest_ms};
}

static bool is_better(const struct candidate *a, const struct candidate *b)
{
    if (a->fit != b->fit)
        return a->fit > b->fit;
    if (a->is_read != b->is_read)
        return a->is_read;
    if (a->is_on_source != b->is_on_source)
        return a->is_on_source;
    if (a->is_earlier != b->is_earlier)
        return a->is_earlier;
    return a->record->record_ms >= b->record->record_ms;
}

/* ---- how certain its topic is ---- */

static bool is_next_step(const struct copy_clues *c, const struct candidate *best,
                         const struct candidate *other)
{
    return other->record->record_ms >= best->record->record_ms &&
           other->record->record_ms <= c->written_ms;
}

/* True if the other record, on another topic, may be the original as well as the best one. */
static bool is_rival(const struct copy_clues *c, const struct candidate *best,
                     const struct candidate *other)
{
    if (other->record->log->topic == best->record->log->topic || is_later_repeat(c, other->record))
        return false;
    if (best->is_read && !other->is_read)
        return false;
    /* Where the trace reads no status, a record may still have that of the step before it. */
    if (best->fit == (FITS_ORDER | FITS_STATUS) && !fact_has_own_status(other->record))
        return !best->is_on_source && is_next_step(c, best, other);
    if (other->fit != best->fit)
        return false;
    if (!best->is_on_source)
        return true;
    return best->fit == FITS_ORDER && is_next_step(c, best, other);
}

static bool has_rival(const struct story *s, size_t first, size_t end, const struct copy_clues *c,
                      const struct candidate *best)
{
    for (size_t i = first; i < end; i++) {
        const struct candidate other = candidate_of(s, i, c);

        if (other.record && is_rival(c, best, &other))
            return true;
    }
    return false;
}

/* True if the copy seems to be of a record that the trace has not read, or not yet. */
static bool is_of_unread_record(const struct story *s, const struct copy_clues *c,
                                const struct candidate *best)
{
    size_t order_topics = 0;

    if (best->fit != FITS_ORDER)
        return false;
    if (c->source && !best->is_on_source)
        return true;
    if (is_unread_by_service(c, best->record))
        return true;
    if (!c->status || c->is_notice || !fact_has_own_status(best->record))
        return false;
    ARRAY_EACH (topic, &s->catalog->topics.all)
        order_topics += (*topic)->facts.has_orders;
    return order_topics > 1 && best->record->status->key != c->status;
}

static bool reads_only_source(const struct story *s, const struct copy_clues *c)
{
    if (!c->service || !c->source || !group_reads(c->service, c->source))
        return false;
    ARRAY_EACH (topic, &s->catalog->topics.all) {
        if ((*topic)->facts.has_orders && *topic != c->source && group_reads(c->service, *topic))
            return false;
    }
    return true;
}

static bool is_by_id(const struct story *s, const struct copy_clues *c,
                     const struct candidate *best)
{
    bool has_status = c->fact ? fact_has_own_status(c->fact) : c->status != 0;

    if ((best->fit & FITS_PLACE) || has_same_value(c, best->record))
        return false;
    if (!c->has_id || has_status || !fact_has_own_status(best->record))
        return false;
    return !reads_only_source(s, c);
}

static bool has_any_record(const struct story *s, const struct copy_clues *c)
{
    ARRAY_EACH (each, &s->facts) {
        const struct fact *f = *each;

        if (f->kind == FACT_RECORD && !f->send && !fact_is_of_other_buyer(f, c->key, c->customer))
            return true;
    }
    return false;
}

static struct copy_match match_without_record(const struct story *s, const struct copy_clues *c)
{
    if (c->named)
        return (struct copy_match){.topic = c->named, .evidence = TOPIC_IS_PROVED};
    if (has_any_record(s, c))
        return (struct copy_match){.topic = c->source, .evidence = TOPIC_IS_UNPROVED};
    return (struct copy_match){.topic = c->source, .evidence = TOPIC_IS_GUESSED};
}

struct copy_match copy_match_find(const struct story *s, size_t first, size_t end,
                                  const struct copy_clues *c)
{
    struct candidate best = {0};
    struct copy_match match;

    for (size_t i = first; i < end; i++) {
        const struct candidate other = candidate_of(s, i, c);

        if (other.record && (!best.record || is_better(&other, &best)))
            best = other;
    }
    if (!best.record)
        return match_without_record(s, c);
    match = (struct copy_match){best.record, best.fit, best.record->log->topic, TOPIC_IS_PROVED,
                                is_by_id(s, c, &best)};
    if (c->named)
        return match;
    if (!is_of_unread_record(s, c, &best) && !has_rival(s, first, end, c, &best))
        return match;
    if (!best.is_on_source)
        match = (struct copy_match){0};
    match.evidence = TOPIC_IS_UNPROVED;
    return match;
}

bool copy_match_is_only(const struct story *s, const struct copy_clues *c,
                        const struct copy_match *match)
{
    bool has_status = c->status && !c->is_notice;

    if (match->fit == FITS_ORDER && has_status && fact_has_own_status(match->original))
        return false;
    ARRAY_EACH (record, &s->facts) {
        if (copy_fit(c, *record, true) == match->fit && (*record)->value != match->original->value)
            return false;
    }
    return true;
}
