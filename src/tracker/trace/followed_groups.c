#include "tracker/trace/followed_groups.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/time_units.h"
#include "record/lines/trace_line.h"
#include "record/log/log_event.h"
#include "tracker/trace/group_name.h"
#include "tracker/trace/internal_lag.h"
#include "tracker/trace/topic_use.h"

#define ENDS_MS    30000 /* between two lines of a group for which only the ends have grown */
#define EXPIRES_MS (6 * DAY_MS) /* Kafka expires commits after seven days */
/* A group that was idle when the trace found it may expire at any time, but hardly so soon. */
#define FOUND_MS INT64_C(3600000)
#define KEPT_MS  (7 * DAY_MS) /* after Kafka last listed a group */

/* Deferred offsets may add so much to the journal before the lines of their group come less
 * often. */
#define DEFERRED_BYTES_PER_S 256

/* The longest time between two such lines: half of what the monitor takes for stuck. */
#define COMMITS_MAX_MS 15000

static const struct trace_position unknown = {.commit = -1, .first = -1, .end = -1, .epoch = -1};

/* A topic that a group reads. */
struct membership {
    const struct traced_topic *topic;
    int64_t first_seen_ms;
    ARRAY(struct trace_position) partitions; /* each owns its `deferred` */
    struct topic_use use;
};

struct followed_group {
    char *name;
    char *pattern; /* of group_name_pattern; may be NULL */
    int members;   /* -1 if that is not known */
    ARRAY(struct membership) topics;
    struct internal_lag internal;
    const char *retired; /* as in struct trace_group */
    char *replaced_by;
    bool is_denied;
    bool is_running;         /* Kafka says that it has members, even if it does not count them */
    bool was_asked;          /* in this run */
    bool has_changed;        /* since its last line */
    bool have_ends_grown;    /* likewise */
    bool have_commits_moved; /* likewise */
    int64_t written_ms;
    int64_t listed_wall_ms; /* when Kafka last listed it */
    int64_t active_wall_ms; /* when it last had members or committed, or was found */
};

/* ---- Lines ---- */

static void add_line(const struct followed_group *g, int64_t timestamp_ms, struct strbuf *out)
{
    struct trace_group_topic *topics = mem_alloc_array(g->topics.count, sizeof(*topics));
    const struct trace_group line = {.timestamp_ms = timestamp_ms,
                                     .name = g->name,
                                     .members = g->members,
                                     .topics = topics,
                                     .topic_count = g->topics.count,
                                     .is_denied = g->is_denied,
                                     .idle_since_ms = g->members == 0 ? g->active_wall_ms : 0,
                                     .retired = g->retired,
                                     .replaced_by = g->replaced_by,
                                     .internal_waiting = g->internal.waiting,
                                     .internal_oldest = internal_lag_oldest(&g->internal)};

    for (size_t i = 0; i < g->topics.count; i++) {
        const struct membership *m = &g->topics.items[i];

        topics[i] =
            (struct trace_group_topic){m->topic->name,      m->first_seen_ms, m->partitions.items,
                                       m->partitions.count, m->use.is_left,   m->use.neighbour};
    }
    if (g->topics.count > 0 || g->retired == trace_group_ignored)
        trace_line_write_group(&line, out);
    free(topics);
}

static void write_group(struct followed_group *g, struct trace_env *env)
{
    add_line(g, env->wall_ms, &env->lines);
    g->has_changed = g->have_ends_grown = g->have_commits_moved = false;
    g->written_ms = env->now_ms;
}

static bool are_commits_due(const struct followed_group *g, const struct trace_env *env)
{
    int64_t bytes = 0;
    int64_t pause_s;

    if (!g->have_commits_moved)
        return false;
    ARRAY_EACH (m, &g->topics)
        ARRAY_EACH (p, &m->partitions)
            bytes += p->deferred ? (int64_t)strlen(p->deferred) : 0;
    pause_s = bytes / DEFERRED_BYTES_PER_S;
    return env->now_ms - g->written_ms >= MIN(1000 * pause_s, COMMITS_MAX_MS);
}

void followed_groups_write(struct followed_groups *all, struct trace_env *env)
{
    ARRAY_EACH (g, &all->list)
        write_group(g, env);
}

void followed_groups_note(struct followed_groups *all, struct strbuf *out)
{
    ARRAY_EACH (g, &all->list)
        add_line(g, g->listed_wall_ms, out);
    all->is_unnoted = false;
}

/* ---- One group ---- */

static struct followed_group *follow(struct followed_groups *all, const char *name)
{
    struct followed_group *added;

