/* A cluster may have thousands of topics, and few of them have orders. So each topic first gets a
 * glance at its newest records. Those are cheap: Kafka answers a fetch with as much as it has from
 * the offset on, however little was wanted.
 *
 * A glance rules out only our own topic of actions. It picks the topics that get a full sample,
 * from both ends of all partitions, and it picks too many rather than too few:
 *
 *   its names speak of orders        or its glance shows nothing
 *   it has a status                  and nothing in the cluster is called an order
 *   it shares ids with such a topic  the order's, or that of a payment or another part
 *   it fell silent                   before the time from which the ids of the orders are known
 *   it may have copies               unless its name says that they are of an unrelated topic */

#include "tracker/discover/sampling.h"

#include <string.h>
#include <sys/param.h>

#include "order/detect/status_places.h"
#include "record/actions/relay_record.h"
#include "tracker/discover/stages.h"
#include "tracker/trace/topic_name.h"

#define GLANCE_RECORDS 100
#define NEAR_BEST      2 /* a topic with this much less than the best score may be the start */

struct sampling {
    const struct discover_options *o;
    struct discovery *d;
    struct order_ids shared; /* the ids of all kinds in the topics that have or may have orders */
    struct arena scratch;
};

static void add_to_sample(void *ctx, struct found_topic *t, const struct message *m)
{
    struct sampling *s = ctx;

    sample_add(&t->sample, m, &s->scratch);
    arena_reset(&s->scratch);
}

static void begin_sample(struct found_topic *t, size_t capacity)
{
    int64_t all = 0;
    bool has_all_ranges = true;

    for (const struct cluster_range *r = t->ranges; r < t->ranges + t->partition_count; r++) {
        all += r->high - r->low;
        has_all_ranges &= r->answer == CLUSTER_OK;
    }
    sample_release(&t->sample);
    sample_init(&t->sample, capacity);
    t->sample.is_whole = has_all_ranges && (int64_t)capacity == all;
}

/* A shop may have an event order.closed, too. But our key is TOPIC/GROUP, and names no order. */
static bool is_action(const struct message *m)
{
    struct relay_record r = {0};
    bool is_ours;

    if (!m->key || !memchr(m->key, '/', m->key_len))
        return false;
    relay_record_read(&r, m->value, m->value_len);
    is_ours = r.kind != RELAY_FOREIGN && r.kind != RELAY_DAMAGED;
    if (r.kind == RELAY_ACTION && r.action.id)
        is_ours = !memmem(m->key, m->key_len, r.action.id, strlen(r.action.id));
    relay_record_release(&r);
    return is_ours;
}

static void add_to_glance(void *ctx, struct found_topic *t, const struct message *m)
{
    t->with_action += is_action(m);
    add_to_sample(ctx, t, m);
}

/* Actions have the ids, statuses and errors of orders, so each later stage would be misled. */
static void leave_out_actions(struct discovery *d)
{
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        t->is_of_actions = t->with_action * 2 > t->sample.count;
        if (t->is_of_actions)
            begin_sample(t, 0);
    }
}

static int glance(struct sampling *s, struct err *e)
{
    struct windows w = {0};

    for (struct found_topic *t = s->d->topics; t < s->d->topics + s->d->topic_count; t++) {
        begin_sample(t, windows_add_fullest(&w, t, GLANCE_RECORDS));
        t->sample.is_glance = !t->sample.is_whole;
    }
    if (windows_read(&w, s->o, "a few records of each topic", add_to_glance, s, e) < 0)
        return -1;
    leave_out_actions(s->d);
    return 0;
}

/* Replaces the glance by a full sample in each topic for which `is_wanted` says so. */
static int read_more(struct sampling *s,
                     bool (*is_wanted)(const struct sampling *s, const struct found_topic *t),
                     struct err *e)
{
    struct windows oldest = {0}, newest = {0};
    int rc;

    for (struct found_topic *t = s->d->topics; t < s->d->topics + s->d->topic_count; t++) {
        if (!t->sample.is_glance || t == s->d->start || t->problem == windows_denied ||
            !is_wanted(s, t))
            continue;
        begin_sample(t, windows_add_topic(&oldest, t, WINDOW_OLDEST, SAMPLING_RECORDS) +
                            windows_add_topic(&newest, t, WINDOW_NEWEST, SAMPLING_RECORDS));
    }
    rc = windows_read(&oldest, s->o, "the oldest records of likely order topics", add_to_sample, s,
                      e);
    if (windows_read(&newest, s->o, "the newest records of likely order topics", add_to_sample, s,
                     e))
        return -1;
    return rc;
}

/* ---- where orders may be ---- */

static bool is_named_start(const struct sampling *s, const struct found_topic *t)
{
    return s->o->start_topic && strcmp(t->name, s->o->start_topic) == 0;
}

static bool speaks_of_orders(const struct sampling *s, const struct found_topic *t)
{
    const struct sample *sample = &t->sample;

    if (sample->field_count == 0 && sample->count * 2 < sample->capacity)
        return true;
    for (size_t i = 0; i < sample->field_count; i++)
        if (order_names_has_order_word(sample->fields[i].path))
            return true;
    return is_named_start(s, t) || order_names_has_order_word(t->name) ||
           discovery_start_score(t) > 0;
}

