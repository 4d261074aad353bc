#include "tracker/trace/traced_topics.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "record/lines/trace_line.h"
#include "record/log/log_event.h"
#include "tracker/trace/topic_name.h"

#define TEXT_SIZE     400   /* a topic's name and a sentence */
#define ON_ITS_WAY_MS 10000 /* a producer may take so long to deliver a record */

/* Spring Cloud Stream calls its dead letter topics error.TOPIC.GROUP. */
#define CLOUD_STREAM_PREFIX "error."

static const struct {
    const char *text, *remedy;
} problems[] = {
    [TOPIC_READABLE] = {NULL, NULL},
    [TOPIC_MISSING] = {"it does not exist",
                       "correct its name in the settings; the trace reads it once it exists"},
    [TOPIC_HIDDEN] = {"this user has no DESCRIBE and no READ permission on it",
                      "grant this user READ on the topic (kafka-acls)"},
    [TOPIC_DENIED] = {"this user has no READ permission on it",
                      "grant this user READ on the topic (kafka-acls)"},
};

/* ---- The table ---- */

struct traced_topic *traced_topics_find(const struct traced_topics *all, const char *name)
{
    for (size_t i = 0; i < all->count; i++)
        if (strcmp(all->items[i]->name, name) == 0)
            return all->items[i];
    return NULL;
}

static struct traced_topic *add(struct traced_topics *all, const char *name, enum topic_role role,
                                struct survey *survey)
{
    struct traced_topic *t = mem_alloc(sizeof(*t));

    *t = (struct traced_topic){.name = name, .index = all->count, .role = role};
    all->items = mem_realloc_array(all->items, all->count + 1, sizeof(struct traced_topic *));
    all->items[all->count++] = t;
    all->has_changed = true;
    survey_add_topic(survey, name);
    return t;
}

void traced_topics_init(struct traced_topics *all, const struct trace_settings *settings,
                        const struct checkpoint *journaled, struct survey *survey)
{
    *all = (struct traced_topics){.settings = settings};
    checkpoint_copy(&all->journaled, journaled);
    new_topics_restore(&all->new_topics, journaled->old_topics);
    for (size_t i = 0; i < settings->topic_count; i++) {
        const struct trace_topic *set = &settings->topics[i];
        struct traced_topic *t = add(all, set->name, set->role, survey);

        t->format = order_format_of_topic(set);
        t->step = *set->status ? set->status : set->name;
        t->service = *set->service ? set->service : NULL;
    }
    for (size_t i = 0; i < settings->topic_count; i++)
        all->items[i]->source = traced_topics_find(all, settings->topics[i].source);
}

void traced_topics_release(struct traced_topics *all)
{
    for (size_t i = 0; i < all->count; i++) {
        free(all->items[i]->partitions);
        free(all->items[i]->ends);
        free(all->items[i]);
    }
    free(all->items);
    checkpoint_release(&all->journaled);
    trace_names_release(&all->listed);
    new_topics_release(&all->new_topics);
    arena_release(&all->texts);
    *all = (struct traced_topics){0};
}

void traced_topics_write(struct traced_topics *all, struct trace_env *env)
{
    struct trace_line_topic *list = mem_alloc_array(all->count, sizeof(*list));
    struct trace_names *confirmed = mem_alloc_array(all->count, sizeof(*confirmed));
    struct arena arena = {0};

    for (size_t i = 0; i < all->count; i++) {
        const struct traced_topic *t = all->items[i];
        const struct trace_topic *set = trace_settings_find(all->settings, t->name);

        list[i] = (struct trace_line_topic){.name = t->name,
                                            .role = t->role,
                                            .source = t->source ? t->source->name : NULL,
                                            .service = t->service,
                                            .problem = problems[t->problem].text,
                                            .lacks_oldest = t->lacks_oldest};
        if (t->role == TOPIC_DEAD_LETTER)
            list[i].redrive_group = all->redrive_group;
        if (set) {
            list[i].status = *set->status ? set->status : NULL;
            list[i].has_final = set->has_final;
            list[i].final = (const char *const *)set->final.items;
            list[i].final_count = set->final.count;
            list[i].done = (const char *const *)set->done.items;
            list[i].done_count = set->done.count;
            list[i].failed = (const char *const *)set->failed.items;
            list[i].failed_count = set->failed.count;
            list[i].failed_attempts = (const char *const *)set->failed_attempts.items;
            list[i].failed_attempt_count = set->failed_attempts.count;
            list[i].has_guessed_endings =
                t->role == TOPIC_ORDERS && all->settings->has_guessed_endings;
            list[i].sets_no_status = !set->sets_status;
            list[i].follows = *set->follows ? set->follows : NULL;
            list[i].tolerates_skew = t->role == TOPIC_ORDERS && all->settings->tolerates_skew;
        }
        if (t->role == TOPIC_ORDERS) {
            list[i].has_confirmed =
                trace_settings_add_confirmed(all->settings, t->name, &confirmed[i]);
            list[i].confirmed = (const char *const *)confirmed[i].items;
            list[i].confirmed_count = confirmed[i].count;
            new_topics_beside(&all->new_topics, &list[i], &arena);
        }
        if (!list[i].problem && t->hides_copies)
            list[i].problem = "an open transaction holds back its newest records";
    }
    trace_line_write_topics(&(struct trace_line_topics){env->wall_ms, list, all->count},
                            &env->lines);
    for (size_t i = 0; i < all->count; i++)
        trace_names_release(&confirmed[i]);
    free(confirmed);
    arena_release(&arena);
    free(list);
    all->has_changed = false;
}

