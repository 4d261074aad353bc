/* Which topics belong to the flow? The orders are the ids of one topic, the start. Every other
 * topic ends as one of three:
 *
 *   a topic with orders   most of its records have one of these ids (order_ids.c) and do not only
 *                         look alike (rivals.c), or they have the id of a part of such an
 *                         order (parts.c)
 *   a topic of copies     its records name a topic with orders as their origin, or repeat that
 *                         topic's values under a name or a header that speaks of failure
 *   left out              everything else
 *
 * A tenth of the records is enough if the field has a name such as orderId. An empty topic such as
 * order-cancelled is added next to order-confirmed.
 *
 * Copies have the ids, too. So a topic that might have copies is tested for that first, and only
 * after all the unsuspicious topics, one of which may be its source. */

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "order/detect/status_places.h"
#include "tracker/discover/stages.h"
#include "tracker/trace/topic_name.h"

/* Some kinds of records may have the id at another place. */
static void complete(struct discovery *d, struct found_topic *t)
{
    const struct sample_field *first = t->match.field;

    t->match.field = order_ids_complete(&d->ids, t->name, &t->sample, first, &d->arena);
    t->match.matched += t->match.field->count - first->count;
    order_ids_add_field(&d->ids, &t->sample, t->match.field);
}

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
    complete(d, t);
    return true;
}

/* Each topic brings ids of its own, which may join a further one. */
static void join_unsuspicious(struct discovery *d)
{
    size_t known;

    do {
        known = d->ids.first_ms.count;
        for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
            if (!t->is_traced && !t->family && !t->objection && !discovery_may_have_copies(t))
                join(d, t);
    } while (d->ids.first_ms.count > known);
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
    complete(d, d->start); /* only another topic may know the ids at its other places */
    discovery_join_replies(d);
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
        if (!t->is_traced && !t->family && !t->is_of_actions && discovery_may_have_copies(t))
            suspects[count++] = t;
    /* payment-failed comes before payment-failed-dlq. */
    qsort(suspects, count, sizeof(struct found_topic *), compare_name_lengths);
    for (size_t i = 0; i < count; i++)
        if (!discovery_test_for_copies(d, suspects[i]))
            join(d, suspects[i]);
    join_unsuspicious(d); /* what follows a failure may have only the ids that have just come */
    /* Now the sources are known whose names are longer than those of their copies. */
    for (size_t i = 0; i < count; i++)
        if (!suspects[i]->is_traced)
            discovery_test_for_copies(d, suspects[i]);
    free(suspects);
}

/* ---- topics that are named after an outcome ---- */

const struct found_topic *discovery_other_outcome(const struct discovery *d,
                                                  const struct found_topic *t)
{
    struct name_difference n;

    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++)
        if (discovery_has_orders(o) && !o->model && topic_name_differs(o->name, t->name, &n) &&
            status_places_is_outcome(n.ours) && status_places_is_outcome(n.theirs))
            return o;
    return NULL;
}

/* Nobody has cancelled an order yet, but the first who does must not look stuck. A message from a
 * descriptor file cannot be chosen without records. */
void discovery_join_empty_outcomes(struct discovery *d)
{
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        const struct found_topic *model;

        if (t->is_traced || t->family || t->problem || t->is_of_actions || t->sample.count > 0)
            continue;
        model = discovery_other_outcome(d, t);
        if (!model || model->request || model->message_type)
            continue;
        t->is_traced = true;
        t->role = TOPIC_ORDERS;
        t->model = model;
        t->match.field = model->match.field;
        t->guess.format = model->guess.format;
        t->ignores_zeros = model->ignores_zeros;
        t->ignores_key = model->ignores_key;
        for (int i = 0; i < ORDER_PATH_COUNT; i++)
            t->paths[i] = i == ORDER_PATH_ID && *t->match.field->path == '/' ? model->paths[i] : "";
        t->paths[ORDER_PATH_TIME] = model->paths[ORDER_PATH_TIME];
        t->guess.time.reason = model->guess.time.reason;
    }
}
