#include "history/endings/ending_lists.h"

#include <stdlib.h>
#include <string.h>

#include "base/regex.h"
#include "base/utf8.h"
#include "order/status/status_words.h"

/* A new list under `final` switches the known words off. These are kept, because they will finish
 * an order one day, even if no order has had them yet. */
#define LASTING_WORDS "delivered, cancelled, canceled, rejected, refunded"

#define NO_STATUS "none" /* an empty order.final_statuses would mean the known words */

/* ---- one list ---- */

static void copy_names(struct trace_names *to, const struct trace_names *from)
{
    for (size_t i = 0; i < from->count; i++)
        trace_names_add(to, from->items[i], strlen(from->items[i]));
}

static void remove_status(struct trace_names *list, const struct status *status)
{
    size_t kept = 0;

    for (size_t i = 0; i < list->count; i++) {
        char label[STATUS_SIZE];

        status_label(list->items[i], strlen(list->items[i]), label);
        if (status_key(label) == status->key)
            free(list->items[i]);
        else
            list->items[kept++] = list->items[i];
    }
    list->count = kept;
}

/* The shop's own spelling is the best one, unless a list would take it for something else. */
void ending_lists_add_status(struct trace_names *list, const struct status *status)
{
    const char *name = status_without_package(status->name);
    char label[STATUS_SIZE];

    status_label(status->name, strlen(status->name), label);
    if (strpbrk(name, ",;|") || regex_matches(name, "[[:cntrl:]]", NULL, 0) ||
        !status_is_listed(name, label))
        name = label;
    remove_status(list, status);
    trace_names_add(list, name, strlen(name));
}

static const char *text_of(struct ending_lists *l, const struct trace_names *list)
{
    LOCAL_STRBUF text = {0};

    trace_names_join(list, &text);
    return arena_strdup(&l->texts, strbuf_text(&text));
}

/* ---- the lists of a topic, or of the section `order` ---- */

static void read_lists(const struct ending_lists *l, const struct trace_topic *set,
                       struct trace_topic *out)
{
    if (!set) {
        *out = (struct trace_topic){.sets_status = true, .has_final = *l->final_statuses};
        trace_names_split(&out->done, l->done);
        trace_names_split(&out->failed, l->failed);
        trace_names_split(&out->final, l->final_statuses);
        return;
    }
    *out = (struct trace_topic){
        .name = set->name, .sets_status = set->sets_status, .has_final = set->has_final};
    copy_names(&out->done, &set->done);
    copy_names(&out->failed, &set->failed);
    copy_names(&out->failed_attempts, &set->failed_attempts);
    copy_names(&out->final, &set->final);
}

static struct trace_topic *lists_of(struct ending_lists *l, const struct topic *topic)
{
    const struct trace_topic *set =
        topic ? trace_settings_find(l->catalog->topics.settings, topic->facts.name) : NULL;
    struct lists_change *change;

    ARRAY_EACH (known, &l->changes)
        if (known->after.name == (set ? set->name : NULL))
            return &known->after;
    if (l->changes.count == 0) {
        l->done = l->catalog->statuses.done;
        l->failed = l->catalog->statuses.failed;
        l->final_statuses = l->catalog->statuses.final_statuses;
    }
    change = array_add(&l->changes);
    read_lists(l, set, &change->before);
    read_lists(l, set, &change->after);
    return &change->after;
}

static void judge_by(struct ending_lists *l, const struct trace_topic *lists)
{
    struct statuses *statuses = &l->catalog->statuses;

    if (lists->name) {
        topic_take_endings(topics_find(&l->catalog->topics, lists->name), lists);
    } else {
        statuses->done = text_of(l, &lists->done);
        statuses->failed = text_of(l, &lists->failed);
        statuses->final_statuses = text_of(l, &lists->final);
    }
    statuses_judge(statuses);
}

static void take_from_final(const struct ending_lists *l, struct trace_topic *lists,
                            const struct status *status)
{
    if (!lists->has_final)
        trace_names_split(&lists->final, *l->final_statuses ? l->final_statuses : LASTING_WORDS);
    lists->has_final = true;
    remove_status(&lists->final, status);
    if (!lists->name && lists->final.count == 0)
        trace_names_split(&lists->final, NO_STATUS);
}

static bool has_effect(const struct status *status, struct status_effect effect)
{
    return status->ending == effect.ending && status->is_attempt == effect.is_attempt;
}