/* ---- Problems ---- */

void traced_topics_set_problem(struct traced_topics *all, struct traced_topic *t,
                               enum topic_problem problem, const struct trace_env *env)
{
    char text[TEXT_SIZE];

    if (t->problem == problem)
        return;
    t->problem = problem;
    all->has_changed = true;
    if (problem == TOPIC_READABLE) {
        log_with(env->log, EVENT_TRACE_TOPIC_READABLE, NULL, LOG_TEXT("topic", t->name));
        return;
    }
    /* The name is in the error too, since the log omits warnings with the same one. */
    snprintf(text, sizeof(text), "topic %s: %s", t->name, problems[problem].text);
    log_with(env->log, EVENT_TRACE_TOPIC_UNREADABLE, text, LOG_TEXT("topic", t->name),
             LOG_TEXT("remedy", problems[problem].remedy));
}

/* Returns for how long a partition of the topic has been held back, or 0. */
static int64_t held_for_ms(const struct traced_topic *t, int64_t now_ms)
{
    int64_t longest_ms = 0;

    for (size_t k = 0; k < t->partition_count; k++)
        if (t->partitions[k].is_held)
            longest_ms = MAX(longest_ms, now_ms - t->partitions[k].held_ms);
    return longest_ms;
}

/* Services that read uncommitted records, as Java's do by default, go on behind the transaction.
 * The metrics report every such partition. But a hidden dead letter lets a refused order look as if
 * it was taken, so the journal must keep that, also after the trace has ended. */
void traced_topics_note_held(struct traced_topics *all, bool is_starting,
                             const struct trace_env *env)
{
    for (size_t i = 0; i < all->count; i++) {
        struct traced_topic *t = all->items[i];
        int64_t held_ms = held_for_ms(t, env->now_ms);
        bool is_held = held_ms > 0;
        bool matters = is_starting || t->hides_copies || held_ms >= OPEN_TRANSACTION_NOTE_MS;
        bool hides_copies = is_held && matters && t->role != TOPIC_ORDERS;

        if (is_held && !t->is_held)
            log_with(env->log, EVENT_TRACE_TRANSACTION_OPEN, NULL, LOG_TEXT("topic", t->name));
        all->has_changed |= hides_copies != t->hides_copies;
        t->is_held = is_held;
        t->hides_copies = hides_copies;
    }
}

/* ---- Other topics ---- */

/* True if the name mentions `other` more exactly than `source`: orders-archive-dlt belongs to
 * orders-archive, whether or not the trace reads that. */
static bool is_more_exact(const char *name, const char *other, const char *source)
{
    return strlen(other) > strlen(source) && topic_name_mentions(other, source) &&
           topic_name_mentions(name, other);
}

static bool is_named_after(const char *name, const struct traced_topic *source,
                           const struct traced_topics *all, const struct survey *survey)
{
    if (source->role != TOPIC_ORDERS || !topic_name_mentions(name, source->name))
        return false;
    for (size_t i = 0; i < all->count; i++)
        if (all->items[i]->role == TOPIC_ORDERS &&
            is_more_exact(name, all->items[i]->name, source->name))
            return false;
    for (size_t i = 0; i < survey->listed_count; i++)
        if (is_more_exact(name, survey->listed[i].name, source->name) &&
            topic_name_hint(survey->listed[i].name) == TOPIC_HINT_NONE)
            return false;
    return true;
}

