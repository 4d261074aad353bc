#include "story/statuses.h"

#include <stdlib.h>
#include <string.h>

#include "base/list.h"
#include "base/mem.h"
#include "order/status/route_table.h"
#include "order/status/status_words.h"

void statuses_release(struct statuses *s)
{
    free(s->all.items);
    hash_table_release(&s->by_name);
    hash_table_release(&s->steps);
    *s = (struct statuses){.final_statuses = s->final_statuses,
                           .overdue_after = s->overdue_after,
                           .done = s->done,
                           .failed = s->failed};
}

static enum ending ending_by_word(bool is_final, const char *label)
{
    return !is_final ? ENDING_OPEN : status_is_failure(label) ? ENDING_FAILED : ENDING_DONE;
}

/* Sets `is_attempt` and `is_held`, too. */
static enum ending ending_of(const struct statuses *s, struct status *status, const char *label)
{
    const struct topic_rules *rules = status->topic ? topic_rules_of(status->topic) : NULL;
    enum ending guess;

    status->is_attempt = rules && status_is_listed(rules->failed_attempts, label);
    if (status->is_attempt || (rules && status_is_listed(rules->failed, label)))
        return ENDING_FAILED;
    if (rules && status_is_listed(rules->done, label))
        return ENDING_DONE;
    if (rules && rules->has_final)
        return ending_by_word(status_is_listed(rules->final, label), label);
    if (status_is_listed(s->failed, label))
        return ENDING_FAILED;
    if (status_is_listed(s->done, label))
        return ENDING_DONE;
    if (*s->final_statuses)
        return ending_by_word(status_is_listed(s->final_statuses, label), label);

    /* A payment is "completed" as well as an order, and a wrong guess hides unshipped orders. */
    guess = ending_by_word(status_is_final(label), label);
    status->is_held = guess == ENDING_DONE && status->is_unconfirmed;
    return status->is_held ? ENDING_OPEN : guess;
}

static bool has_ending(const struct topic_rules *rules, const char *label)
{
    return status_is_listed(rules->done, label) || status_is_listed(rules->failed, label) ||
           status_is_listed(rules->failed_attempts, label);
}

bool status_is_listed_on_topic(const struct status *status)
{
    char label[STATUS_SIZE];

    status_label(status->name, strlen(status->name), label);
    return status->topic && has_ending(topic_rules_of(status->topic), label);
}

/* The owner has also checked a status that the settings of its topic give an ending. */
static bool is_confirmed(const struct topic_rules *rules, uint64_t key, const char *label)
{
    if (!rules->has_confirmed)
        return true;
    for (size_t i = 0; i < rules->confirmed_count; i++)
        if (rules->confirmed[i] == key)
            return true;
    return has_ending(rules, label);
}

static enum status_kind kind_of(const struct statuses *s, const struct status *status,
                                const char *label)
{
    if (!*label || list_has("null, none, undefined", label)) /* as programs write "no value" */
        return STATUS_IS_VOID;
    if (status->topic && !status->topic->facts.has_orders)
        return STATUS_IS_VOID;
    if (status->topic && topic_rules_of(status->topic)->sets_no_status)
        return STATUS_IS_SILENT;
    if (status_is_event(status->name) && !status_is_listed(s->overdue_after, label))
        return STATUS_IS_EDIT;
    return STATUS_IS_STEP;
}

static void join_step(struct statuses *s, struct status *status)
{
    bool is_final = status->ending != ENDING_OPEN;
    const uint64_t key[] = {is_final ? status->key : status->route_key, status->ending};
    struct status **step;

    status->is_final = is_final;
    status->step = NULL;
    status->step_name = status->name;
    if (!is_final && status->kind != STATUS_IS_STEP)
        return;
    step = hash_table_get(&s->steps, key, sizeof(key), sizeof(struct status *));
    if (!*step)
        *step = status;
    if (strcmp(status->name, (*step)->step_name) > 0)
        (*step)->step_name = status->name;
    status->step = *step;
}

static void judge(struct statuses *s, struct status *status)
{
    const struct topic *topic = status->topic;
    char label[STATUS_SIZE];

    status_label(status->name, strlen(status->name), label);
    status->key = status_key(label);
    status->route_key = route_step_key(topic ? topic->facts.name : NULL, label);
    status->kind = kind_of(s, status, label);
    status->is_unconfirmed = topic && !is_confirmed(topic_rules_of(topic), status->key, label);
    status->is_payment = status_is_payment(label);
    status->is_attempt = status->is_held = false;
    status->ending = ENDING_OPEN;
    if (status == s->closed || status == s->unprocessed)
        status->ending = ENDING_CLOSED;
    else if (status->kind == STATUS_IS_EDIT || status->kind == STATUS_IS_STEP)
        status->ending = ending_of(s, status, label);
    join_step(s, status);
}

struct status_effect *statuses_effects(const struct statuses *s)
{
    struct status_effect *effects = mem_alloc_array(s->all.count + 1, sizeof(*effects));

    ARRAY_EACH (status, &s->all)
        effects[(*status)->number] =
            (struct status_effect){(*status)->ending, (*status)->is_attempt};
    return effects;
}

void statuses_join(struct statuses *s)
{
    hash_table_release(&s->steps);
    ARRAY_EACH (status, &s->all)
        join_step(s, *status);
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
    if (!topic && strcmp(name, STATUS_CLOSED) == 0)
        s->closed = status;
    if (!topic && strcmp(name, STATUS_UNPROCESSED) == 0)
        s->unprocessed = status;
    judge(s, status);
    return status;
}

void statuses_skip(struct statuses *s)
{
    struct status *status = arena_alloc(&s->by_name.arena, sizeof(*status));

    *array_add(&s->all) = status;
    *status = (struct status){.number = (int)s->all.count, .name = "", .step_name = ""};
}

bool statuses_is_stand_in(const struct statuses *s, const struct status *status)
{
    if (!status_is_named_as_topic(status))
        return false;
    ARRAY_EACH (other, &s->all)
        if ((*other)->topic == status->topic && *other != status)
            return true;
    return false;
}

bool statuses_is_new(const struct statuses *s, const struct status *status)
{
    return status->is_unconfirmed && status->step && topic_is_traced(status->topic) &&
           !statuses_is_stand_in(s, status);
}

const struct status *statuses_at(const struct statuses *s, int64_t number)
{
    return number > 0 && (uint64_t)number <= s->all.count ? s->all.items[number - 1] : NULL;
}
