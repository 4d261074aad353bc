/* The id that ties the most records together may be that of a saga, which no caller knows. If the
 * first record of each saga also has the id of a booking or the like, that is the order's id.
 * parts.c then takes the saga's id for a part, and finds the replies by it. */

#include <stdlib.h>
#include <string.h>

#include "base/list.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "tracker/discover/sampling.h"
#include "tracker/discover/stages.h"

#define SKEW_MS 1000 /* between the machines of one company */

/* Counts the different values of `a`, or the different pairs if `b` is another field. */
static size_t count_different(const struct sample *s, const struct sample_field *a,
                              const struct sample_field *b)
{
    uint32_t *codes = mem_alloc_array(s->count, sizeof(*codes));
    size_t count;

    for (size_t i = 0; i < s->count; i++)
        if (a->codes[i] && b->codes[i])
            codes[i] = (uint32_t)stable_hash_number((uint64_t)a->codes[i] << 32 | b->codes[i]) | 1;
    count = sample_count_distinct(codes, s->count);
    free(codes);
    return count;
}

/* Each saga has one value. A booking may have a second saga, which changes or cancels it. */
static bool names_each_saga(const struct sample *s, const struct sample_field *f,
                            const struct sample_field *saga)
{
    size_t sagas = count_different(s, saga, saga), pairs = count_different(s, f, saga);

    return pairs * 20 >= sagas * 19 && pairs * 19 <= sagas * 20 &&
           count_different(s, f, f) * 2 > sagas && !sample_are_equal(s, f, saga);
}

/* Returns 2 for the id of something that people order, 1 if the topic is named after it, else 0. */
static int rank_name(const struct found_topic *t, const struct sample_field *f)
{
    static const char things[] = "booking, reservation, ride, trip, ticket, claim, loan, "
                                 "application, case, subscription, transfer, appointment, rental";
    const char *name = sample_id_name(f->path);
    char label[STATUS_SIZE], *rest = label;
    int rank = 0;

    if (*f->path != '/' || f->is_wrapped || !sample_is_named_id(f) ||
        order_names_is_in_list(f->path) || sample_id_kind(&t->sample, f) != ID_OF_THING)
        return 0;
    if (order_names_has_order_word(name) && order_names_score(ORDER_PATH_ID, name) > 0)
        return 2;
    status_label(name, strlen(name), label);
    for (const char *word; (word = strsep(&rest, " ")) && rest;) {
        if (list_has(things, word))
            return 2;
        rank |= strlen(word) > 2 && strcasestr(t->name, word) && strcmp(word, "header") != 0;
    }
    return rank;
}

static const struct sample_field *find_known_id(const struct found_topic *t,
                                                const struct sample_field *saga, int min_rank)
{
    const struct sample *s = &t->sample;
    const struct sample_field *best = NULL;

    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++) {
        int rank = rank_name(t, f);

        if (rank >= min_rank && !sample_is_customer(s, f) && names_each_saga(s, f, saga)) {
            best = f;
            min_rank = rank + 1;
        }
    }
    return best;
}

/* A random key that no member repeats may be a saga's id, or that of the order itself. */
static bool is_nameless_key(const struct found_topic *t)
{
    const struct sample *s = &t->sample;
    const struct sample_field *key = t->match.field;

    if (*key->path == '/' || key->longest < SAMPLE_RANDOM_LEN ||
        order_names_has_order_word(t->name))
        return false;
    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++)
        if (f != key && sample_are_equal(s, f, key))
            return false;
    return true;
}

/* Returns for each topic where it has the ids of the start, or no field. */
static struct id_match *match_topics(struct discovery *d, bool is_start_given)
{
    struct id_match *matches = discovery_make_array(d, d->topic_count, sizeof(*matches));
    struct order_ids ids = {0};

    order_ids_add_field(&ids, &d->start->sample, d->start->match.field);
    for (size_t i = 0; i < d->topic_count && !is_start_given; i++) {
        struct id_match m = order_ids_match(&ids, d->topics[i].name, &d->topics[i].sample);

        if (id_match_is_certain(&m) && !m.field->is_wrapped &&
            !discovery_may_have_copies(&d->topics[i]))
            matches[i] = m;
    }
    order_ids_release(&ids);
    matches[d->start - d->topics] = (struct id_match){.field = d->start->match.field};
    return matches;
}

static size_t count_sagas(const struct discovery *d, const struct id_match *matches, size_t topic)
{
    return count_different(&d->topics[topic].sample, matches[topic].field, matches[topic].field);
}

/* A saga that stops before the topic with the known id would belong to no order. */
static bool begins_sagas(const struct discovery *d, const struct id_match *matches, size_t topic)
{
    for (size_t i = 0; i < d->topic_count; i++)
        if (matches[i].field && matches[i].delay_ms <= matches[topic].delay_ms &&
            (matches[i].delay_ms + SKEW_MS < matches[topic].delay_ms ||
             count_sagas(d, matches, topic) * 20 < count_sagas(d, matches, i) * 19))
            return false;
    return true;
}

static int move_start(const struct discover_options *o, struct discovery *d, struct found_topic *t,
                      const struct sample_field *id, struct err *e)
{
    struct windows w = {0};

    d->start->match.field = NULL;
    d->start = t;
    t->match.field = id;
    sampling_want_detector(&w, t);
    if (sampling_read_detectors(&w, o, NULL, e) < 0)
        return -1;
    order_detect_guess(t->detect, id->path, &t->guess);
    return 0;
}

int discovery_prefer_known_id(const struct discover_options *o, struct discovery *d, struct err *e)
{
    bool is_thing = sample_id_kind(&d->start->sample, d->start->match.field) == ID_OF_THING;
    const struct id_match *matches;

    if (o->id_path || (is_thing && !is_nameless_key(d->start)))
        return 0;
    matches = match_topics(d, o->start_topic != NULL);
    for (size_t i = 0; i < d->topic_count; i++) {
        const struct sample_field *id =
            matches[i].field ? find_known_id(&d->topics[i], matches[i].field, 1 + is_thing) : NULL;

        if (id && begins_sagas(d, matches, i))
            return move_start(o, d, &d->topics[i], id, e);
    }
    return 0;
}
