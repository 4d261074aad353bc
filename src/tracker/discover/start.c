/* Where the search begins: the topic that looks most like orders, and the place of their id.
 *
 * If nothing is called an order, the start is a topic in which the same ids appear with changing
 * statuses, even if a status comes twice, or if only a few of its records have an id. The id that
 * people know, such as bookingId, comes first. That of a workflow, a message or a trace is the last
 * choice. */

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/hash_table.h"
#include "base/json_path.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "order/detect/status_places.h"
#include "tracker/discover/sampling.h"
#include "tracker/discover/stages.h"
#include "tracker/discover/windows.h"

#define ID_RECORDS     100000
#define CANDIDATES_MAX 5
#define JOINS_MAX      2 /* that count for a candidate: customers are in many topics, too */
#define PLACE_SHARE    5 /* the most frequent place of an id is in one of so many records */

#define LIFE_CYCLE_SCORE 8 /* more than all names of fields give together */
#define STATUSES_MAX     4 /* of one id that count: a ride has more of them than its payment */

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

/* Returns how many other topics have the values of this field as ids. */
static size_t count_joins(const struct discovery *d, const struct found_topic *t,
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

/* Returns the field with the alternatives that its own topic shows. */
static const struct sample_field *with_alternatives(struct discovery *d,
                                                    const struct found_topic *t,
                                                    const struct sample_field *f)
{
    struct order_ids ids = {0};

    if (f->count == t->sample.count || f->count * PLACE_SHARE < t->sample.count ||
        !sample_is_named_id(f))
        return f;
    order_ids_add_field(&ids, &t->sample, f);
    f = order_ids_complete(&ids, t->name, &t->sample, f, &d->arena);
    order_ids_release(&ids);
    return f;
}

static bool could_be_id(const struct sample *s, const struct sample_field *f)
{
    for (int path = ORDER_PATH_ID + 1; path < ORDER_PATH_DETECTED; path++)
        if (order_names_score((enum order_path)path, f->path) > 0)
            return false;
    return !f->is_wrapped && f->count * 10 >= s->count * 9 && !sample_is_customer(s, f);
}

/* What the records of one id have shown so far. */
struct life {
    uint32_t first; /* status */
    size_t records;
    bool begins_again, is_last_old;
};

/* True if nearly all ids with several records have their first or their last status only once. A
 * repair may wait for a part twice, but a customer or a vehicle goes through all statuses again. */
static bool begins_or_ends_once(const struct sample *s, const struct sample_field *f,
                                const struct sample_field *status)
{
    struct hash_table lives = {0}, steps = {0};
    size_t several = 0, cycling = 0;

    for (size_t i = 0; i < s->count; i++) {
        const uint32_t step[] = {f->codes[i], status->codes[i]};
        struct life *life;

        if (!step[0])
            continue;
        life = hash_table_get(&lives, step, sizeof(*step), sizeof(*life));
        cycling -= life->begins_again && life->is_last_old;
        life->is_last_old = hash_table_find(&steps, step, sizeof(step)) != NULL;
        hash_table_get(&steps, step, sizeof(step), 1);
        if (life->records++ == 0)
            life->first = step[1];
        else
            life->begins_again |= step[1] == life->first;
        several += life->records == 2;
        cycling += life->begins_again && life->is_last_old;
    }
    hash_table_release(&lives);
    hash_table_release(&steps);
    return cycling * 10 <= several;
}

/* The id of an order comes again with each new status. It may have some of them twice. */
static bool has_life_cycle(const struct sample *s, const struct sample_field *f,
                           const struct sample_field *status)
{
    size_t new_steps;

    if (!status || unique_percent(s, f, NULL) > 75)
        return false;
    new_steps = unique_percent(s, f, status);
    return new_steps >= 95 || (new_steps >= 40 && begins_or_ends_once(s, f, status));
}

/* The search for the id in one topic. */
struct id_search {
    struct discovery *d;
    const struct found_topic *topic;
    const struct sample_field *status; /* or NULL */
    bool says_order;                   /* the name of a field does */
};

/* Returns the field of this kind that ties the most records together, or NULL if none does. */
static const struct sample_field *find_by_values(const struct id_search *search, enum id_kind kind)
{
    const struct sample *s = &search->topic->sample;
    const struct sample_field *best = NULL;
    size_t best_points = 0;

    for (size_t i = 0; i < s->field_count; i++) {
        const struct sample_field *f = with_alternatives(search->d, search->topic, &s->fields[i]);
        size_t ties, points;

        /* An order may have a number for people, and an id that the services use. */
        if (!could_be_id(s, f) || sample_id_kind(s, f) != kind ||
            (search->says_order && order_names_score(ORDER_PATH_ID, f->path) <= 0))
            continue;
        ties = !search->says_order && has_life_cycle(s, f, search->status);
        if (ties > 0 || unique_percent(s, f, NULL) >= 90)
            ties += count_joins(search->d, search->topic, f);
        /* A name counts most, since a fare is as unique as its ride. A member beats the key. */
        points =
            ties * 2 + (*f->path == '/') + (sample_is_named_id(f) ? 2 * search->d->topic_count : 0);
        if (ties > 0 && points > best_points) {
            best = f;
            best_points = points;
        }
    }
    return best;
}

/* Returns the field that identifies the orders of a topic, or NULL. `by_name` is the field whose
 * name says so, or NULL. The values may overrule the name: "id" is often the id of an event. */
static const struct sample_field *choose_id(struct discovery *d, const struct found_topic *t,
                                            const struct sample_field *by_name,
                                            const char *status_path)
{
    const struct sample *s = &t->sample;
    const struct id_search search = {d, t, status_path ? sample_find(s, status_path, false) : NULL,
                                     by_name && order_names_has_order_word(by_name->path)};
    const struct sample_field *best = NULL;

    by_name = by_name ? with_alternatives(d, t, by_name) : NULL;
    if (by_name && sample_id_kind(s, by_name) == ID_OF_THING &&
        (has_life_cycle(s, by_name, search.status) || count_joins(d, t, by_name) > 0))
        best = by_name;
    for (enum id_kind kind = ID_OF_THING; kind <= (by_name ? ID_OF_MESSAGE : ID_OF_TRACE) && !best;
         kind++)
        best = find_by_values(&search, kind);
    best = best ? best : by_name;
    return best ? order_ids_widen(s, best) : NULL;
}

/* Returns how many statuses an id of the topic usually has, or 0 if no id has a life cycle. */
static int count_statuses(struct discovery *d, const struct found_topic *t)
{
    const struct sample *s = &t->sample;
    const struct sample_field *end = s->fields + s->field_count;
    size_t most = 0;

    for (const struct sample_field *place = s->fields; place < end; place++) {
        const struct sample_field *f = with_alternatives(d, t, place);

        if (!sample_is_named_id(f) || !could_be_id(s, f) || sample_id_kind(s, f) == ID_OF_TRACE)
            continue;
        for (const struct sample_field *status = s->fields; status < end; status++)
            if ((*status->path == '/' ? sample_is_named_status(status)
                                      : unique_percent(s, status, NULL) <= 10) &&
                has_life_cycle(s, f, status))
                most = MAX(most, 100 / MAX(unique_percent(s, f, NULL), 1));
    }
    return (int)MIN(most, STATUSES_MAX);
}

static bool has_order_id(const struct sample *s)
{
    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++)
        if (order_names_has_order_word(f->path) && order_names_score(ORDER_PATH_ID, f->path) > 0)
            return true;
    return false;
}

