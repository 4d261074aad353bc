#include "history/endings/confirmation.h"

#include <stdlib.h>
#include <string.h>

#include "base/regex.h"
#include "base/utf8.h"
#include "order/status/status_words.h"

/* ---- the entry of one topic ---- */

static bool has_status(const struct trace_names *list, const struct status *status)
{
    for (size_t i = 0; i < list->count; i++) {
        char label[STATUS_SIZE];

        status_label(list->items[i], strlen(list->items[i]), label);
        if (status_key(label) == status->key)
            return true;
    }
    return false;
}

/* Returns false if the list is full, or if the settings can hold no name for the status. */
static bool add_status(struct trace_names *list, const struct status *status)
{
    const char *name;

    if (has_status(list, status))
        return true;
    if (list->count == CONFIRMED_MAX)
        return false;
    ending_lists_add_status(list, status);
    name = list->items[list->count - 1];
    return has_status(list, status) && utf8_valid(name, strlen(name), NULL) &&
           !regex_matches(name, "[[:cntrl:]]", NULL, 0);
}

static int by_name(const void *a, const void *b)
{
    return strcmp((*(const struct status *const *)a)->name,
                  (*(const struct status *const *)b)->name);
}

/* Statuses are numbered as a store has met them. Sorted, they are the same in every store. */
static bool add_seen(struct trace_names *list, const struct statuses *all,
                     const struct topic *topic)
{
    ARRAY(const struct status *) seen = {0};
    bool has_all = true;

    ARRAY_EACH (each, &all->all) {
        const struct status *s = *each;

        if (s->topic == topic && s->step && (s->is_final || !statuses_is_stand_in(all, s)))
            *array_add(&seen) = s;
    }
    array_sort(&seen, by_name);
    for (size_t i = 0; has_all && i < seen.count; i++)
        has_all = add_status(list, seen.items[i]);
    free(seen.items);
    return has_all;
}

static void release_change(struct confirmed_change *change)
{
    trace_names_release(&change->before);
    trace_names_release(&change->after);
}

/* An entry keeps the statuses that have left the journal, because they may come again. */
static void confirm_topic(struct confirmation *c, const struct catalog *catalog, const char *name)
{
    const struct trace_names *entry = trace_settings_find_confirmed(catalog->topics.settings, name);
    const struct topic *topic = topics_find(&catalog->topics, name);
    struct confirmed_change change = {.topic = name};

    if (entry && trace_names_has(entry, CONFIRMED_ANY))
        return;
    for (size_t i = 0; entry && i < entry->count; i++) {
        trace_names_add(&change.before, entry->items[i], strlen(entry->items[i]));
        trace_names_add(&change.after, entry->items[i], strlen(entry->items[i]));
    }
    if (topic && !add_seen(&change.after, &catalog->statuses, topic)) {
        trace_names_release(&change.after);
        trace_names_split(&change.after, CONFIRMED_ANY);
        strbuf_addf(&c->remarks,
                    "The topic %s has more than %d statuses, or one that is not text, so its "
                    "status_path is probably wrong. No status of this topic will count as new.\n",
                    name, CONFIRMED_MAX);
    }
    if (entry && trace_names_are_same(&change.before, &change.after))
        release_change(&change);
    else
        *array_add(&c->changes) = change;
}

/* ---- the endings stay ---- */

static void remark_on_held(struct confirmation *c, const struct status *status)
{
    printable_adds(&c->remarks, status->name);
    strbuf_addf(&c->remarks,
                " on %s leaves its orders open. If it finishes them, use --ending ORDER=done.\n",
                status->topic->facts.name);
}

static void keep_endings(struct confirmation *c, struct ending_lists *lists)
{
    struct catalog *catalog = lists->catalog;
    struct status_effect *effects = statuses_effects(&catalog->statuses);
    ARRAY(struct topic *) lifted = {0};

    ARRAY_EACH (each, &catalog->statuses.all) {
        const struct status *s = *each;

        if (s->is_held && s->step == s && s->topic->own_rules.has_confirmed)
            remark_on_held(c, s);
    }
    ARRAY_EACH (topic, &catalog->topics.all) {
        if ((*topic)->own_rules.has_confirmed)
            *array_add(&lifted) = *topic;
        (*topic)->own_rules.has_confirmed = false;
    }
    statuses_judge(&catalog->statuses);
    ending_lists_derive(lists, effects);
    ARRAY_EACH (topic, &lifted)
        (*topic)->own_rules.has_confirmed = true;
    statuses_judge(&catalog->statuses);
    free(lifted.items);
    free(effects);
}

void confirmation_find(struct confirmation *c, struct ending_lists *lists)
{
    const struct catalog *catalog = lists->catalog;
    const struct trace_settings *settings = catalog->topics.settings;

    for (size_t i = 0; i < settings->topic_count; i++) {
        const struct trace_topic *set = &settings->topics[i];
        const struct topic *topic = topics_find(&catalog->topics, set->name);
        /* A correction in the same command may have changed this. */
        bool sets_status = topic ? !topic->own_rules.sets_no_status : set->sets_status;

        if (set->role == TOPIC_ORDERS && sets_status)
            confirm_topic(c, catalog, set->name);
    }
    if (c->changes.count > 0)
        keep_endings(c, lists);
}

void confirmation_release(struct confirmation *c)
{
    ARRAY_EACH (change, &c->changes)
        release_change(change);
    free(c->changes.items);
    strbuf_release(&c->remarks);
    *c = (struct confirmation){0};
}
