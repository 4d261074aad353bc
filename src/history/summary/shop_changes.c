#include "history/summary/shop_changes.h"

#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"

/* A status is lost if the oldest records all have one and LOST_MIN of the newest have none. That
 * also holds if only one of several producers has changed, and not for a topic that has always had
 * both kinds of records. The latest records show that the path has been corrected. Tombstones do
 * not count. */
#define OLDEST_RECORDS 20
#define NEWEST_RECORDS 40
#define LOST_MIN       10
#define LATEST_RECORDS 10

/* Counts a change. Returns its place, or NULL if it is not kept. */
static struct shop_change *add(struct shop_changes *out, enum change_kind kind, const char *topic)
{
    size_t at = out->counts[kind]++;

    if (at >= CHANGES_KEPT)
        return NULL;
    utf8_copy(out->kept[kind][at].topic, TOPIC_SIZE, topic);
    return &out->kept[kind][at];
}

/* ---- new statuses ---- */

static int by_name(const void *a, const void *b)
{
    return strcmp((*(const struct status *const *)a)->name,
                  (*(const struct status *const *)b)->name);
}

static void find_new_statuses(struct shop_changes *out, const struct statuses *all,
                              const struct topic *topic)
{
    ARRAY(const struct status *) found = {0};
    struct hash_table keys = {0};
    size_t first = shop_changes_kept(out, CHANGE_NEW_STATUS);

    ARRAY_EACH (status, &all->all)
        if ((*status)->topic == topic && statuses_is_new(all, *status))
            *array_add(&found) = *status;
    array_sort(&found, by_name);
    ARRAY_EACH (each, &found) {
        const struct status *status = *each;
        bool *is_counted = hash_table_get(&keys, &status->key, sizeof(status->key), sizeof(bool));
        struct shop_change *c = *is_counted ? NULL : add(out, CHANGE_NEW_STATUS, topic->facts.name);

        *is_counted = true;
        if (!c)
            continue;
        utf8_copy(c->status, sizeof(c->status), status->name);
        c->status_key = status->key;
        c->is_held = status->is_held;
    }
    for (size_t i = first; i < shop_changes_kept(out, CHANGE_NEW_STATUS); i++)
        out->kept[CHANGE_NEW_STATUS][i].new_on_topic = keys.count;
    hash_table_release(&keys);
    free(found.items);
}

/* ---- lost statuses ---- */

static bool has_stand_in(const struct statuses *all, const struct topic *topic)
{
    ARRAY_EACH (status, &all->all)
        if ((*status)->topic == topic && statuses_is_stand_in(all, *status))
            return true;
    return false;
}

/* With the setting `status`, the owner expects records without one. */
static bool has_lost_status(const struct statuses *all, const struct topic *topic,
                            const struct status_sampler *s)
{
    const struct topic_rules *rules = topic_rules_of(topic);
    struct status_sample oldest;

    if (*rules->status || rules->sets_no_status || !has_stand_in(all, topic))
        return false;
    if (s->sample(s->self, topic, LATEST_RECORDS, true).without == 0 ||
        s->sample(s->self, topic, NEWEST_RECORDS, true).without < LOST_MIN)
        return false;
    oldest = s->sample(s->self, topic, OLDEST_RECORDS, false);
    return oldest.with > 0 && oldest.without == 0;
}

/* ---- new topics ---- */

/* The monitor's own `ignore_topics` counts at once, so the tracker needs no restart for that. */
static void find_new_topics(struct shop_changes *out, const struct topic_facts *beside,
                            const struct trace_settings *settings)
{
    for (size_t i = 0; i < beside->new_topic_count; i++) {
        const struct untraced_topic *t = &beside->new_topics[i];
        struct shop_change *c;

        if (settings && trace_names_match(&settings->ignore_topics, t->name))
            continue;
        c = add(out, CHANGE_NEW_TOPIC, t->name);
        if (c && *t->service)
            utf8_copy(c->service, sizeof(c->service), t->service);
        else if (c)
            utf8_copy(c->namesake, sizeof(c->namesake), beside->name);
    }
}

/* ---- all ---- */

static int by_rank(const void *left, const void *right)
{
    const struct topic *a = *(const struct topic *const *)left;
    const struct topic *b = *(const struct topic *const *)right;
    int order = COMPARE(topic_rules_of(a)->rank, topic_rules_of(b)->rank);

    return order ? order : strcmp(a->facts.name, b->facts.name);
}

void shop_changes_find(struct shop_changes *out, const struct catalog *catalog,
                       const struct status_sampler *sampler)
{
    ARRAY(const struct topic *) traced = {0};

    ARRAY_EACH (topic, &catalog->topics.all)
        if (topic_is_traced(*topic))
            *array_add(&traced) = *topic;
    array_sort(&traced, by_rank);
    ARRAY_EACH (topic, &traced) {
        find_new_statuses(out, &catalog->statuses, *topic);
        if (has_lost_status(&catalog->statuses, *topic, sampler))
            add(out, CHANGE_LOST_STATUS, (*topic)->facts.name);
        find_new_topics(out, &(*topic)->facts, catalog->topics.settings);
    }
    free(traced.items);
}
