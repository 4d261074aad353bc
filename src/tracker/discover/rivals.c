/* Counters collide: staging, another country and the purchase orders all have an order 1007. Two
 * rules keep such topics out. One looks at the names of the topics, and one at their records.
 * The topics of two outcomes, such as order-confirmed and order-rejected, are of one family. */

#include <string.h>
#include <strings.h>

#include "base/list.h"
#include "order/detect/status_places.h"
#include "tracker/discover/stages.h"
#include "tracker/trace/topic_name.h"

#define PAIRS_MIN  5 /* of records with the same id, to compare their other values */
#define MOVES_MAX  4
#define CLOSELY_MS 60000 /* a service that answers within this time has read the order */

/* ---- records ---- */

enum comparison { NOT_COMPARED, DIFFERENT, EQUAL };

/* Compares a field of the start with one of `t`, in the records that have the same id. */
static enum comparison compare_fields(const struct found_topic *start,
                                      const struct sample_field *ours, const struct found_topic *t,
                                      const struct sample_field *theirs)
{
    const uint32_t *our_ids = start->match.field->codes, *their_ids = t->match.field->codes;
    struct hash_table values = {0};
    size_t pairs = 0, equal = 0;

    for (size_t i = 0; i < start->sample.count; i++)
        if (our_ids[i] && ours->codes[i])
            *(uint32_t *)hash_table_get(&values, &our_ids[i], sizeof(*our_ids), sizeof(uint32_t)) =
                ours->codes[i];
    for (size_t i = 0; i < t->sample.count; i++) {
        const uint32_t *value = hash_table_find(&values, &their_ids[i], sizeof(*their_ids));

        pairs += value && theirs->codes[i];
        equal += value && theirs->codes[i] == *value;
    }
    hash_table_release(&values);
    return pairs < PAIRS_MIN ? NOT_COMPARED : equal * 2 > pairs ? EQUAL : DIFFERENT;
}

static bool is_named_for(enum order_path path, const struct sample_field *f)
{
    return !f->is_wrapped && order_names_score(path, f->path) > 0;
}

/* Different values mean nothing under different names: one may be an e-mail address, or a fee. */
static enum comparison compare(const struct found_topic *start, const struct found_topic *t,
                               enum order_path path)
{
    const struct sample *a = &start->sample, *b = &t->sample;
    enum comparison result = NOT_COMPARED;

    for (const struct sample_field *x = a->fields; x < a->fields + a->field_count; x++) {
        if (!is_named_for(path, x))
            continue;
        for (const struct sample_field *y = b->fields; y < b->fields + b->field_count; y++) {
            enum comparison c =
                is_named_for(path, y) ? compare_fields(start, x, t, y) : NOT_COMPARED;

            if (c == EQUAL)
                return EQUAL;
            if (c == DIFFERENT && strcmp(x->path, y->path) == 0)
                result = DIFFERENT;
        }
    }
    return result;
}

/* Returns why the records of `t` are about other orders than those of the start, or NULL. */
static const char *object_by_records(const struct found_topic *start, const struct found_topic *t)
{
    const struct id_match *m = &t->match;
    bool has_own_orders = order_names_is_order_topic(t->name);
    enum comparison customers = compare(start, t, ORDER_PATH_CUSTOMER);
    enum comparison totals = compare(start, t, ORDER_PATH_TOTAL);

    if (customers == EQUAL || totals == EQUAL)
        return NULL;
    if (customers == DIFFERENT)
        return "the customers are others";
    if (has_own_orders && totals == DIFFERENT &&
        (m->delay_ms < -CLOSELY_MS || m->delay_ms + m->spread_ms > CLOSELY_MS))
        return "the totals are others";
    if (m->timing == TIMING_UNRELATED || (has_own_orders && m->timing == TIMING_LATER))
        return "their timestamps do not match those of the orders";
    return NULL;
}

/* The payments of another country may have nothing to compare. But they follow its orders more
 * closely than ours. */
static const struct found_topic *closer_rival(const struct discovery *d,
                                              const struct found_topic *t)
{
    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++) {
        struct order_ids ids = {0};
        struct id_match m;

        if (!o->objection || o->rival || o == t)
            continue;
        order_ids_add_field(&ids, &o->sample, o->match.field);
        m = order_ids_match(&ids, t->name, &t->sample);
        order_ids_release(&ids);
        if (id_match_is_certain(&m) && m.spread_ms * 2 < t->match.spread_ms)
            return o;
    }
    return NULL;
}

