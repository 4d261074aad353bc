/* Retry and dead letter topics: which topics have copies of the records with orders, from which
 * topic these come, and which service writes them. */

#include <string.h>
#include <sys/param.h>

#include "record/letters/dialect.h"
#include "tracker/discover/stages.h"
#include "tracker/trace/topic_name.h"

static bool is_most(size_t count, const struct found_topic *t)
{
    return count * 2 > t->sample.count;
}

/* Records that were sent again keep the headers of their failure, so a few of them mean nothing. */
bool discovery_may_have_copies(const struct found_topic *t)
{
    return topic_name_hint(t->name) != TOPIC_HINT_NONE || is_most(t->sample.with_failure, t) ||
           is_most(t->sample.with_error, t);
}

/* The topics with orders from which the copies come. */
struct sources {
    const struct found_topic *first;
    bool are_several;
};

static void add_source(struct sources *s, const struct found_topic *t)
{
    s->are_several |= s->first && s->first != t;
    s->first = s->first ? s->first : t;
}

/* The origin of a dead letter may be a retry topic. */
static struct sources sources_by_headers(const struct discovery *d, const struct found_topic *t)
{
    struct sources s = {0};

    for (size_t i = 0; i < t->sample.origin_count; i++) {
        const struct found_topic *origin = discovery_find_topic(d, t->sample.origins[i].topic);

        if (origin && origin->is_traced && !discovery_has_orders(origin))
            origin = origin->source;
        if (discovery_has_orders(origin))
            add_source(&s, origin);
    }
    return s;
}

/* orders-archive-dlq belongs to orders-archive if there is such a topic, and not to orders. */
static const struct found_topic *find_namesake(const struct discovery *d,
                                               const struct found_topic *t)
{
    const struct found_topic *best = NULL;

    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++)
        if (o != t && (discovery_has_orders(o) || !discovery_may_have_copies(o)) &&
            topic_name_mentions(t->name, o->name) &&
            (!best || strlen(o->name) > strlen(best->name)))
            best = o;
    return best;
}

static const struct found_topic *source_by_name(const struct discovery *d,
                                                const struct found_topic *t)
{
    const struct found_topic *namesake = find_namesake(d, t);

    return discovery_has_orders(namesake) ? namesake : NULL;
}

/* A service that passes records on unchanged leaves the same values in two topics. Then the name
 * decides. `repeated` gets how many records are copies. */
static struct sources sources_by_values(const struct discovery *d, const struct found_topic *t,
                                        size_t *repeated)
{
    const struct found_topic *named = source_by_name(d, t);
    struct sources s = {0};
    size_t of_named = 0, most = 0;

    *repeated = 0;
    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++) {
        size_t count = discovery_has_orders(o) ? sample_count_repeats(&t->sample, &o->sample) : 0;

        if (count > 0)
            add_source(&s, o);
        of_named = o == named ? count : of_named;
        most = count > most ? count : most;
        *repeated += count;
    }
    return of_named > 0 && of_named == most && is_most(of_named, t) ? (struct sources){named, false}
                                                                    : s;
}

static bool trace_as_copies(struct found_topic *t, enum copy_evidence evidence, struct sources s)
{
    t->is_traced = true;
    t->role = topic_name_hint(t->name) == TOPIC_HINT_RETRY ? TOPIC_RETRY : TOPIC_DEAD_LETTER;
    t->evidence = evidence;
    t->source = s.are_several ? NULL : s.first;
    return true;
}

/* `errors` has records that a service could not handle, and payment-failed has events. */
static bool is_named_for_errors(const struct found_topic *t)
{
    return topic_name_hint(t->name) == TOPIC_HINT_ERROR &&
           (topic_name_mentions(t->name, "error") || topic_name_mentions(t->name, "errors") ||
            topic_name_shares(t->name, "failed-failure-invalid-parked-parking-quarantine-event")
                    .others == 0);
}

bool discovery_test_for_copies(struct discovery *d, struct found_topic *t)
{
    bool is_named_dead = topic_name_hint(t->name) == TOPIC_HINT_DEAD;
    bool is_certain = is_named_dead || is_most(t->sample.with_failure, t);
    struct sources s = sources_by_headers(d, t);
    size_t repeated;

    if (is_most(t->sample.with_origin, t) && s.first)
        return trace_as_copies(t, COPY_BY_HEADERS, s);
    if (is_most(t->sample.with_origin, t) && is_certain)
        return true;
    /* A saga may pass one document on unchanged, whatever the outcome of its step is. */
    if (!is_certain && !is_most(t->sample.with_error, t) &&
        topic_name_hint(t->name) == TOPIC_HINT_ERROR && !is_named_for_errors(t) &&
        discovery_other_outcome(d, t))
        return false;
    s = sources_by_values(d, t, &repeated);
    if (is_certain ? repeated > 0 : is_most(repeated, t))
        return trace_as_copies(t, COPY_BY_VALUES, s);
    if (!is_named_dead && t->sample.count > 0 &&
        !(is_named_for_errors(t) && is_most(t->sample.with_reason, t)))
        return false;
    s = (struct sources){source_by_name(d, t), false};
    t->match = order_ids_match(&d->ids, t->name, &t->sample);
    if (s.first || id_match_is_certain(&t->match))
        trace_as_copies(t, COPY_BY_NAME, s);
    return true;
}

