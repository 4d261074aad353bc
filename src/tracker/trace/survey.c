#include "tracker/trace/survey.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "tracker/trace/topic_name.h"

#define ANSWER_MS  5000
#define MEMBERS_MS 10000
#define JOINING_MS 30000 /* a new member may take so long to get partitions, or to commit */

/* What the survey remembers of a group between its rounds. */
struct known_group {
    char *name;
    enum cluster_group_state state;
    bool is_listed;
    bool is_named;      /* by the settings */
    bool reads_topic;   /* one of the survey's, now or earlier */
    bool is_in_list;    /* of this round */
    int64_t joining_ms; /* until then it is asked in each round */
    int64_t commits_ms; /* when its commits are due; 0: now */
    int64_t members_ms; /* likewise */
};

/* ---- Topics ---- */

void survey_repeat(struct survey *s)
{
    ARRAY_EACH (g, &s->known)
        if (g->reads_topic || g->is_named)
            g->commits_ms = g->members_ms = 0;
}

void survey_add_topic(struct survey *s, const char *name)
{
    array_add(&s->topics)->name = name;
    s->list_due_ms = 0;
    ARRAY_EACH (g, &s->known)
        g->commits_ms = g->members_ms = 0;
}

static struct survey_topic *find_topic(const struct survey *s, const char *name)
{
    ARRAY_EACH (t, &s->topics)
        if (strcmp(t->name, name) == 0)
            return t;
    return NULL;
}

static void set_partition_count(struct survey_topic *t, size_t count)
{
    if (count > t->partition_count) {
        t->ranges = mem_realloc_array(t->ranges, count, sizeof(*t->ranges));
        t->earlier_lows = mem_realloc_array(t->earlier_lows, count, sizeof(*t->earlier_lows));
    }
    for (size_t i = t->partition_count; i < count; i++)
        t->ranges[i] = (struct cluster_range){t->name, (int32_t)i, CLUSTER_NO_ANSWER, -1, -1};
    t->partition_count = count;
}

static int compare_listed(const void *name, const void *topic)
{
    return strcmp(name, ((const struct cluster_topic *)topic)->name);
}

/* Returns false if Kafka does not answer. */
static bool list_topics(struct survey *s)
{
    const struct cluster *c = s->cluster;
    struct cluster_topic *listed;

    if (c->list_topics(c->self, &s->arena, &listed, &s->listed_count, ANSWER_MS, NULL) < 0)
        return false;
    s->listed = listed;
    s->list_due_ms = s->now_ms + SURVEY_LIST_MS;
    ARRAY_EACH (t, &s->topics) {
        const struct cluster_topic *in_list =
            bsearch(t->name, listed, s->listed_count, sizeof(*listed), compare_listed);
        struct cluster_topic found = in_list ? *in_list : (struct cluster_topic){.name = t->name};

        if (!in_list)
            c->find_topic(c->self, &found, ANSWER_MS);
        t->answer = found.answer;
        if (found.answer == CLUSTER_NO_ANSWER)
            s->list_due_ms = 0;
        else
            set_partition_count(t, found.answer == CLUSTER_OK ? (size_t)found.partition_count : 0);
    }
    return true;
}

/* Asks for the offsets of all partitions with one question. */
static void read_ranges(struct survey *s)
{
    struct cluster_range *all;
    size_t count = 0;

    ARRAY_EACH (t, &s->topics)
        count += t->partition_count;
    all = arena_alloc(&s->arena, count * sizeof(*all));
    count = 0;
    ARRAY_EACH (t, &s->topics)
        for (size_t i = 0; i < t->partition_count; i++)
            all[count++] = t->ranges[i];
    s->cluster->read_ranges(s->cluster->self, all, count, ANSWER_MS);
    ARRAY_EACH (t, &s->topics) {
        for (size_t i = 0; i < t->partition_count; i++) {
            t->ranges[i] = *all++;
            if (t->ranges[i].answer != CLUSTER_OK) /* the topic may have changed */
                s->list_due_ms = 0;
        }
    }
}