bool discovery_is_anything_called_order(const struct discovery *d)
{
    for (const struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        if ((t->sample.count > 0 && order_names_has_order_word(t->name)) ||
            has_order_id(&t->sample))
            return true;
    }
    return false;
}

/* Rides and loans are orders, too: their ids come again with each new status, on one topic or on
 * topics such as ride-requested and ride-completed. */
static int score_of(struct discovery *d, const struct found_topic *t, bool is_by_names)
{
    int statuses, score = discovery_start_score(t);

    if (t->sample.count == 0 || discovery_may_have_copies(t))
        return score;
    /* If one topic has all messages of a shop, only a few of them may say "order". */
    if (is_by_names && score == 0 && has_order_id(&t->sample) && count_statuses(d, t) > 0)
        return DISCOVERY_WEAK_START + 1;
    if (is_by_names)
        return score;
    statuses = count_statuses(d, t);
    if (statuses > 0)
        return LIFE_CYCLE_SCORE + statuses;
    return score == 0 && status_places_is_outcome(t->name) ? DISCOVERY_WEAK_START : score;
}

/* ---- the choice ---- */

struct candidate {
    struct found_topic *topic;
    int score;
};

/* All rides are requested, and fewer are completed. */
static bool is_before(const struct found_topic *t, int score, const struct candidate *other)
{
    if (score == DISCOVERY_WEAK_START && other->score == score)
        return t->sample.count > other->topic->sample.count;
    return score > other->score;
}

/* Returns how many topics may be the start; the best are first. */
static size_t find_candidates(const struct discover_options *o, struct discovery *d,
                              struct candidate best[CANDIDATES_MAX])
{
    bool is_by_names = discovery_is_anything_called_order(d);
    size_t count = 0;

    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        int score =
            o->start_topic ? strcmp(t->name, o->start_topic) == 0 : score_of(d, t, is_by_names);
        size_t at;

        if (score == 0 || (count == CANDIDATES_MAX && !is_before(t, score, &best[count - 1])))
            continue;
        count += count < CANDIDATES_MAX;
        for (at = count - 1; at > 0 && is_before(t, score, &best[at - 1]); at--)
            best[at] = best[at - 1];
        best[at] = (struct candidate){t, score};
    }
    return count;
}