/* ---- what the groups tell about topics of copies ---- */

/* Returns the service with the longest name that is in the topic's name and could have written its
 * records, or NULL. */
static const struct cluster_group *service_by_name(const struct discovery *d,
                                                   const struct found_topic *t)
{
    const struct cluster_group *best = NULL;

    for (const struct found_group *g = d->groups; g < d->groups + d->group_count; g++) {
        const char *name = g->group->name;

        if (discovery_is_service(d, g) &&
            (!t->source || discovery_group_reads(g->group, t->source->name)) &&
            topic_name_mentions_group(t->name, t->source ? t->source->name : NULL, name) &&
            (!best || strlen(name) > strlen(best->name)))
            best = g->group;
    }
    return best;
}

static bool is_read(const struct discovery *d, const struct found_topic *t)
{
    for (size_t i = 0; i < d->group_count; i++)
        if (discovery_group_reads(d->groups[i].group, t->name))
            return true;
    return false;
}

/* True if records of `t` come again later on `next`, from the same group. */
static bool is_followed_by(const struct found_topic *t, const struct found_topic *next)
{
    size_t later = 0, earlier = 0;

    for (const struct sample_record *n = next->sample.records;
         n < next->sample.records + next->sample.count; n++) {
        int64_t first_ms = INT64_MAX;

        for (const struct sample_record *r = t->sample.records;
             r < t->sample.records + t->sample.count; r++)
            if (r->value == n->value && r->group == n->group && r->time_ms < first_ms)
                first_ms = r->time_ms;
        later += first_ms < n->time_ms;
        earlier += first_ms != INT64_MAX && first_ms > n->time_ms;
    }
    return later > earlier && is_most(later, next);
}

/* For a topic whose name does not tell: a retry topic is read, and what fails again moves on. */
static bool behaves_as_retry(const struct discovery *d, const struct found_topic *t)
{
    if (t->sample.dialect && strcmp(t->sample.dialect, DIALECT_SMALLRYE_RETRY) == 0)
        return is_read(d, t);
    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++)
        if (o != t && o->is_traced && !discovery_has_orders(o) && o->source == t->source &&
            is_read(d, t) && is_followed_by(t, o))
            return true;
    return false;
}

/* Returns how many words of the name are those of a topic or group of this flow, or of another. */
static int count_own_words(const struct discovery *d, const char *name, bool is_of_flow)
{
    int most = 0;

    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++)
        if (is_of_flow ? discovery_has_orders(o) : !o->is_traced && !discovery_may_have_copies(o))
            most = MAX(most, topic_name_shares(name, o->name).shared);
    for (const struct found_group *g = d->groups; g < d->groups + d->group_count; g++)
        if (discovery_is_service(d, g) == is_of_flow)
            most = MAX(most, topic_name_shares(name, g->group->name).shared);
    return most;
}

/* A dead letter topic is empty as long as all goes well. It is traced unless its name says that it
 * is somebody else's, as clicks-dlq does beside clicks. */
static bool awaits_copies(const struct discovery *d, const struct found_topic *t)
{
    if (t->is_traced || t->family || t->is_of_actions || t->sample.count > 0 ||
        (topic_name_hint(t->name) < TOPIC_HINT_RETRY && !is_named_for_errors(t)))
        return false;
    if (service_by_name(d, t))
        return true;
    if (find_namesake(d, t) && !source_by_name(d, t))
        return false;
    return !t->problem && (topic_name_shares(t->name, "failed-event").others == 0 ||
                           count_own_words(d, t->name, true) >= count_own_words(d, t->name, false));
}

void discovery_explain_copies(struct discovery *d)
{
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        const struct cluster_group *service;

        if (awaits_copies(d, t))
            trace_as_copies(t, COPY_BY_NAME, (struct sources){0});
        if (discovery_has_orders(t) || !t->is_traced)
            continue;
        service = service_by_name(d, t);
        t->service = service ? service->name : NULL;
        if (topic_name_hint(t->name) < TOPIC_HINT_RETRY && behaves_as_retry(d, t))
            t->role = TOPIC_RETRY;
    }
}
