/* The rules of discovery. The orders are the ids of one topic, the start. Every other topic ends as
 * one of three:
 *
 *   a topic with orders   most of its records have one of these ids (order_ids.c) and do not only
 *                         look alike (discovery_rivals.c), or they have the id of a part of such an
 *                         order (discovery_parts.c)
 *   a topic of copies     its records name a topic with orders as their origin, or repeat that
 *                         topic's values under a name or a header that speaks of failure
 *   left out              everything else
 *
 * Copies have the ids, too. So a topic that might have copies is tested for that first, and only
 * after all the unsuspicious topics, one of which may be its source. */

#include "trace/discovery.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/stable_hash.h"
#include "record/dialect.h"
#include "trace/topic_name.h"

const char *const discovery_ignored_groups[] = {"console-consumer-*", "*-watch-tracker-*", NULL};

void discovery_release(struct discovery *d)
{
    for (size_t i = 0; i < d->topic_count; i++) {
        sample_release(&d->topics[i].sample);
        order_detect_free(d->topics[i].detect);
    }
    order_ids_release(&d->ids);
    found_flow_release(&d->flow);
    free((void *)d->twins.items);
    free((void *)d->ranked.items);
    arena_release(&d->arena);
    *d = (struct discovery){0};
}

struct found_topic *discovery_find_topic(const struct discovery *d, const char *name)
{
    for (size_t i = 0; i < d->topic_count; i++)
        if (strcmp(d->topics[i].name, name) == 0)
            return &d->topics[i];
    return NULL;
}

bool discovery_has_orders(const struct found_topic *t)
{
    return t && t->is_traced && t->role == TOPIC_ORDERS;
}

static bool is_most(size_t count, const struct found_topic *t)
{
    return count * 2 > t->sample.count;
}

/* ---- groups ---- */

bool discovery_group_reads(const struct cluster_group *g, const char *topic)
{
    for (size_t i = 0; i < g->commit_count; i++)
        if (strcmp(g->commits[i].topic, topic) == 0)
            return true;
    for (size_t i = 0; i < g->assigned_count; i++)
        if (strcmp(g->assigned[i].topic, topic) == 0)
            return true;
    return false;
}

bool discovery_is_service(const struct discovery *d, const struct found_group *g)
{
    for (const char *const *pattern = discovery_ignored_groups; *pattern; pattern++)
        if (fnmatch(*pattern, g->group->name, 0) == 0)
            return false;
    for (size_t i = 0; i < d->topic_count && g->behind_ms == 0; i++)
        if (discovery_has_orders(&d->topics[i]) &&
            discovery_group_reads(g->group, d->topics[i].name))
            return true;
    return false;
}

/* ---- the start ---- */

/* Records that were sent again keep the headers of their failure, so a few of them mean nothing. */
bool discovery_may_have_copies(const struct found_topic *t)
{
    return topic_name_hint(t->name) != TOPIC_HINT_NONE || is_most(t->sample.with_failure, t) ||
           is_most(t->sample.with_error, t);
}

int discovery_start_score(const struct found_topic *t)
{
    bool has[ORDER_PATH_DETECTED] = {0}, names_order = false;
    const struct sample *s = &t->sample;
    int score = 0;

    if (s->count == 0 || discovery_may_have_copies(t))
        return 0;
    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++) {
        if (*f->path != '/' || f->is_wrapped || f->count * 2 < s->count)
            continue;
        for (enum order_path path = 0; path < ORDER_PATH_DETECTED; path++) {
            bool fits = order_names_score(path, f->path) > 0 ||
                        order_names_score(path, strrchr(f->path, '/')) > 0;

            has[path] |= fits;
            names_order |= fits && path == ORDER_PATH_ID && order_names_has_order_word(f->path);
        }
    }
    for (int path = 0; path < ORDER_PATH_DETECTED; path++)
        score += has[path];
    if (order_names_is_order_topic(t->name))
        return score + 5 + 2 * names_order;
    if (names_order || order_names_has_order_word(t->name))
        return score + 2 + 2 * names_order;
    /* Bookings, rides and tickets are orders, too. A product has a price, but no customer. */
    if (has[ORDER_PATH_CUSTOMER] && has[ORDER_PATH_TOTAL])
        return score;
    return has[ORDER_PATH_STATUS] && (has[ORDER_PATH_CUSTOMER] || has[ORDER_PATH_TOTAL])
               ? DISCOVERY_WEAK_START
               : 0;
}

