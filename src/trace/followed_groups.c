#include "trace/followed_groups.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "record/log_event.h"
#include "record/trace_line.h"

#define ENDS_MS      30000 /* between two lines of a group for which only the ends have grown */
#define FORGOTTEN_MS (INT64_C(2) * SURVEY_OTHER_MS) /* without news, after which none will come */

/* A topic that a group reads. */
struct membership {
    const struct traced_topic *topic;
    int64_t first_seen_ms;
    struct trace_position *partitions;
    size_t partition_count;
};

struct followed_group {
    char *name;
    int members; /* -1 if that is not known */
    struct membership *topics;
    size_t topic_count;
    bool is_denied;
    bool has_changed;     /* since its last line */
    bool have_ends_grown; /* likewise */
    int64_t written_ms;
    int64_t surveyed_ms;
    int64_t listed_wall_ms; /* when Kafka last listed it */
};

/* ---- Lines ---- */

static void add_line(const struct followed_group *g, int64_t timestamp_ms, struct strbuf *out)
{
    struct trace_group_topic *topics = mem_alloc_array(g->topic_count, sizeof(*topics));
    const struct trace_group line = {.timestamp_ms = timestamp_ms,
                                     .name = g->name,
                                     .members = g->members,
                                     .topics = topics,
                                     .topic_count = g->topic_count,
                                     .is_denied = g->is_denied};

    for (size_t i = 0; i < g->topic_count; i++) {
        const struct membership *m = &g->topics[i];

        topics[i] = (struct trace_group_topic){m->topic->name, m->first_seen_ms, m->partitions,
                                               m->partition_count};
    }
    if (g->topic_count > 0)
        trace_line_write_group(&line, out);
    free(topics);
}

static void write_group(struct followed_group *g, struct trace_env *env)
{
    add_line(g, env->wall_ms, &env->lines);
    g->has_changed = g->have_ends_grown = false;
    g->written_ms = env->now_ms;
}

void followed_groups_write(struct followed_groups *all, struct trace_env *env)
{
    for (size_t i = 0; i < all->count; i++)
        write_group(&all->items[i], env);
}

void followed_groups_note(struct followed_groups *all, struct strbuf *out)
{
    for (size_t i = 0; i < all->count; i++)
        add_line(&all->items[i], all->items[i].listed_wall_ms, out);
    all->is_unnoted = false;
}

/* ---- One group ---- */

static struct followed_group *follow(struct followed_groups *all, const char *name)
{
    for (size_t i = 0; i < all->count; i++)
        if (strcmp(all->items[i].name, name) == 0)
            return &all->items[i];
    all->items = mem_realloc_array(all->items, all->count + 1, sizeof(*all->items));
    all->items[all->count] = (struct followed_group){.name = mem_strdup(name), .members = -1};
    return &all->items[all->count++];
}

static void release_group(struct followed_group *g)
{
    for (size_t i = 0; i < g->topic_count; i++)
        free(g->topics[i].partitions);
    free(g->topics);
    free(g->name);
}

static struct membership *find_membership(const struct followed_group *g, const char *topic)
{
    for (size_t i = 0; i < g->topic_count; i++)
        if (strcmp(g->topics[i].topic->name, topic) == 0)
            return &g->topics[i];
    return NULL;
}

static struct membership *add_membership(struct followed_group *g, const struct traced_topic *t,
                                         int64_t first_seen_ms)
{
    g->topics = mem_realloc_array(g->topics, g->topic_count + 1, sizeof(*g->topics));
    g->topics[g->topic_count] = (struct membership){.topic = t, .first_seen_ms = first_seen_ms};
    g->has_changed = true;
    return &g->topics[g->topic_count++];
}