/* Takes the first offsets from the last round, which saves a question. */
static void note_earlier_lows(struct survey *s)
{
    bool are_known = true;

    ARRAY_EACH (t, &s->topics)
        for (size_t i = 0; i < t->partition_count; i++)
            are_known &= t->ranges[i].answer == CLUSTER_OK;
    if (!are_known)
        read_ranges(s);
    ARRAY_EACH (t, &s->topics)
        for (size_t i = 0; i < t->partition_count; i++)
            t->earlier_lows[i] = t->ranges[i].low;
}

/* ---- Which groups there are ---- */

static int compare_known(const void *name, const void *group)
{
    return strcmp(name, ((const struct known_group *)group)->name);
}

/* Returns the group of that name, perhaps a new one. Valid until another one is added. */
static struct known_group *know(struct survey *s, const char *name)
{
    struct known_group *g =
        s->known.count ? bsearch(name, s->known.items, s->known.count, sizeof(*g), compare_known)
                       : NULL;

    if (g)
        return g;
    for (g = array_add(&s->known); g > s->known.items && compare_known(name, g - 1) < 0; g--)
        *g = g[-1];
    *g = (struct known_group){.name = mem_strdup(name)};
    return g;
}

void survey_follow_group(struct survey *s, const char *name, bool is_followed)
{
    struct known_group *g = know(s, name);

    g->reads_topic = is_followed;
    g->commits_ms = is_followed ? 0 : s->now_ms + SURVEY_OTHER_MS;
}

static void set_state(const struct survey *s, struct known_group *g, bool is_listed,
                      enum cluster_group_state state)
{
    if (g->is_listed == is_listed && g->state == state)
        return;
    g->is_listed = is_listed;
    g->state = state;
    g->commits_ms = g->members_ms = 0;
    if (is_listed && state != CLUSTER_GROUP_EMPTY && s->has_listed_groups)
        g->joining_ms = s->now_ms + JOINING_MS;
}

/* Call it after a complete list. */
static void note_unlisted(struct survey *s)
{
    size_t kept = 0;

    ARRAY_EACH (g, &s->known) {
        if (!g->is_in_list)
            set_state(s, g, false, CLUSTER_GROUP_UNKNOWN);
        if (g->is_named || g->reads_topic || g->is_in_list)
            s->known.items[kept++] = *g;
        else
            free(g->name);
    }
    s->known.count = kept;
}

/* Returns false if some groups may be missing. */
static bool list_groups(struct survey *s)
{
    const struct cluster *c = s->cluster;
    struct cluster_group *listed;
    size_t count = 0;
    int rc = c->list_groups(c->self, &s->arena, &listed, &count, ANSWER_MS, NULL);

    ARRAY_EACH (g, &s->known)
        g->is_in_list = false;
    for (size_t i = 0; i < s->settings->groups.count; i++)
        know(s, s->settings->groups.items[i])->is_named = true;
    for (size_t i = 0; rc >= 0 && i < count; i++) {
        struct known_group *g;

        if (trace_settings_ignores(s->settings, listed[i].name))
            continue;
        g = know(s, listed[i].name);
        g->is_in_list = true;
        set_state(s, g, true, listed[i].state);
    }
    if (rc != 0)
        return false;
    note_unlisted(s);
    s->visible_groups = count;
    s->has_listed_groups = true;
    return true;
}

/* ---- Where they are ---- */

static bool has_traced_topic(const struct survey *s, const struct cluster_place *places,
                             size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (find_topic(s, places[i].topic))
            return true;
    return false;
}

static bool are_members_due(const struct survey *s, const struct known_group *g)
{
    return g->state != CLUSTER_GROUP_EMPTY && (g->is_listed || g->is_named) &&
           s->now_ms >= g->members_ms;
}