size_t discovery_count_joins(const struct discovery *d, const struct found_topic *t,
                             const struct sample_field *id)
{
    struct order_ids ids = {0};
    size_t joins = 0;

    order_ids_add_field(&ids, &t->sample, id);
    for (const struct found_topic *other = d->topics; other < d->topics + d->topic_count; other++) {
        struct id_match m;

        if (other == t || discovery_may_have_copies(other))
            continue;
        m = order_ids_match(&ids, other->name, &other->sample);
        joins += id_match_is_certain(&m);
    }
    order_ids_release(&ids);
    return joins;
}

/* Returns the share of the records, in per cent, that are the first with their value of `f` and,
 * unless it is NULL, of `status`. */
static size_t unique_percent(const struct sample *s, const struct sample_field *f,
                             const struct sample_field *status)
{
    uint32_t *codes = mem_alloc_array(s->count, sizeof(*codes));
    size_t distinct;

    for (size_t i = 0; i < s->count; i++)
        codes[i] =
            f->codes[i] && status
                ? (uint32_t)stable_hash_number((uint64_t)f->codes[i] << 32 | status->codes[i]) | 1
                : f->codes[i];
    distinct = sample_count_distinct(codes, s->count);
    free(codes);
    return distinct * 100 / f->count;
}

static bool could_be_id(const struct sample *s, const struct sample_field *f)
{
    for (int path = ORDER_PATH_ID + 1; path < ORDER_PATH_DETECTED; path++)
        if (order_names_score((enum order_path)path, f->path) > 0)
            return false;
    return !f->is_wrapped && f->count * 10 >= s->count * 9;
}

/* The id of an order comes again with each new status, and seldom twice with the same. */
static bool has_life_cycle(const struct sample *s, const struct sample_field *f,
                           const struct sample_field *status)
{
    return status && unique_percent(s, f, NULL) <= 75 && unique_percent(s, f, status) >= 95;
}

const struct sample_field *discovery_choose_id(const struct discovery *d,
                                               const struct found_topic *t,
                                               const struct sample_field *by_name,
                                               const char *status_path)
{
    const struct sample *s = &t->sample;
    const struct sample_field *status = status_path ? sample_find(s, status_path, false) : NULL;
    const struct sample_field *best = by_name;
    bool says_order = by_name && order_names_has_order_word(by_name->path);
    size_t best_joins = 0;

    if (by_name && (has_life_cycle(s, by_name, status) || discovery_count_joins(d, t, by_name) > 0))
        return order_ids_widen(s, by_name);
    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++) {
        size_t joins;

        /* An order may have a number for people, and an id that the services use. */
        if (!could_be_id(s, f) || (says_order && order_names_score(ORDER_PATH_ID, f->path) <= 0))
            continue;
        if (!says_order && has_life_cycle(s, f, status))
            joins = 1 + discovery_count_joins(d, t, f);
        else
            joins = unique_percent(s, f, NULL) >= 90 ? discovery_count_joins(d, t, f) : 0;
        if (joins > best_joins || (joins > 0 && joins == best_joins && *best->path != '/')) {
            best = f;
            best_joins = joins;
        }
    }
    return best ? order_ids_widen(s, best) : NULL;
}

/* ---- topics with orders ---- */

static bool join(struct discovery *d, struct found_topic *t)
{
    t->match = order_ids_match(&d->ids, t->name, &t->sample);
    if (!id_match_is_certain(&t->match) || t->match.field->is_wrapped ||
        discovery_is_look_alike(d, t))
        return false;
    t->match.field = order_ids_widen(&t->sample, t->match.field);
    t->is_traced = true;
    t->role = TOPIC_ORDERS;
    order_ids_add_field(&d->ids, &t->sample, t->match.field);
    return true;
}