    ARRAY_EACH (g, &all->list)
        if (strcmp(g->name, name) == 0)
            return g;
    added = array_add(&all->list);
    *added = (struct followed_group){
        .name = mem_strdup(name), .pattern = group_name_pattern(name), .members = -1};
    return added;
}

static void set_deferred(struct trace_position *p, const char *word)
{
    free((char *)p->deferred);
    p->deferred = word ? mem_strdup(word) : NULL;
}

static void forget_topics(struct followed_group *g)
{
    ARRAY_EACH (m, &g->topics) {
        ARRAY_EACH (p, &m->partitions)
            set_deferred(p, NULL);
        free(m->partitions.items);
    }
    g->topics.count = 0;
}

static void release_group(struct followed_group *g)
{
    forget_topics(g);
    internal_lag_release(&g->internal);
    free(g->topics.items);
    free(g->replaced_by);
    free(g->pattern);
    free(g->name);
}

/* `why` is NULL for a group that is a service again. */
static void set_retired(struct followed_group *g, const char *why, const char *replaced_by)
{
    g->has_changed |= why != g->retired;
    g->retired = why;
    free(g->replaced_by);
    g->replaced_by = replaced_by ? mem_strdup(replaced_by) : NULL;
}

static struct membership *find_membership(const struct followed_group *g, const char *topic)
{
    ARRAY_EACH (m, &g->topics)
        if (strcmp(m->topic->name, topic) == 0)
            return m;
    return NULL;
}

static struct membership *add_membership(struct followed_group *g, const struct traced_topic *t,
                                         int64_t first_seen_ms)
{
    struct membership *m = array_add(&g->topics);

    *m = (struct membership){.topic = t, .first_seen_ms = first_seen_ms};
    g->has_changed = true;
    return m;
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
    while (m->partitions.count < t->partition_count) {
        *array_add(&m->partitions) = unknown;
        g->has_changed = true;
    }
    for (size_t i = 0; i < t->partition_count; i++) {
        struct trace_position *p = &m->partitions.items[i];
        const struct cluster_range *range = &found->ranges[i];
        int64_t first = found->earlier_lows[i] < range->low ? found->earlier_lows[i] : range->low;

        if (p->epoch != t->partitions[i].epoch) { /* the commit was about other records */
            set_deferred(p, NULL);
            *p = unknown;
            p->epoch = t->partitions[i].epoch;
            g->has_changed = true;
        }
        g->has_changed |= first >= 0 && first != p->first;
        g->have_ends_grown |= range->high > p->end;
        p->first = first >= 0 ? first : p->first;
        p->end = range->high; /* an old one would put a newer commit beyond the end */
    }
}

static bool is_same_commit(const struct trace_position *p, const struct cluster_place *c)
{
    if (p->commit != c->offset)
        return false;
    if (!p->deferred || !c->deferred)
        return p->deferred == c->deferred;
    return p->next == c->next && strcmp(p->deferred, c->deferred) == 0;
}

/* Returns true if a commit or its deferred offsets have changed. */
static bool take_commits(struct followed_group *g, const struct cluster_group *asked)
{
    bool has_moved = false;

    for (size_t i = 0; i < asked->commit_count; i++) {
        const struct cluster_place *c = &asked->commits[i];
        struct membership *m = find_membership(g, c->topic);
        struct trace_position *p;

        if (!m || c->partition < 0 || (size_t)c->partition >= m->partitions.count)
            continue;
        p = &m->partitions.items[c->partition];
        if (is_same_commit(p, c))
            continue;
        p->commit = c->offset;
        p->next = c->next;
        set_deferred(p, c->deferred);
        m->use.has_committed |= g->was_asked;
        has_moved = true;
    }
    g->have_commits_moved |= has_moved;
    return has_moved;
}

/* ---- What Kafka says about a group ---- */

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

/* True if Kafka itself may have removed the group, as it does when a service has died. */
static bool may_have_expired(const struct followed_group *g, int64_t wall_ms)
{
    bool has_commit = false, was_active = false;

    ARRAY_EACH (m, &g->topics) {
        was_active |= g->active_wall_ms > m->first_seen_ms;
        ARRAY_EACH (p, &m->partitions)
            has_commit |= p->commit >= 0;
    }
    return !has_commit || wall_ms - g->active_wall_ms >= (was_active ? EXPIRES_MS : FOUND_MS);
}