/* Returns the group in a name of the form error.SOURCE.GROUP, or NULL. */
static const char *cloud_stream_group(const char *name, const char *source)
{
    size_t prefix_len = strlen(CLOUD_STREAM_PREFIX), len = strlen(source);

    if (strncmp(name, CLOUD_STREAM_PREFIX, prefix_len) != 0 ||
        strncmp(name + prefix_len, source, len) != 0 || name[prefix_len + len] != '.')
        return NULL;
    return name[prefix_len + len + 1] ? name + prefix_len + len + 1 : NULL;
}

/* Returns true if the name says that the topic has copies of a traced one, and it was added. Groups
 * are often named like topics. So if a name has two, only the copies can tell their source. */
static bool take_up(struct traced_topics *all, const char *name, struct survey *survey,
                    const struct trace_env *env)
{
    enum topic_hint hint = topic_name_hint(name);
    const struct traced_topic *source = NULL, *of_cloud_stream = NULL;
    struct traced_topic *t;
    size_t sources = 0;

    for (size_t i = 0; hint != TOPIC_HINT_NONE && i < all->count; i++) {
        if (!is_named_after(name, all->items[i], all, survey))
            continue;
        source = sources++ == 0 ? all->items[i] : NULL;
        if (cloud_stream_group(name, all->items[i]->name))
            of_cloud_stream = all->items[i];
    }
    if (sources == 0 || (hint == TOPIC_HINT_ERROR && !of_cloud_stream))
        return false;
    t = add(all, arena_strndup(&all->texts, name, strlen(name)),
            hint == TOPIC_HINT_RETRY ? TOPIC_RETRY : TOPIC_DEAD_LETTER, survey);
    t->source = of_cloud_stream ? of_cloud_stream : source;
    t->service = of_cloud_stream ? cloud_stream_group(t->name, of_cloud_stream->name) : NULL;
    log_with(env->log, EVENT_TRACE_TOPIC_ADDED, NULL, LOG_TEXT("topic", name),
             LOG_TEXT("role", topic_role_name(t->role)),
             LOG_TEXT("source", t->source ? t->source->name : ""));
    return true;
}

static int compare_names(const void *name, const void *item)
{
    return strcmp(name, *(char *const *)item);
}

static bool was_listed(const struct traced_topics *all, const char *name)
{
    return all->listed.count > 0 &&
           bsearch(name, all->listed.items, all->listed.count, sizeof(char *), compare_names);
}

/* Looks at the topics that were not in the last list. Returns true if it took one up. */
static bool take_list(struct traced_topics *all, struct survey *survey, const struct trace_env *env)
{
    struct trace_names listed = {0};
    size_t count_before = all->count;

    for (size_t i = 0; i < survey->listed_count; i++) {
        const char *name = survey->listed[i].name;

        trace_names_add(&listed, name, strlen(name));
        if (was_listed(all, name) || traced_topics_find(all, name) ||
            topic_name_is_internal(name) || trace_names_match(&all->settings->ignore_topics, name))
            continue;
        if (!take_up(all, name, survey, env) && all->has_listed)
            log_with(env->log, EVENT_TRACE_TOPIC_FOUND, NULL, LOG_TEXT("topic", name));
    }
    trace_names_release(&all->listed);
    all->listed = listed;
    all->has_listed = true;
    return all->count > count_before;
}

/* ---- A round of the survey ---- */

static void set_partition_count(struct traced_topics *all, struct traced_topic *t, size_t count,
                                struct trace_env *env)
{
    if (count > t->reading_count) {
        t->partitions = mem_realloc_array(t->partitions, count, sizeof(*t->partitions));
        t->ends = mem_realloc_array(t->ends, count, sizeof(*t->ends));
    }
    for (; t->reading_count < count; t->reading_count++) {
        int32_t partition = (int32_t)t->reading_count;

        t->partitions[partition] =
            reading_make(t->name, partition, checkpoint_find(&all->journaled, t->name, partition));
        t->ends[partition] = (struct partition_end){0};
    }
    for (size_t i = count; i < t->partition_count; i++) {
        reading_pause(&t->partitions[i], env);
        t->partitions[i].low = t->partitions[i].high = -1;
    }
    t->partition_count = count;
}