static bool is_at(const struct sample_field *f, const struct json_path *path)
{
    struct json_path own;

    if (*f->path != '/' || f->is_wrapped || !json_path_parse(&own, f->path) ||
        own.count != path->count)
        return false;
    for (size_t i = 0; i < own.count; i++)
        if (own.steps[i].len != path->steps[i].len)
            return false;
    return strcmp(own.names, path->names) == 0;
}

static const struct sample_field *find_at(const struct sample *s, const struct json_path *path)
{
    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++)
        if (is_at(f, path))
            return f;
    return NULL;
}

/* As the tracker does, this first takes the commas for a part of a name. */
static const struct sample_field *find_given_id(struct discovery *d, const struct sample *s,
                                                const char *paths)
{
    struct json_path path;
    const struct sample_field *id = json_path_parse(&path, paths) ? find_at(s, &path) : NULL;

    if (id)
        return id;
    while (json_path_next(&paths, &path)) {
        const struct sample_field *f = find_at(s, &path);

        if (f)
            id = id ? order_ids_join(s, id, f, &d->arena) : f;
    }
    return id;
}

static const struct sample_field *find_id(const struct discover_options *o, struct discovery *d,
                                          struct found_topic *t)
{
    const struct sample *s = &t->sample;
    const char *by_name;

    order_detect_guess(t->detect, NULL, &t->guess);
    if (o->id_path)
        return find_given_id(d, s, o->id_path);
    by_name = t->guess.format == ORDER_BYTES ? SAMPLE_KEY : t->guess.paths[ORDER_PATH_ID];
    return choose_id(d, t, by_name ? sample_find(s, by_name, false) : NULL,
                     t->guess.paths[ORDER_PATH_STATUS]);
}

int discovery_choose_start(const struct discover_options *o, struct discovery *d, struct err *e)
{
    struct candidate candidates[CANDIDATES_MAX];
    size_t count = find_candidates(o, d, candidates);
    const struct sample_field *start_id = NULL;
    struct windows w = {0};
    int best = 0;

    for (size_t i = 0; i < count; i++)
        sampling_want_detector(&w, candidates[i].topic);
    if (sampling_read_detectors(&w, o, NULL, e) < 0)
        return -1;
    for (const struct candidate *c = candidates; c < candidates + count; c++) {
        const struct sample_field *id =
            c->score + JOINS_MAX > best ? find_id(o, d, c->topic) : NULL;
        size_t joins = id ? count_joins(d, c->topic, id) : 0;
        int score = c->score + (int)(joins < JOINS_MAX ? joins : JOINS_MAX);

        if (id && score > best && (score > DISCOVERY_WEAK_START || o->start_topic)) {
            best = score;
            d->start = c->topic;
            start_id = id;
        }
    }
    if (d->start)
        d->start->match.field = start_id;
    return 0;
}

/* ---- the ids of the orders ---- */

struct id_reader {
    struct order_format format;
    struct order_ids *ids;
    int64_t *oldest_ms; /* of each partition */
    struct arena scratch;
};

static void add_id(void *ctx, struct found_topic *, const struct message *m)
{
    struct id_reader *r = ctx;
    struct order_facts facts;

    r->format.read(&r->format, m, &r->scratch, &facts, NULL);
    if (facts.id)
        order_ids_add(r->ids, sample_code(facts.id, strlen(facts.id)), m->timestamp_ms);
    if (r->oldest_ms[m->partition] == 0)
        r->oldest_ms[m->partition] = m->timestamp_ms;
    arena_reset(&r->scratch);
}

/* The records of a slow service are about orders that are older than the sample. */
int discovery_read_ids(const struct discover_options *o, struct discovery *d, struct err *e)
{
    struct found_topic *t = d->start;
    const char *path = t->match.field->paths ? t->match.field->paths : t->match.field->path;
    const char *const paths[ORDER_PATH_COUNT] = {path};
    enum order_kind kind = order_kind_has_schema(t->guess.format) ? t->guess.format : ORDER_JSON;
    struct id_reader r = {
        .format = order_format_make(*path == '/' ? kind : ORDER_BYTES, paths),
        .ids = &d->ids,
        .oldest_ms = discovery_make_array(d, t->partition_count, sizeof(int64_t)),
    };
    struct windows w = {0};
    int rc;

    discovery_say(o, "the orders are in %s; looking for their ids in the other topics", t->name);
    order_ids_add_field(&d->ids, &t->sample, t->match.field);
    windows_add_topic(&w, t, WINDOW_NEWEST, ID_RECORDS);
    rc = windows_read(&w, o, "the ids", add_id, &r, e);
    arena_release(&r.scratch);
    for (size_t i = 0; i < t->partition_count; i++)
        if (r.oldest_ms[i] > d->ids.complete_from_ms)
            d->ids.complete_from_ms = r.oldest_ms[i];
    return rc;
}