static bool may_collide(const struct found_topic *t)
{
    return id_match_is_certain(&t->match) && t->match.field->longest < SAMPLE_RANDOM_LEN;
}

bool discovery_is_look_alike(const struct discovery *d, struct found_topic *t)
{
    if (!t->objection && may_collide(t)) {
        t->objection = object_by_records(d->start, t);
        t->rival = t->objection ? NULL : closer_rival(d, t);
        t->objection = t->rival ? "they follow the records of " : t->objection;
    }
    return t->objection != NULL;
}

void discovery_find_look_alikes(struct discovery *d)
{
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        if (t == d->start || t->family || discovery_may_have_copies(t))
            continue;
        t->match = order_ids_match(&d->ids, t->name, &t->sample);
        t->objection = may_collide(t) ? object_by_records(d->start, t) : NULL;
    }
}

/* ---- families ---- */

enum stage { STAGE_TRIAL, STAGE_UNKNOWN, STAGE_PRODUCTION };

static enum stage stage_of(const char *word)
{
    static const char trials[] = "dev, develop, development, test, testing, tst, qa, uat, stage, "
                                 "staging, stg, preprod, nonprod, sandbox, demo, perf, "
                                 "loadtest, sit, int, acc, local";

    if (list_has("prod, prd, production, live", word))
        return STAGE_PRODUCTION;
    return list_has(trials, word) ? STAGE_TRIAL : STAGE_UNKNOWN;
}

/* Beside live-orders, paid-orders is no other stage. */
static bool names_a_stage(const struct name_difference *n)
{
    return (!*n->ours || stage_of(n->ours) != STAGE_UNKNOWN) &&
           (!*n->theirs || stage_of(n->theirs) != STAGE_UNKNOWN);
}

static bool differs_by(const char *ours, const char *theirs, const struct name_difference *wanted)
{
    struct name_difference n;

    return topic_name_differs(ours, theirs, &n) && strcmp(n.ours, wanted->ours) == 0 &&
           strcmp(n.theirs, wanted->theirs) == 0;
}

/* Returns the topic that has our word where `t` has theirs, or NULL. */
static const struct found_topic *counterpart(const struct discovery *d, const struct found_topic *t,
                                             const struct name_difference *n)
{
    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++)
        if (differs_by(o->name, t->name, n))
            return o;
    return NULL;
}

static bool has_second_pair(const struct discovery *d, const struct found_topic *twin,
                            const struct name_difference *n)
{
    for (const struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
        if (t != twin && !discovery_may_have_copies(t) && counterpart(d, t, n))
            return true;
    return false;
}

static bool has_same_fields(const struct sample *a, const struct sample *b)
{
    size_t shared = 0;

    for (const struct sample_field *f = a->fields; f < a->fields + a->field_count; f++)
        shared += sample_find(b, f->path, f->is_wrapped) != NULL;
    return shared * 5 >= a->field_count * 4 && shared * 5 >= b->field_count * 4;
}

/* The names payment.request and credit.request differ like eu.orders and us.orders. Only the
 * records tell that the first two are about the same orders. */
static bool has_other_orders(const struct found_topic *start, const struct found_topic *t)
{
    struct found_topic trial = *t;
    struct order_ids ids = {0};

    order_ids_add_field(&ids, &start->sample, start->match.field);
    trial.match = order_ids_match(&ids, t->name, &t->sample);
    order_ids_release(&ids);
    if (trial.match.evidence == MATCH_NONE)
        return true;
    return trial.match.field->longest < SAMPLE_RANDOM_LEN && object_by_records(start, &trial);
}

/* True if `earlier` has the ids in this field of `t`, and has had them first. */
static bool comes_from(const struct found_topic *earlier, const struct found_topic *t,
                       const char *id_path)
{
    const struct sample_field *id = sample_find(&t->sample, id_path, false);
    const struct sample_field *earlier_id = sample_find(&earlier->sample, id_path, false);
    struct order_ids ids = {0};
    struct id_match m;

    if (!id || !earlier_id)
        return false;
    order_ids_add_field(&ids, &earlier->sample, earlier_id);
    m = order_ids_match(&ids, t->name, &t->sample);
    order_ids_release(&ids);
    return id_match_is_certain(&m) && m.delay_ms >= 0 &&
           (m.field->longest >= SAMPLE_RANDOM_LEN || m.delay_ms + m.spread_ms < CLOSELY_MS);
}

/* No order is on both order-confirmed and order-rejected, and yet they are of one shop. The words
 * say so, or a topic on which the orders of both begin. */
static bool are_branches(const struct discovery *d, const struct found_topic *t,
                         const struct name_difference *n)
{
    const char *id_path = d->start->match.field->path;

    if (status_places_is_outcome(n->ours) || status_places_is_outcome(n->theirs))
        return true;
    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++)
        if (o != t && o != d->start && comes_from(o, t, id_path) &&
            comes_from(o, d->start, id_path))
            return true;
    return false;
}