static bool has_status(const struct sampling *, const struct found_topic *t)
{
    for (size_t i = 0; i < t->sample.field_count; i++)
        if (sample_is_named_status(&t->sample.fields[i]))
            return true;
    return status_places_is_outcome(t->name);
}

static void share_ids(struct sampling *s, const struct sample *sample)
{
    for (size_t i = 0; i < sample->field_count; i++)
        if (sample_is_named_id(&sample->fields[i]))
            order_ids_add_field(&s->shared, sample, &sample->fields[i]);
}

static bool has_any(const struct order_ids *ids, const struct found_topic *t)
{
    return order_ids_match(ids, t->name, &t->sample).evidence != MATCH_NONE;
}

static bool has_shared_ids(const struct sampling *s, const struct found_topic *t)
{
    return has_any(&s->shared, t);
}

static int64_t newest_ms(const struct sample *sample)
{
    int64_t ms = INT64_MIN;

    for (size_t i = 0; i < sample->count; i++)
        ms = MAX(ms, sample->records[i].time_ms);
    return ms;
}

static int64_t oldest_ms(const struct sample *sample)
{
    int64_t ms = INT64_MAX;

    for (size_t i = 0; i < sample->count; i++)
        ms = MIN(ms, sample->records[i].time_ms);
    return ms;
}

/* Of the orders before `complete_from_ms`, only the oldest are known. A topic that has had no
 * record since then can show them only in its own oldest records. */
static bool may_have_order_ids(const struct sampling *s, const struct found_topic *t)
{
    int64_t ms = newest_ms(&t->sample);

    return has_any(&s->d->ids, t) ||
           (ms < s->d->ids.complete_from_ms && ms > oldest_ms(&s->d->start->sample));
}

/* clicks-dlq belongs to clicks. But a topic that many services share may have copies of orders
 * among its older records. */
static bool may_have_copies(const struct sampling *s, const struct found_topic *t)
{
    const struct found_topic *named = NULL;

    if (topic_name_hint(t->name) == TOPIC_HINT_NONE && t->sample.with_origin == 0 &&
        t->sample.with_error == 0)
        return false;
    for (const struct found_topic *o = s->d->topics; o < s->d->topics + s->d->topic_count; o++)
        if (o != t && (!named || strlen(o->name) > strlen(named->name)) &&
            topic_name_mentions(t->name, o->name) && topic_name_hint(o->name) == TOPIC_HINT_NONE)
            named = o;
    return !named || !named->sample.is_glance;
}

/* ---- the two rounds ---- */

static void share_ids_of_candidates(struct sampling *s)
{
    const struct found_topic *end = s->d->topics + s->d->topic_count;
    int best = 0;

    for (const struct found_topic *t = s->d->topics; t < end; t++)
        best = MAX(best, discovery_start_score(t));
    for (const struct found_topic *t = s->d->topics; t < end; t++)
        if (s->o->start_topic ? is_named_start(s, t)
                              : discovery_start_score(t) >= MAX(best - NEAR_BEST, 1))
            share_ids(s, &t->sample);
}

static void share_ids_of_orders(struct sampling *s)
{
    for (const struct found_topic *t = s->d->topics; t < s->d->topics + s->d->topic_count; t++) {
        struct id_match m = order_ids_match(&s->d->ids, t->name, &t->sample);

        if (t == s->d->start || id_match_is_certain(&m))
            share_ids(s, &t->sample);
    }
}

static int end_round(struct sampling *s, int rc)
{
    order_ids_release(&s->shared);
    arena_release(&s->scratch);
    return rc;
}

int sampling_begin(const struct discover_options *o, struct discovery *d, struct err *e)
{
    struct sampling s = {.o = o, .d = d};

    if (glance(&s, e) < 0 || read_more(&s, speaks_of_orders, e) < 0)
        return end_round(&s, -1);
    if (!o->start_topic && !discovery_is_anything_called_order(d) &&
        read_more(&s, has_status, e) < 0)
        return end_round(&s, -1);
    share_ids_of_candidates(&s);
    return end_round(&s, read_more(&s, has_shared_ids, e));
}

int sampling_complete(const struct discover_options *o, struct discovery *d, struct err *e)
{
    struct sampling s = {.o = o, .d = d};

    if (read_more(&s, may_have_order_ids, e) < 0)
        return end_round(&s, -1);
    share_ids_of_orders(&s);
    if (read_more(&s, has_shared_ids, e) < 0)
        return end_round(&s, -1);
    return end_round(&s, read_more(&s, may_have_copies, e));
}

/* ---- for the detection of a format ---- */

static void add_to_detector(void *, struct found_topic *t, const struct message *m)
{
    order_detect_add(t->detect, m);
}

void sampling_want_detector(struct windows *w, struct found_topic *t)
{
    if (t->detect)
        return;
    t->detect = order_detect_new();
    windows_add_topic(w, t, WINDOW_NEWEST, SAMPLING_RECORDS);
}

int sampling_read_detectors(struct windows *w, const struct discover_options *o, const char *what,
                            struct err *e)
{
    return windows_read(w, o, what, add_to_detector, NULL, e);
}
