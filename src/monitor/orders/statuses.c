#include "monitor/orders/statuses.h"

#include <stdlib.h>
#include <string.h>

#include "base/list.h"
#include "order/status_words.h"

void statuses_release(struct statuses *s)
{
    free(s->all.items);
    hash_table_release(&s->by_name);
    hash_table_release(&s->steps);
    *s = (struct statuses){.final_statuses = s->final_statuses, .overdue_after = s->overdue_after};
}

static bool is_final(const struct statuses *s, const struct topic_rules *rules, const char *label)
{
    if (rules && rules->has_final)
        return status_is_listed(rules->final, label);
    return *s->final_statuses ? status_is_listed(s->final_statuses, label) : status_is_final(label);
}

static void join_step(struct statuses *s, struct status *status)
{
    const uint64_t key[] = {status->key, status->is_final ? 0
                                         : status->topic  ? (uint64_t)status->topic->number + 2
                                                          : 1};
    struct status **step = hash_table_get(&s->steps, key, sizeof(key), sizeof(struct status *));

    if (!*step)
        *step = status;
    if (strcmp(status->name, (*step)->step_name) > 0)
        (*step)->step_name = status->name;
    status->step = *step;
}

static void judge(struct statuses *s, struct status *status)
{
    const struct topic_rules *rules = status->topic ? topic_rules_of(status->topic) : NULL;
    char label[STATUS_SIZE];

    status_label(status->name, strlen(status->name), label);
    status->key = status_key(label);
    status->step = NULL;
    status->step_name = status->name;
    status->is_final = false;
    if (!*label || list_has("null, none, undefined", label)) /* as programs write "no value" */
        return;
    if (rules && (rules->sets_no_status || !status->topic->facts.has_orders))
        return;
    status->is_final = is_final(s, rules, label);
    if (status->is_final || status_is_listed(s->overdue_after, label) ||
        !status_is_event(status->name))
        join_step(s, status);
}

void statuses_judge(struct statuses *s)
{
    hash_table_release(&s->steps);
    ARRAY_EACH (status, &s->all)
        judge(s, *status);
}

const struct status *statuses_get(struct statuses *s, const struct topic *topic, const char *name)
{
    int number = topic ? topic->number : -1;
    size_t len = strnlen(name, STATUS_SIZE - 1);
    char key[sizeof(number) + STATUS_SIZE];
    struct status *status;

    if (len == 0)
        return NULL;
    memcpy(key, &number, sizeof(number));
    memcpy(key + sizeof(number), name, len);
    status = hash_table_get(&s->by_name, key, sizeof(number) + len, sizeof(*status));
    if (status->number)
        return status;
    *array_add(&s->all) = status;
    status->number = (int)s->all.count;
    status->topic = topic;
    status->name = arena_strndup(&s->by_name.arena, name, len);
    judge(s, status);
    return status;
}

const struct status *statuses_at(const struct statuses *s, int64_t number)
{
    return number > 0 && (uint64_t)number <= s->all.count ? s->all.items[number - 1] : NULL;
}