/* Asks for the members of those of the groups for which that is due. */
static void read_members(struct survey *s, struct cluster_group *groups, size_t count)
{
    struct cluster_group *due = arena_alloc(&s->arena, count * sizeof(*due));
    size_t *from = arena_alloc(&s->arena, count * sizeof(*from));
    size_t due_count = 0;

    for (size_t i = 0; i < count; i++) {
        if (!are_members_due(s, know(s, groups[i].name)))
            continue;
        from[due_count] = i;
        due[due_count++] = groups[i];
    }
    s->cluster->read_members(s->cluster->self, &s->arena, due, due_count, ANSWER_MS);
    for (size_t i = 0; i < due_count; i++) {
        groups[from[i]] = due[i];
        s->has_all_groups &= due[i].members_answer != CLUSTER_NO_ANSWER;
    }
}

/* Notes when the group is asked next. Without an answer, that is the next round. */
static void schedule(const struct survey *s, struct known_group *g, const struct cluster_group *a)
{
    bool is_joining = s->now_ms < g->joining_ms;
    bool is_followed = g->reads_topic && (g->is_listed || g->is_named);
    bool has_answered = a->members_answer != CLUSTER_NO_ANSWER;

    if (has_answered && !is_joining)
        g->members_ms = s->now_ms + MEMBERS_MS;
    if (a->commits_answer != CLUSTER_NO_ANSWER && !is_joining && !is_followed &&
        !are_members_due(s, g))
        g->commits_ms = s->now_ms + SURVEY_OTHER_MS;
    else
        g->commits_ms = 0;
}

/* Makes it the turn of a few groups that have nothing to do with the topics, as far as is known. */
static void choose_others(struct survey *s)
{
    size_t chosen = 0;

    for (size_t i = 0; i < s->known.count && chosen < SURVEY_OTHERS_IN_A_ROUND; i++) {
        struct known_group *g = &s->known.items[s->next_other % s->known.count];

        s->next_other = s->next_other % s->known.count + 1;
        if (g->commits_ms != 0 && s->now_ms >= g->commits_ms) {
            g->commits_ms = 0;
            chosen++;
        }
    }
}

/* Kafka refuses a question that names a partition twice. */
static bool has_once_empty(const struct survey *s, const struct cluster_place *p)
{
    for (size_t i = 0; i < s->once_empty_count; i++)
        if (s->once_empty[i].partition == p->partition &&
            strcmp(s->once_empty[i].topic, p->topic) == 0)
            return true;
    return false;
}

static void add_once_empty(struct survey *s, const struct cluster_group *reader,
                           const struct cluster_place *places, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const struct cluster_place *p = &places[i];
        struct known_group *g;

        if (find_topic(s, p->topic) || !trace_names_has(&s->settings->empty_topics, p->topic))
            continue;
        g = know(s, reader->name);
        g->commits_ms = MIN(g->commits_ms, s->now_ms + MEMBERS_MS);
        if (has_once_empty(s, p))
            continue;
        s->once_empty_readers[s->once_empty_count] = reader;
        s->once_empty[s->once_empty_count++] =
            (struct cluster_range){.topic = p->topic, .partition = p->partition};
    }
}

/* The service of a step that was new at discovery usually reads no traced topic. */
static void find_once_empty(struct survey *s, const struct cluster_group *asked, size_t count)
{
    size_t room = 0;

    for (size_t i = 0; i < count; i++)
        room += asked[i].commit_count + asked[i].assigned_count;
    s->once_empty = arena_alloc(&s->arena, room * sizeof(*s->once_empty));
    s->once_empty_readers = arena_alloc(&s->arena, room * sizeof(struct cluster_group *));
    for (const struct cluster_group *g = asked; g < asked + count; g++) {
        add_once_empty(s, g, g->commits, g->commit_count);
        add_once_empty(s, g, g->assigned, g->assigned_count);
    }
}