/* Notes that the group reads the traced topics among the places. */
static void join(struct followed_group *g, const struct cluster_place *places, size_t count,
                 const struct traced_topics *topics, const struct trace_env *env)
{
    for (size_t i = 0; i < topics->count; i++) {
        const char *name = topics->items[i]->name;
        size_t k = 0;

        while (k < count && strcmp(places[k].topic, name) != 0)
            k++;
        if (k == count || find_membership(g, name))
            continue;
        add_membership(g, topics->items[i], env->wall_ms);
        log_with(env->log, EVENT_TRACE_GROUP_FOUND, NULL, LOG_TEXT("name", g->name),
                 LOG_TEXT("topic", name));
    }
}

/* Brings the offsets of the partitions up to date, except the commits. */
static void take_ranges(struct followed_group *g, struct membership *m,
                        const struct traced_topic *t, const struct survey_topic *found)
{
    if (m->partition_count < t->partition_count)
        m->partitions =
            mem_realloc_array(m->partitions, t->partition_count, sizeof(*m->partitions));
    for (; m->partition_count < t->partition_count; m->partition_count++) {
        m->partitions[m->partition_count] = (struct trace_position){-1, -1, -1, -1};
        g->has_changed = true;
    }
    for (size_t i = 0; i < t->partition_count; i++) {
        struct trace_position *p = &m->partitions[i];
        const struct cluster_range *range = &found->ranges[i];
        int64_t first = found->earlier_lows[i] < range->low ? found->earlier_lows[i] : range->low;

        if (p->epoch != t->partitions[i].epoch) { /* the commit was about other records */
            *p = (struct trace_position){-1, -1, -1, t->partitions[i].epoch};
            g->has_changed = true;
        }
        g->has_changed |= first >= 0 && first != p->first;
        g->have_ends_grown |= range->high > p->end;
        p->first = first >= 0 ? first : p->first;
        p->end = range->high; /* an old one would put a newer commit beyond the end */
    }
}

static void take_commits(struct followed_group *g, const struct cluster_group *asked)
{
    for (size_t i = 0; i < asked->commit_count; i++) {
        const struct cluster_place *c = &asked->commits[i];
        struct membership *m = find_membership(g, c->topic);

        if (!m || c->partition < 0 || (size_t)c->partition >= m->partition_count)
            continue;
        g->has_changed |= m->partitions[c->partition].commit != c->offset;
        m->partitions[c->partition].commit = c->offset;
    }
}

static int members_of(const struct followed_group *g, const struct survey_group *found,
                      const struct trace_settings *settings)
{
    const struct cluster_group *a = &found->asked;

    if (a->commits_answer == CLUSTER_DENIED)
        return -1;
    if (a->state == CLUSTER_GROUP_EMPTY)
        return 0;
    if (!found->is_listed && !trace_names_has(&settings->groups, g->name))
        return 0; /* it was deleted, or has expired */
    if (a->members_answer != CLUSTER_OK)
        return g->members > 0 ? g->members : -1;
    return a->member_count > 0 ? a->member_count : -1; /* see struct cluster_group */
}

static void note_denial(struct followed_group *g, bool is_denied, const struct trace_env *env)
{
    LOCAL_STRBUF text = {0};

    if (is_denied && !g->is_denied) {
        strbuf_addf(&text, "group %s: this user has no DESCRIBE permission on it", g->name);
        log_with(env->log, EVENT_TRACE_GROUP_DENIED, text.data, LOG_TEXT("name", g->name),
                 LOG_TEXT("remedy", "grant this user DESCRIBE on the group (kafka-acls)"));
    }
    g->has_changed |= is_denied != g->is_denied;
    g->is_denied = is_denied;
}

static void take_group(struct followed_group *g, const struct survey_group *found,
                       const struct survey *survey, const struct traced_topics *topics,
                       struct trace_env *env)
{
    const struct cluster_group *a = &found->asked;
    int members = members_of(g, found, topics->settings);

    note_denial(g, a->commits_answer == CLUSTER_DENIED, env);
    g->has_changed |= members != g->members;
    g->members = members;
    join(g, a->commits, a->commit_count, topics, env);
    join(g, a->assigned, a->assigned_count, topics, env);
    /* Without its commits, newer first offsets would say that the group has missed records. */
    for (size_t i = 0; i < g->topic_count && !g->is_denied; i++) {
        struct membership *m = &g->topics[i];

        take_ranges(g, m, m->topic, &survey->topics[m->topic->index]);
    }
    take_commits(g, a);
}

