#include "tracker/trace/new_topics.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/stable_hash.h"
#include "tracker/trace/topic_name.h"

#define HASH_DIGITS 8

/* ---- The old topics ---- */

struct name_hash {
    char digits[HASH_DIGITS + 1];
};

static struct name_hash hash_of(const char *name)
{
    struct name_hash hash;

    snprintf(hash.digits, sizeof(hash.digits), "%0*" PRIx32, HASH_DIGITS,
             (uint32_t)stable_hash(0, name, strlen(name)));
    return hash;
}

static bool is_old(const struct new_topics *all, const char *digits)
{
    return hash_table_find(&all->old, digits, HASH_DIGITS) != NULL;
}

static void add_old(struct new_topics *all, const char *digits)
{
    if (is_old(all, digits))
        return;
    hash_table_get(&all->old, digits, HASH_DIGITS, 1);
    strbuf_add(&all->old_hashes, digits, HASH_DIGITS);
    all->is_unnoted = true;
}

void new_topics_restore(struct new_topics *all, const char *hashes)
{
    for (; hashes && strnlen(hashes, HASH_DIGITS) == HASH_DIGITS; hashes += HASH_DIGITS)
        add_old(all, hashes);
    all->is_unnoted = false;
}

static void note_old(struct new_topics *all, const struct survey *survey)
{
    bool is_first_run = all->old.count == 0;

    for (size_t i = 0; is_first_run && i < survey->listed_count; i++)
        if (!topic_name_is_internal(survey->listed[i].name))
            add_old(all, hash_of(survey->listed[i].name).digits);
    for (size_t i = 0; i < survey->settings->topic_count; i++)
        add_old(all, hash_of(survey->settings->topics[i].name).digits);
}

/* ---- The list of Kafka's topics ---- */

static bool is_traced(const struct survey *survey, const char *name)
{
    ARRAY_EACH (t, &survey->topics)
        if (strcmp(t->name, name) == 0)
            return true;
    return false;
}

static bool may_be_reported(const struct survey *survey, const char *name)
{
    return !topic_name_is_internal(name) && !is_traced(survey, name) &&
           !trace_names_match(&survey->settings->ignore_topics, name);
}

static bool is_new(const struct new_topics *all, const struct survey *survey, const char *name)
{
    return !is_old(all, hash_of(name).digits) && may_be_reported(survey, name);
}

/* The longest name fits best: orders.paid.v2 is like orders.paid rather than like orders. */
static const char *find_namesake(const struct trace_settings *settings, const char *name)
{
    const char *best = NULL;

    for (size_t i = 0; i < settings->topic_count; i++) {
        const struct trace_topic *t = &settings->topics[i];

        if (t->role == TOPIC_ORDERS && topic_name_is_like(name, t->name) &&
            (!best || strlen(t->name) > strlen(best)))
            best = t->name;
    }
    return best;
}

static int compare_name(const void *name, const void *topic)
{
    return strcmp(name, ((const struct new_topic *)topic)->name);
}

static int compare_listed(const void *name, const void *topic)
{
    return strcmp(name, ((const struct cluster_topic *)topic)->name);
}

static struct new_topic *find(const struct new_topics *all, const char *name)
{
    if (all->list.count == 0)
        return NULL;
    return bsearch(name, all->list.items, all->list.count, sizeof(struct new_topic), compare_name);
}

static void release_topic(struct new_topic *t)
{
    free(t->name);
    free(t->service);
}

/* Drops the topics that were deleted. Returns true if the journal has named one of them. */
static bool drop_gone(struct new_topics *all, const struct survey *survey)
{
    bool has_changed = false;
    size_t kept = 0;

    ARRAY_EACH (t, &all->list) {
        if (bsearch(t->name, survey->listed, survey->listed_count, sizeof(*survey->listed),
                    compare_listed)) {
            all->list.items[kept++] = *t;
        } else {
            has_changed |= t->beside != NULL;
            release_topic(t);
        }
    }
    all->list.count = kept;
    return has_changed;
}

static struct new_topic *add(struct new_topics *all, const char *name)
{
    struct new_topic *t;

    for (t = array_add(&all->list); t > all->list.items && compare_name(name, t - 1) < 0; t--)
        *t = t[-1];
    *t = (struct new_topic){.name = mem_strdup(name)};
    return t;
}

