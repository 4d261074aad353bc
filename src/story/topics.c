#include "story/topics.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "order/status/status_words.h"

void topics_release(struct topics *t)
{
    ARRAY_EACH (topic, &t->all)
        free((*topic)->logs.items);
    free(t->all.items);
    free(t->logs.items);
    hash_table_release(&t->by_name);
    hash_table_release(&t->by_place);
    *t = (struct topics){.settings = t->settings};
}

/* ---- rules ---- */

static void set_final(struct topic_rules *rules, const char *const *names, size_t count)
{
    LOCAL_STRBUF list = {0};

    for (size_t i = 0; i < count; i++)
        strbuf_addf(&list, "%s%s", i ? ", " : "", names[i]);
    utf8_copy(rules->final, sizeof(rules->final), strbuf_text(&list));
}

/* A comma within a name must not divide it. To a status, a blank means the same. */
static void set_ending(char out[TRACE_LIST_SIZE], const char *const *names, size_t count)
{
    LOCAL_STRBUF list = {0};

    for (size_t i = 0; i < count; i++) {
        strbuf_adds(&list, i ? ", " : "");
        for (const char *c = names[i]; *c; c++)
            strbuf_addc(&list, strchr(",;|", *c) ? ' ' : *c);
    }
    utf8_copy(out, TRACE_LIST_SIZE, strbuf_text(&list));
}

static void set_confirmed(struct topic_rules *rules, bool is_set, const char *const *names,
                          size_t count)
{
    rules->has_confirmed = is_set;
    rules->confirmed_count = MIN(count, CONFIRMED_MAX);
    for (size_t i = 0; i < rules->confirmed_count; i++) {
        char label[STATUS_SIZE];

        status_label(names[i], strlen(names[i]), label);
        rules->confirmed[i] = status_key(label);
        rules->has_confirmed &= strcmp(names[i], CONFIRMED_ANY) != 0;
    }
}

void topic_take_endings(struct topic *topic, const struct trace_topic *set)
{
    struct topic_rules *rules = &topic->own_rules;

    rules->sets_no_status = !set->sets_status;
    rules->has_final = set->has_final;
    set_final(rules, (const char *const *)set->final.items, set->final.count);
    set_ending(rules->done, (const char *const *)set->done.items, set->done.count);
    set_ending(rules->failed, (const char *const *)set->failed.items, set->failed.count);
    set_ending(rules->failed_attempts, (const char *const *)set->failed_attempts.items,
               set->failed_attempts.count);
}

static void take_settings(struct topic *topic, const struct trace_settings *settings)
{
    const struct trace_topic *set = trace_settings_find(settings, topic->facts.name);
    struct trace_names confirmed = {0};
    bool has_confirmed;

    if (!set || set->role != TOPIC_ORDERS)
        return;
    topic->own_rules.rank = (int)(set - settings->topics) + 1;
    utf8_copy(topic->own_rules.status, sizeof(topic->own_rules.status), set->status);
    utf8_copy(topic->own_rules.follows, TOPIC_SIZE, set->follows);
    topic->own_rules.tolerates_skew = settings->tolerates_skew;
    topic_take_endings(topic, set);
    has_confirmed = trace_settings_add_confirmed(settings, set->name, &confirmed);
    set_confirmed(&topic->own_rules, has_confirmed, (const char *const *)confirmed.items,
                  confirmed.count);
    trace_names_release(&confirmed);
}

const struct topic_rules *topic_rules_of(const struct topic *topic)
{
    return topic->own_rules.rank ? &topic->own_rules : &topic->facts.rules;
}

bool topic_is_traced(const struct topic *topic)
{
    return topic->facts.has_orders && !topic->facts.is_dropped;
}

bool topics_have_guessed_endings(const struct topics *t)
{
    if (t->settings && t->settings->topic_count > 0)
        return t->settings->has_guessed_endings;
    ARRAY_EACH (topic, &t->all)
        if (topic_is_traced(*topic) && (*topic)->facts.has_guessed_endings)
            return true;
    return false;
}

/* ---- topics and logs ---- */

struct topic *topics_find(const struct topics *t, const char *name)
{
    return name ? hash_table_find(&t->by_name, name, strnlen(name, TOPIC_SIZE - 1)) : NULL;
}

struct topic *topics_get(struct topics *t, const char *name)
{
    size_t len = strnlen(name, TOPIC_SIZE - 1);
    struct topic *topic = hash_table_get(&t->by_name, name, len, sizeof(*topic));

    if (t->by_name.count == t->all.count)
        return topic;
    memcpy(topic->facts.name, name, len);
    topic->number = (int)t->all.count;
    topic->is_changed = true;
    if (t->settings)
        take_settings(topic, t->settings);
    *array_add(&t->all) = topic;
    return topic;
}

struct partition_log *topics_get_log(struct topics *t, struct topic *topic, int32_t partition,
                                     int32_t epoch)
{
    const int32_t place[] = {topic->number, partition, epoch};
    /* A line about a group names the partitions in their order, so most logs are at their
     * number. */
    struct partition_log *log =
        (size_t)partition < topic->logs.count ? topic->logs.items[partition] : NULL;

    if (!log || log->partition != partition || log->epoch != epoch)
        log = hash_table_get(&t->by_place, place, sizeof(place), sizeof(*log));
    if (log->topic)
        return log;
    *log = (struct partition_log){topic, (int)t->logs.count, partition, epoch, .is_changed = true};
    ARRAY_EACH (other, &topic->logs) {
        if ((*other)->partition == partition)
            ((*other)->epoch < epoch ? *other : log)->is_replaced = true;
    }
    *array_add(&topic->logs) = log;
    *array_add(&t->logs) = log;
    return log;
}