/* ---- All groups ---- */

size_t followed_groups_reading(const struct followed_groups *all)
{
    size_t count = 0;

    for (size_t i = 0; i < all->count; i++)
        count += all->items[i].topic_count > 0;
    return count;
}

/* Drops the groups that the survey has forgotten. */
static void forget_some(struct followed_groups *all, int64_t now_ms)
{
    size_t kept = 0;

    for (size_t i = 0; i < all->count; i++) {
        if (now_ms - all->items[i].surveyed_ms < FORGOTTEN_MS)
            all->items[kept++] = all->items[i];
        else
            release_group(&all->items[i]);
    }
    all->count = kept;
}

void followed_groups_take_survey(struct followed_groups *all, const struct survey *survey,
                                 const struct traced_topics *topics, struct trace_env *env)
{
    for (size_t i = 0; i < survey->group_count; i++) {
        const struct survey_group *found = &survey->groups[i];
        struct followed_group *g = follow(all, found->asked.name);

        g->surveyed_ms = env->now_ms;
        if (found->is_listed || g->listed_wall_ms == 0)
            g->listed_wall_ms = env->wall_ms;
        if (found->asked.commits_answer == CLUSTER_NO_ANSWER)
            continue;
        take_group(g, found, survey, topics, env);
        all->is_unnoted |= g->has_changed;
        if (g->has_changed || (g->have_ends_grown && env->now_ms - g->written_ms >= ENDS_MS))
            write_group(g, env);
    }
    if (survey->has_all_groups)
        forget_some(all, env->now_ms);
}

static void restore_group(struct followed_groups *all, const struct trace_group *noted,
                          const struct traced_topics *topics, const struct trace_env *env)
{
    struct followed_group *g = follow(all, noted->name);

    g->surveyed_ms = env->now_ms;
    g->listed_wall_ms = noted->timestamp_ms;
    g->is_denied = noted->is_denied;
    for (size_t i = 0; i < noted->topic_count; i++) {
        const struct trace_group_topic *from = &noted->topics[i];
        const struct traced_topic *t = traced_topics_find(topics, from->name);
        struct membership *m;

        if (!t || find_membership(g, t->name))
            continue;
        m = add_membership(g, t, from->first_seen_ms);
        m->partition_count = from->partition_count;
        m->partitions = mem_alloc_array(m->partition_count, sizeof(*m->partitions));
        memcpy(m->partitions, from->partitions, m->partition_count * sizeof(*m->partitions));
    }
}

static bool is_wanted(const struct trace_group *noted, const struct traced_topics *topics)
{
    for (size_t i = 0; i < noted->topic_count; i++)
        if (traced_topics_find(topics, noted->topics[i].name))
            return !trace_settings_ignores(topics->settings, noted->name);
    return false;
}

void followed_groups_restore(struct followed_groups *all, const char *notes, struct survey *survey,
                             const struct traced_topics *topics, const struct trace_env *env)
{
    struct arena arena = {0};

    for (const char *end; (end = strchr(notes, '\n')); notes = end + 1) {
        struct journal_line line;
        struct trace_group noted;

        if (journal_line_parse(&line, notes, (size_t)(end - notes)) < 0 ||
            line.trace != TRACE_GROUP || trace_line_read_group(&line, &arena, &noted) < 0 ||
            !is_wanted(&noted, topics))
            continue;
        restore_group(all, &noted, topics, env);
        survey_add_group(survey, noted.name, env->now_ms - (env->wall_ms - noted.timestamp_ms) - 1);
    }
    arena_release(&arena);
}

void followed_groups_release(struct followed_groups *all)
{
    for (size_t i = 0; i < all->count; i++)
        release_group(&all->items[i]);
    free(all->items);
    *all = (struct followed_groups){0};
}