static void ask_groups(struct survey *s)
{
    struct cluster_group *due = arena_alloc(&s->arena, s->known.count * sizeof(*due));
    struct survey_group *found = arena_alloc(&s->arena, s->known.count * sizeof(*found));
    size_t count = 0;

    choose_others(s);
    ARRAY_EACH (g, &s->known)
        if (g->commits_ms == 0 || (g->reads_topic && s->now_ms >= g->commits_ms))
            due[count++] = (struct cluster_group){.name = g->name, .state = g->state};
    s->cluster->read_commits(s->cluster->self, &s->arena, due, count, ANSWER_MS);
    read_members(s, due, count);
    s->groups = found;
    for (const struct cluster_group *a = due; a < due + count; a++) {
        struct known_group *g = know(s, a->name);

        g->reads_topic = g->reads_topic || has_traced_topic(s, a->commits, a->commit_count) ||
                         has_traced_topic(s, a->assigned, a->assigned_count);
        schedule(s, g, a);
        s->has_all_groups &= a->commits_answer != CLUSTER_NO_ANSWER;
        if (g->reads_topic || g->is_named)
            found[s->group_count++] = (struct survey_group){
                .asked = *a, .is_listed = g->is_listed || !s->has_listed_groups};
    }
    find_once_empty(s, due, count);
}

/* Kafka Streams begins the names of an application's topics with that of its group. */
static bool is_internal_topic_of(const char *topic, const char *group)
{
    size_t len = strlen(group);

    return strncmp(topic, group, len) == 0 && topic[len] == '-' && topic_name_is_internal(topic);
}

static void read_internal_ranges(struct survey *s)
{
    struct cluster_range *ranges;
    size_t room = 0, count = 0;

    for (size_t i = 0; i < s->group_count; i++)
        room += s->groups[i].asked.commit_count;
    ranges = arena_alloc(&s->arena, room * sizeof(*ranges));
    for (struct survey_group *g = s->groups; g < s->groups + s->group_count; g++) {
        g->internal =
            arena_alloc(&s->arena, g->asked.commit_count * sizeof(struct cluster_range *));
        for (size_t i = 0; i < g->asked.commit_count; i++) {
            const struct cluster_place *c = &g->asked.commits[i];

            g->internal[i] = NULL;
            if (!is_internal_topic_of(c->topic, g->asked.name) || find_topic(s, c->topic))
                continue;
            ranges[count] = (struct cluster_range){.topic = c->topic, .partition = c->partition};
            g->internal[i] = &ranges[count++];
        }
    }
    s->cluster->read_ranges(s->cluster->self, ranges, count, ANSWER_MS);
}

/* ---- A round ---- */

static void forget_ranges(struct survey *s)
{
    ARRAY_EACH (t, &s->topics) {
        size_t count = t->partition_count;

        t->partition_count = 0;
        set_partition_count(t, count);
    }
}

void survey_run(void *survey)
{
    struct survey *s = survey;

    arena_reset(&s->arena);
    s->listed = NULL;
    s->group_count = s->once_empty_count = 0;
    s->has_all_groups = false;
    if ((s->must_list || s->now_ms >= s->list_due_ms) && !list_topics(s)) {
        forget_ranges(s); /* the other questions would only wait in vain */
        return;
    }
    note_earlier_lows(s);
    s->has_all_groups = list_groups(s);
    ask_groups(s);
    read_ranges(s);
    read_internal_ranges(s);
    s->cluster->read_ranges(s->cluster->self, s->once_empty, s->once_empty_count, ANSWER_MS);
}

void survey_release(struct survey *s)
{
    ARRAY_EACH (t, &s->topics) {
        free(t->ranges);
        free(t->earlier_lows);
    }
    ARRAY_EACH (g, &s->known)
        free(g->name);
    free(s->topics.items);
    free(s->known.items);
    arena_release(&s->arena);
    *s = (struct survey){0};
}