static bool is_deleted(const struct followed_group *g, const struct survey_group *found,
                       int64_t wall_ms)
{
    return !found->is_listed && g->members == 0 && found->asked.commit_count == 0 &&
           (!may_have_expired(g, wall_ms) || wall_ms - g->listed_wall_ms > KEPT_MS);
}

static void take_group(struct followed_group *g, const struct survey_group *found,
                       const struct survey *survey, const struct traced_topics *topics,
                       struct trace_env *env)
{
    const struct cluster_group *a = &found->asked;
    int members = members_of(g, found, topics->settings);
    bool is_named = trace_names_has(&topics->settings->groups, g->name);
    int64_t internal_before = g->internal.waiting;

    if (g->retired == trace_group_deleted && found->is_listed) {
        forget_topics(g); /* it is a new group of the same name */
        set_retired(g, NULL, NULL);
    }
    note_denial(g, a->commits_answer == CLUSTER_DENIED, env);
    g->has_changed |= members != g->members;
    g->members = members;
    g->is_running = a->state == CLUSTER_GROUP_ACTIVE || members > 0;
    join(g, a->commits, a->commit_count, topics, env);
    join(g, a->assigned, a->assigned_count, topics, env);
    /* Without its commits, newer first offsets would say that the group has missed records. */
    ARRAY_EACH (m, &g->topics)
        if (!g->is_denied)
            take_ranges(g, m, m->topic, &survey->topics.items[m->topic->index]);
    if (take_commits(g, a) || members != 0 || g->active_wall_ms == 0) {
        g->active_wall_ms = env->wall_ms;
        set_retired(g, NULL, NULL);
    }
    ARRAY_EACH (m, &g->topics)
        if (!is_named && m->topic->partition_count > 0) /* nobody is assigned a missing topic */
            g->has_changed |=
                topic_use_note(&m->use, m->topic->name, a, members != 0, env->wall_ms);
    if (a->commit_count > 0)
        g->has_changed |= internal_lag_take(&g->internal, found, env->wall_ms);
    g->have_ends_grown |= g->internal.waiting != internal_before;
    if (is_deleted(g, found, env->wall_ms))
        set_retired(g, trace_group_deleted, NULL);
    g->was_asked = true;
}

/* ---- All groups ---- */

size_t followed_groups_reading(const struct followed_groups *all)
{
    size_t count = 0;

    ARRAY_EACH (g, &all->list)
        count += g->topics.count > 0 && !g->retired;
    return count;
}

void followed_groups_note_named(struct followed_groups *all, const char *name,
                                const struct trace_settings *settings, struct trace_env *env)
{
    struct followed_group *g;

    if (!trace_settings_ignores(settings, name))
        return;
    g = follow(all, name);
    g->listed_wall_ms = env->wall_ms;
    set_retired(g, trace_group_ignored, NULL);
    if (g->has_changed)
        write_group(g, env);
}

static bool replaces(const struct followed_group *g, const struct followed_group *old)
{
    if (!g->is_running || !g->pattern || strcmp(g->pattern, old->pattern) != 0)
        return false;
    ARRAY_EACH (m, &old->topics) {
        const struct membership *same = find_membership(g, m->topic->name);

        if (!m->use.is_left && (!same || same->use.is_left))
            return false;
        if (same && old->active_wall_ms - same->first_seen_ms > DEPLOYMENT_MS)
            return false; /* they were two services */
    }
    return true;
}

static bool has_running_reader(const struct followed_groups *all, const char *topic)
{
    for (const struct followed_group *g = all->list.items; g < all->list.items + all->list.count;
         g++) {
        const struct membership *m = g->is_running ? find_membership(g, topic) : NULL;

        if (m && !m->use.is_left)
            return true;
    }
    return false;
}

/* Such a group never runs again. It counts only as the last sign of a service that has died. */
static bool is_abandoned(const struct followed_group *g, const struct followed_groups *all)
{
    ARRAY_EACH (m, &g->topics)
        if (g->active_wall_ms > m->first_seen_ms || !has_running_reader(all, m->topic->name))
            return false;
    return group_name_is_anonymous(g->pattern);
}

static void judge_generated_name(struct followed_group *old, const struct followed_groups *all,
                                 const struct trace_settings *settings)
{
    if (!old->pattern || old->members != 0 || trace_names_has(&settings->groups, old->name))
        return;
    for (size_t i = 0; i < all->list.count && !old->retired; i++)
        if (replaces(&all->list.items[i], old))
            set_retired(old, trace_group_replaced, all->list.items[i].name);
    if (!old->retired && is_abandoned(old, all))
        set_retired(old, trace_group_abandoned, NULL);
}