/* Each topic brings ids of its own, which may join a further one. */
static void join_unsuspicious(struct discovery *d)
{
    size_t known;

    do {
        known = d->ids.count;
        for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
            if (!t->is_traced && !t->family && !t->objection && !discovery_may_have_copies(t))
                join(d, t);
    } while (d->ids.count > known);
}

/* ---- topics of copies ---- */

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
static const struct found_topic *source_by_name(const struct discovery *d,
                                                const struct found_topic *t)
{
    const struct found_topic *best = NULL;

    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++)
        if (o != t && (discovery_has_orders(o) || !discovery_may_have_copies(o)) &&
            topic_name_mentions(t->name, o->name) &&
            (!best || strlen(o->name) > strlen(best->name)))
            best = o;
    return discovery_has_orders(best) ? best : NULL;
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

/* Returns true if the topic has copies, of orders or of something else. */
static bool test_for_copies(struct discovery *d, struct found_topic *t)
{
    bool is_named_dead = topic_name_hint(t->name) == TOPIC_HINT_DEAD;
    bool is_certain = is_named_dead || is_most(t->sample.with_failure, t);
    struct sources s = sources_by_headers(d, t);
    size_t repeated;

    if (is_most(t->sample.with_origin, t) && s.first)
        return trace_as_copies(t, COPY_BY_HEADERS, s);
    if (is_most(t->sample.with_origin, t) && is_certain)
        return true;
    s = sources_by_values(d, t, &repeated);
    if (is_certain ? repeated > 0 : is_most(repeated, t))
        return trace_as_copies(t, COPY_BY_VALUES, s);
    if (!is_named_dead && t->sample.count > 0)
        return false;
    s = (struct sources){source_by_name(d, t), false};
    t->match = order_ids_match(&d->ids, t->name, &t->sample);
    if (s.first || id_match_is_certain(&t->match))
        trace_as_copies(t, COPY_BY_NAME, s);
    return true;
}

static int compare_name_lengths(const void *a, const void *b)
{
    const struct found_topic *x = *(struct found_topic *const *)a;
    const struct found_topic *y = *(struct found_topic *const *)b;
    size_t x_len = strlen(x->name), y_len = strlen(y->name);

    return x_len != y_len ? (x_len > y_len) - (x_len < y_len) : strcmp(x->name, y->name);
}

void discovery_follow_orders(struct discovery *d)
{
    struct found_topic **suspects = mem_alloc_array(d->topic_count, sizeof(struct found_topic *));
    size_t count = 0;

    d->start->is_traced = true;
    d->start->role = TOPIC_ORDERS;
    discovery_find_look_alikes(d);
    join_unsuspicious(d);
    discovery_join_replies(d);
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
        if (!t->is_traced && !t->family && discovery_may_have_copies(t))
            suspects[count++] = t;
    /* payment-failed comes before payment-failed-dlq. */
    qsort(suspects, count, sizeof(struct found_topic *), compare_name_lengths);
    for (size_t i = 0; i < count; i++)
        if (!test_for_copies(d, suspects[i]))
            join(d, suspects[i]);
    /* Now the sources are known whose names are longer than those of their copies. */
    for (size_t i = 0; i < count; i++)
        if (!suspects[i]->is_traced)
            test_for_copies(d, suspects[i]);
    free(suspects);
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

void discovery_explain_copies(struct discovery *d)
{
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        enum topic_hint hint = topic_name_hint(t->name);
        bool is_unclaimed =
            !t->is_traced && !t->family && hint == TOPIC_HINT_DEAD && t->sample.count == 0;
        const struct cluster_group *service;

        if (discovery_has_orders(t) || (!t->is_traced && !is_unclaimed))
            continue;
        service = service_by_name(d, t);
        t->service = service ? service->name : NULL;
        if (is_unclaimed && service) /* billing-dlq */
            trace_as_copies(t, COPY_BY_NAME, (struct sources){0});
        if (t->is_traced && hint < TOPIC_HINT_RETRY && behaves_as_retry(d, t))
            t->role = TOPIC_RETRY;
    }
}