/* Returns true if an added topic is named like a traced one. */
static bool add_new(struct new_topics *all, const struct survey *survey)
{
    bool has_changed = false;

    for (size_t i = 0; i < survey->listed_count; i++) {
        const char *name = survey->listed[i].name;
        struct new_topic *t;

        if (find(all, name) || !is_new(all, survey, name))
            continue;
        t = add(all, name);
        t->beside = find_namesake(survey->settings, name);
        has_changed |= t->beside != NULL;
    }
    return has_changed;
}

/* ---- Who reads them ---- */

/* A group reads the topics of its commits and of its members. Returns NULL after the last one. */
static const char *topic_at(const struct cluster_group *g, size_t i)
{
    if (i < g->commit_count)
        return g->commits[i].topic;
    return i - g->commit_count < g->assigned_count ? g->assigned[i - g->commit_count].topic : NULL;
}

/* Returns a topic with orders that the group reads, or NULL. */
static const char *order_topic_of(const struct cluster_group *g,
                                  const struct trace_settings *settings)
{
    const char *name;

    for (size_t i = 0; (name = topic_at(g, i)); i++) {
        const struct trace_topic *t = trace_settings_find(settings, name);

        if (t && t->role == TOPIC_ORDERS)
            return t->name;
    }
    return NULL;
}

/* A service that has moved to a new topic may have no commit on its former one. */
static const char *first_order_topic(const struct trace_settings *settings)
{
    for (size_t i = 0; i < settings->topic_count; i++)
        if (settings->topics[i].role == TOPIC_ORDERS)
            return settings->topics[i].name;
    return NULL;
}

static void set_reader(struct new_topic *t, const struct cluster_group *g,
                       const struct trace_settings *settings)
{
    t->service = mem_strdup(g->name);
    if (!t->beside)
        t->beside = order_topic_of(g, settings);
    if (!t->beside)
        t->beside = first_order_topic(settings);
}

/* Returns true if the group is the first service that is known to read one of the topics. */
static bool note_reader(struct new_topics *all, const struct cluster_group *g,
                        const struct trace_settings *settings)
{
    bool has_changed = false;
    const char *name;

    for (size_t i = 0; (name = topic_at(g, i)); i++) {
        struct new_topic *t = find(all, name);

        if (!t || t->service)
            continue;
        set_reader(t, g, settings);
        has_changed = true;
    }
    return has_changed;
}

/* Returns true if a topic that was empty at discovery has its first records and a reader. */
static bool add_filled(struct new_topics *all, const struct survey *survey)
{
    bool has_changed = false;

    for (size_t i = 0; i < survey->once_empty_count; i++) {
        const struct cluster_range *r = &survey->once_empty[i];
        struct new_topic *t = find(all, r->topic);

        if (r->high <= r->low || (t && t->service) || !may_be_reported(survey, r->topic))
            continue;
        set_reader(t ? t : add(all, r->topic), survey->once_empty_readers[i], survey->settings);
        has_changed = true;
    }
    return has_changed;
}

/* ---- A round of the survey ---- */

bool new_topics_take_survey(struct new_topics *all, const struct survey *survey)
{
    bool has_changed = false;

    if (survey->listed) {
        note_old(all, survey);
        has_changed |= drop_gone(all, survey);
        has_changed |= add_new(all, survey);
    }
    has_changed |= add_filled(all, survey);
    for (size_t i = 0; all->list.count > 0 && i < survey->group_count; i++)
        has_changed |= note_reader(all, &survey->groups[i].asked, survey->settings);
    return has_changed;
}

void new_topics_beside(const struct new_topics *all, struct trace_line_topic *topic,
                       struct arena *arena)
{
    struct trace_new_topic *found = arena_alloc(arena, (all->list.count + 1) * sizeof(*found));

    topic->new_topics = found;
    ARRAY_EACH (t, &all->list)
        if (t->beside && strcmp(t->beside, topic->name) == 0)
            found[topic->new_topic_count++] = (struct trace_new_topic){t->name, t->service};
}

void new_topics_release(struct new_topics *all)
{
    ARRAY_EACH (t, &all->list)
        release_topic(t);
    free(all->list.items);
    hash_table_release(&all->old);
    strbuf_release(&all->old_hashes);
    *all = (struct new_topics){0};
}