/* Drops the groups that were retired long ago. Their last line must be durable before that. */
static void forget_some(struct followed_groups *all, const struct trace_env *env)
{
    size_t kept = 0;

    ARRAY_EACH (g, &all->list) {
        if (g->retired && env->wall_ms - g->listed_wall_ms > KEPT_MS &&
            env->now_ms - g->written_ms > MINUTE_MS)
            release_group(g);
        else
            all->list.items[kept++] = *g;
    }
    all->list.count = kept;
}

void followed_groups_take_survey(struct followed_groups *all, struct survey *survey,
                                 const struct traced_topics *topics, struct trace_env *env)
{
    for (size_t i = 0; i < survey->group_count; i++) {
        const struct survey_group *found = &survey->groups[i];
        struct followed_group *g = follow(all, found->asked.name);

        if (found->is_listed || g->listed_wall_ms == 0)
            g->listed_wall_ms = env->wall_ms;
        if (found->asked.commits_answer == CLUSTER_NO_ANSWER)
            continue;
        take_group(g, found, survey, topics, env);
        if (g->retired)
            survey_follow_group(survey, g->name, false);
    }
    ARRAY_EACH (g, &all->list) {
        if (!g->was_asked && !g->retired)
            continue;
        judge_generated_name(g, all, topics->settings);
        g->has_changed |= are_commits_due(g, env); /* always sooner than ENDS_MS */
        all->is_unnoted |= g->has_changed;
        if (g->has_changed ||
            (g->have_ends_grown && !g->retired && env->now_ms - g->written_ms >= ENDS_MS))
            write_group(g, env);
    }
    forget_some(all, env);
}

/* ---- The groups of an earlier run ---- */

static void restore_topics(struct followed_group *g, const struct trace_group *noted,
                           const struct traced_topics *topics)
{
    for (size_t i = 0; i < noted->topic_count; i++) {
        const struct trace_group_topic *from = &noted->topics[i];
        const struct traced_topic *t = traced_topics_find(topics, from->name);
        struct membership *m;

        if (!t || find_membership(g, t->name))
            continue;
        m = add_membership(g, t, from->first_seen_ms);
        if (!trace_names_has(&topics->settings->groups, g->name))
            m->use = (struct topic_use){.is_left = from->is_left, .neighbour = from->neighbour};
        for (size_t k = 0; k < from->partition_count; k++) {
            struct trace_position *p = array_add(&m->partitions);

            *p = from->partitions[k];
            p->deferred = p->deferred ? mem_strdup(p->deferred) : NULL;
        }
    }
}

static void restore_group(struct followed_group *g, const struct trace_group *noted,
                          const struct traced_topics *topics)
{
    const struct trace_settings *settings = topics->settings;

    g->listed_wall_ms = noted->timestamp_ms;
    g->active_wall_ms = noted->idle_since_ms > 0 ? noted->idle_since_ms : noted->timestamp_ms;
    g->is_denied = noted->is_denied;
    restore_topics(g, noted, topics);
    internal_lag_restore(&g->internal, noted);
    if (trace_settings_ignores(settings, g->name)) {
        set_retired(g, trace_group_ignored, NULL);
    } else if (noted->retired && noted->retired != trace_group_ignored &&
               !trace_names_has(&settings->groups, g->name)) {
        set_retired(g, noted->retired, noted->replaced_by);
        g->members = 0;
    }
}

static bool reads_traced_topic(const struct trace_group *noted, const struct traced_topics *topics)
{
    for (size_t i = 0; i < noted->topic_count; i++)
        if (traced_topics_find(topics, noted->topics[i].name))
            return true;
    return false;
}

void followed_groups_restore(struct followed_groups *all, const char *notes, struct survey *survey,
                             const struct traced_topics *topics)
{
    struct arena arena = {0};

    for (const char *end; (end = strchr(notes, '\n')); notes = end + 1) {
        struct journal_line line;
        struct trace_group noted;
        struct followed_group *g;

        if (journal_line_parse(&line, notes, (size_t)(end - notes)) < 0 ||
            line.trace != TRACE_GROUP || trace_line_read_group(&line, &arena, &noted) < 0 ||
            !reads_traced_topic(&noted, topics))
            continue;
        g = follow(all, noted.name);
        restore_group(g, &noted, topics);
        if (!g->retired)
            survey_follow_group(survey, g->name, true);
    }
    arena_release(&arena);
}

void followed_groups_release(struct followed_groups *all)
{
    ARRAY_EACH (g, &all->list)
        release_group(g);
    free(all->list.items);
    *all = (struct followed_groups){0};
}