static void take_answer(struct traced_topics *all, struct traced_topic *t,
                        const struct survey_topic *found, struct trace_env *env)
{
    if (found->answer == CLUSTER_NO_ANSWER)
        return;
    t->is_known = true;
    set_partition_count(all, t, found->partition_count, env);
    if (found->answer != CLUSTER_OK)
        traced_topics_set_problem(
            all, t, found->answer == CLUSTER_MISSING ? TOPIC_MISSING : TOPIC_HIDDEN, env);
    else if (t->problem != TOPIC_DENIED) /* only a fetch shows that this one is over */
        traced_topics_set_problem(all, t, TOPIC_READABLE, env);
}

/* Without the deleted dead letters, old records that were refused seem taken. */
static void check_oldest(struct traced_topics *all, struct traced_topic *t,
                         const struct survey_topic *found)
{
    for (size_t k = 0; t->role == TOPIC_DEAD_LETTER && !t->lacks_oldest && k < t->partition_count;
         k++) {
        t->lacks_oldest = t->partitions[k].next < 0 && found->ranges[k].low > 0;
        all->has_changed |= t->lacks_oldest;
    }
}

/* An end is kept until the trace has read all that came after it. */
static void note_ends(struct traced_topic *t, const struct survey_topic *found, int64_t wall_ms)
{
    for (size_t k = 0; t->role != TOPIC_ORDERS && k < t->partition_count; k++) {
        struct partition_end *end = &t->ends[k];
        int64_t high = found->ranges[k].high;

        if (high >= 0 && (!end->wall_ms || high <= end->high || high <= t->partitions[k].read_to)) {
            end->high = high;
            end->wall_ms = wall_ms;
        }
    }
}

int64_t traced_topics_written_after(const struct traced_topic *t, const struct message *m)
{
    const struct partition_end *end = &t->ends[m->partition];

    return m->offset >= end->high && m->timestamp_ms < end->wall_ms - ON_ITS_WAY_MS ? end->wall_ms
                                                                                    : 0;
}

bool traced_topics_take_survey(struct traced_topics *all, struct survey *survey, bool may_start,
                               struct trace_env *env)
{
    bool has_taken_up;

    for (size_t i = 0; i < all->count; i++) {
        struct traced_topic *t = all->items[i];
        const struct survey_topic *found = &survey->topics.items[i];
        /* Each refused fetch is a line in the broker's log, so these are tried less often. */
        bool is_tried = may_start && (t->problem != TOPIC_DENIED || survey->listed);

        take_answer(all, t, found, env);
        check_oldest(all, t, found);
        note_ends(t, found, survey->wall_ms);
        for (size_t k = 0; k < t->partition_count; k++)
            if (is_tried || t->partitions[k].state != READING_WAITING)
                reading_place(&t->partitions[k], &found->ranges[k], env);
    }
    has_taken_up = survey->listed && take_list(all, survey, env);
    all->has_changed |= new_topics_take_survey(&all->new_topics, survey);
    return has_taken_up;
}

bool traced_topics_are_checking(const struct traced_topics *all)
{
    for (size_t i = 0; i < all->count; i++) {
        const struct traced_topic *t = all->items[i];

        for (size_t k = 0; k < t->partition_count; k++)
            if (t->partitions[k].state == READING_CHECKING ||
                t->partitions[k].state == READING_COMPARING)
                return true;
    }
    return false;
}

/* ---- Catching up ---- */

bool traced_topics_set_goals(struct traced_topics *all)
{
    for (size_t i = 0; i < all->count; i++) {
        struct traced_topic *t = all->items[i];

        if (!t->is_known)
            return false;
        for (size_t k = 0; k < t->partition_count && !t->problem; k++) {
            if (t->partitions[k].high < 0)
                return false;
            t->ends[k].goal = t->partitions[k].high;
        }
    }
    return true;
}

bool traced_topics_are_at_goals(const struct traced_topics *all)
{
    for (size_t i = 0; i < all->count; i++) {
        const struct traced_topic *t = all->items[i];

        for (size_t k = 0; k < t->partition_count && !t->problem; k++) {
            const struct reading *r = &t->partitions[k];

            /* A partition without new records is fetched too: that shows a missing permission. */
            if (r->state != READING_RUNNING || !r->has_answered ||
                (r->read_to < t->ends[k].goal && !r->is_held))
                return false;
        }
    }
    return true;
}