static void set_effect(struct ending_lists *l, const struct status *status,
                       struct status_effect effect)
{
    struct trace_topic *lists = lists_of(l, status->topic);

    remove_status(&lists->done, status);
    remove_status(&lists->failed, status);
    remove_status(&lists->failed_attempts, status);
    judge_by(l, lists);
    if (has_effect(status, effect))
        return;
    if (effect.ending == ENDING_OPEN)
        take_from_final(l, lists, status);
    else if (effect.is_attempt)
        ending_lists_add_status(&lists->failed_attempts, status);
    else
        ending_lists_add_status(effect.ending == ENDING_DONE ? &lists->done : &lists->failed,
                                status);
    judge_by(l, lists);
}

void ending_lists_give_voice(struct ending_lists *l, const struct topic *topic)
{
    struct trace_topic *lists = lists_of(l, topic);

    lists->sets_status = true;
    judge_by(l, lists);
}

void ending_lists_derive(struct ending_lists *l, const struct status_effect *effects)
{
    /* The second pass is for the known words that a new `final` has switched off. */
    for (int pass = 0; pass < 2; pass++)
        ARRAY_EACH (status, &l->catalog->statuses.all)
            if (!has_effect(*status, effects[(*status)->number]))
                set_effect(l, *status, effects[(*status)->number]);
}

void ending_lists_withdraw(struct ending_lists *l)
{
    struct statuses *statuses = &l->catalog->statuses;

    if (l->changes.count == 0)
        return;
    ARRAY_EACH (change, &l->changes)
        judge_by(l, &change->before);
    statuses->done = l->done;
    statuses->failed = l->failed;
    statuses->final_statuses = l->final_statuses;
}

static void release_lists(struct trace_topic *lists)
{
    trace_names_release(&lists->done);
    trace_names_release(&lists->failed);
    trace_names_release(&lists->failed_attempts);
    trace_names_release(&lists->final);
}

void ending_lists_release(struct ending_lists *l)
{
    ARRAY_EACH (change, &l->changes) {
        release_lists(&change->before);
        release_lists(&change->after);
    }
    free(l->changes.items);
    arena_release(&l->texts);
    *l = (struct ending_lists){.catalog = l->catalog};
}

/* ---- typing errors ---- */

static bool has_status(const struct catalog *catalog, const struct topic *topic, uint64_t key)
{
    ARRAY_EACH (status, &catalog->statuses.all)
        if ((*status)->key == key && (!topic || (*status)->topic == topic))
            return true;
    return false;
}

/* A known word is spelled right, and may be listed before any order has had it. */
static void check_list(const struct catalog *catalog, const struct topic *topic,
                       const char *setting, const char *list, struct strbuf *out)
{
    struct trace_names names = {0};

    trace_names_split(&names, list);
    for (size_t i = 0; i < names.count; i++) {
        LOCAL_STRBUF line = {0};
        char label[STATUS_SIZE];

        status_label(names.items[i], strlen(names.items[i]), label);
        if (has_status(catalog, topic, status_key(label)) || status_is_final(label) ||
            strcmp(label, NO_STATUS) == 0)
            continue;
        strbuf_addf(
            &line,
            "monitor: %s%s.%s lists %s, but no record%s has had this status; check its spelling",
            topic ? "trace.topics." : "order", topic ? topic->facts.name : "", setting,
            names.items[i], topic ? " of that topic" : "");
        printable_add(out, line.data, line.len, SIZE_MAX);
        strbuf_addc(out, '\n');
    }
    trace_names_release(&names);
}

void ending_lists_check(const struct catalog *catalog, struct strbuf *out)
{
    ARRAY_EACH (topic, &catalog->topics.all) {
        const struct topic_rules *rules = topic_rules_of(*topic);

        check_list(catalog, *topic, "done", rules->done, out);
        check_list(catalog, *topic, "failed", rules->failed, out);
        check_list(catalog, *topic, "failed_attempts", rules->failed_attempts, out);
        check_list(catalog, *topic, "final", rules->final, out);
    }
    check_list(catalog, NULL, "done", catalog->statuses.done, out);
    check_list(catalog, NULL, "failed", catalog->statuses.failed, out);
    check_list(catalog, NULL, "final_statuses", catalog->statuses.final_statuses, out);
}