void partition_log_move(struct partition_log *log, int64_t from, int64_t to)
{
    bool is_first = log->moved_from == log->moved_to;

    if (from == to)
        return;
    log->moved_from = MIN(MIN(from, to), is_first ? INT64_MAX : log->moved_from);
    log->moved_to = MAX(MAX(from, to), is_first ? INT64_MIN : log->moved_to);
}

const char *topics_service_of(const struct topics *t, const struct topic *topic)
{
    const struct trace_topic *set =
        t->settings ? trace_settings_find(t->settings, topic->facts.name) : NULL;

    if (set && set->service && *set->service)
        return set->service;
    return *topic->facts.service ? topic->facts.service : NULL;
}

/* ---- what the lines say ---- */

static void take_new_topics(struct topic_facts *f, const struct trace_line_topic *listed)
{
    f->new_topic_count = MIN(listed->new_topic_count, NEW_TOPICS_MAX);
    for (size_t i = 0; i < f->new_topic_count; i++) {
        const struct trace_new_topic *from = &listed->new_topics[i];
        struct untraced_topic *to = &f->new_topics[i];

        utf8_copy(to->name, sizeof(to->name), from->name);
        utf8_copy(to->service, sizeof(to->service), from->service ? from->service : "");
    }
}

static void take_listed(struct topic_facts *f, const struct trace_line_topic *listed, int rank)
{
    f->is_dropped = false;
    f->role = listed->role;
    utf8_copy(f->source, sizeof(f->source), listed->source ? listed->source : "");
    utf8_copy(f->service, sizeof(f->service), listed->service ? listed->service : "");
    utf8_copy(f->problem, sizeof(f->problem), listed->problem ? listed->problem : "");
    utf8_copy(f->redrive_group, sizeof(f->redrive_group),
              listed->redrive_group ? listed->redrive_group : "");
    f->rules.rank = listed->role == TOPIC_ORDERS ? rank : 0;
    utf8_copy(f->rules.status, sizeof(f->rules.status), listed->status ? listed->status : "");
    utf8_copy(f->rules.follows, TOPIC_SIZE, listed->follows ? listed->follows : "");
    f->rules.tolerates_skew = listed->tolerates_skew;
    f->rules.sets_no_status = listed->sets_no_status;
    f->rules.has_final = listed->has_final;
    set_final(&f->rules, listed->final, listed->final_count);
    set_ending(f->rules.done, listed->done, listed->done_count);
    set_ending(f->rules.failed, listed->failed, listed->failed_count);
    set_ending(f->rules.failed_attempts, listed->failed_attempts, listed->failed_attempt_count);
    f->has_guessed_endings = listed->has_guessed_endings;
    set_confirmed(&f->rules, listed->has_confirmed, listed->confirmed, listed->confirmed_count);
    take_new_topics(f, listed);
}

void topics_add_list(struct topics *t, const struct trace_line_topics *list, int journal)
{
    int64_t at_ms = list->timestamp_ms;

    ARRAY_EACH (topic, &t->all) {
        struct topic_facts *f = &(*topic)->facts;

        if (f->journal != journal || f->listed_ms > at_ms)
            continue;
        f->listed_ms = at_ms;
        f->is_dropped = true;
        f->source[0] = f->service[0] = f->problem[0] = '\0';
        (*topic)->is_changed = true;
    }
    for (size_t i = 0; i < list->count; i++) {
        const struct trace_line_topic *listed = &list->topics[i];
        struct topic *topic = topics_get(t, listed->name);
        struct topic_facts *f = &topic->facts;

        topic->is_changed = true;
        *(listed->role == TOPIC_ORDERS ? &f->has_orders : &f->has_copies) = true;
        if (listed->lacks_oldest && (!f->lacks_oldest_ms || at_ms < f->lacks_oldest_ms))
            f->lacks_oldest_ms = at_ms;
        if (f->listed_ms > at_ms)
            continue;
        f->journal = journal;
        f->listed_ms = at_ms;
        take_listed(f, listed, (int)i + 1);
    }
}

/* Older lines may come after newer ones. */
static void note_readability(struct topic_facts *f, const struct journal_line *line)
{
    if (line->error.kind != JSON_STRING) {
        if (line->timestamp_ms >= f->unreadable.newest_ms)
            f->unreadable.count = 0;
        f->unreadable.readable_ms = MAX(f->unreadable.readable_ms, line->timestamp_ms);
        return;
    }
    f->unreadable.count += line->timestamp_ms >= f->unreadable.readable_ms;
    if (line->timestamp_ms < f->unreadable.newest_ms)
        return;
    f->unreadable.newest_ms = line->timestamp_ms;
    scan_text(&line->error, f->unreadable.error, sizeof(f->unreadable.error));
}

struct partition_log *topics_add_record(struct topics *t, const struct journal_line *line)
{
    char name[TOPIC_SIZE];
    struct topic *topic;

    scan_text(&line->topic, name, sizeof(name));
    topic = topics_get(t, name);
    topic->is_changed = true;
    topic->facts.has_orders |= line->trace == TRACE_RECORD;
    topic->facts.has_copies |= line->trace == TRACE_COPY;
    topic->facts.has_several_orders |= line->order_count > 1;
    if (line->trace == TRACE_RECORD)
        note_readability(&topic->facts, line);
    return topics_get_log(t, topic, line->partition, line->epoch);
}