/* True if `t` is to another family what the start is to its own. */
static bool is_twin(const struct discovery *d, const struct found_topic *t)
{
    const struct found_topic *start = d->start;
    struct name_difference n;

    if (discovery_may_have_copies(t) || !topic_name_differs(start->name, t->name, &n))
        return false;
    return names_a_stage(&n) ||
           (has_same_fields(&start->sample, &t->sample) && has_second_pair(d, t, &n) &&
            has_other_orders(start, t) && !are_branches(d, t, &n));
}

static int64_t count_records(const struct found_topic *t)
{
    int64_t count = 0;

    for (size_t i = 0; i < t->partition_count; i++)
        count += t->ranges[i].high;
    return count;
}

/* Production counts more than being busy, since a load test may be busier. */
static bool outranks(const struct found_topic *a, const struct found_topic *b)
{
    struct name_difference n;

    if (topic_name_differs(a->name, b->name, &n) && stage_of(n.ours) != stage_of(n.theirs))
        return stage_of(n.ours) > stage_of(n.theirs);
    return count_records(a) >= 2 * count_records(b);
}

/* Returns the one of `d->twins` that clearly outranks the others, or NULL. */
static struct found_topic *clear_choice(const struct discovery *d)
{
    ARRAY_EACH (a, &d->twins) {
        size_t beaten = 0;

        ARRAY_EACH (b, &d->twins)
            beaten += a != b && outranks(*a, *b);
        if (beaten == d->twins.count - 1)
            return *a;
    }
    return NULL;
}

/* Marks the topics of the family of `twin`. If that has no word of its own, as orders beside
 * dev.orders, its topics are those that we have with our word. */
static void mark_family(struct discovery *d, const struct found_topic *twin)
{
    struct name_difference n;

    if (!topic_name_differs(d->start->name, twin->name, &n))
        return;
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
        if (t != d->start && !t->family &&
            (*n.theirs ? topic_name_mentions(t->name, n.theirs) &&
                             !(*n.ours && topic_name_mentions(t->name, n.ours))
                       : counterpart(d, t, &n) != NULL))
            t->family = twin;
}

/* Moves the start to the best of its twins, or unsets it. Returns true if it has moved. */
static bool move_start(struct discovery *d, bool is_start_given)
{
    struct found_topic *former = d->start;
    const char *id_path = former->match.field->path;

    d->twins.count = 0;
    *array_add(&d->twins) = former;
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
        if (t != former && is_twin(d, t) && sample_find(&t->sample, id_path, false))
            *array_add(&d->twins) = t;
    d->start = is_start_given ? former : clear_choice(d);
    if (!d->start || d->start == former)
        return false;
    d->start->match.field = sample_find(&d->start->sample, id_path, false);
    d->start->guess.format = former->guess.format;
    former->match.field = NULL;
    return true;
}

void discovery_choose_family(struct discovery *d, bool is_start_given)
{
    struct name_difference n;

    /* Each move changes one word: from dev.us.orders to prod.us.orders, and to prod.eu.orders. */
    for (int moves = 0; moves < MOVES_MAX && move_start(d, is_start_given);)
        moves++;
    if (!d->start)
        return;
    ARRAY_EACH (twin, &d->twins)
        mark_family(d, *twin);
    /* A stage may have an empty topic of orders, or another format. */
    for (const struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
        if (topic_name_differs(d->start->name, t->name, &n) && names_a_stage(&n))
            mark_family(d, t);
}
