#include "order/status/route_table.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/stable_hash.h"
#include "order/status/status_words.h"

uint64_t route_step_key(const char *topic, const char *label)
{
    return stable_hash(status_key(label), topic ? topic : "", topic ? strlen(topic) : 0);
}

void route_table_release(struct route_table *t)
{
    free(t->rows.items);
    free(t->sequences.items);
    hash_table_release(&t->by_sequence);
    arena_release(&t->arena);
    *t = (struct route_table){0};
}

/* ---- sequences ---- */

struct route *route_table_add(struct route_table *t, const struct route_step *steps, size_t count,
                              enum ending ending, int64_t orders)
{
    char labels[ROUTE_STEPS_MAX][STATUS_SIZE];
    uint64_t keys[ROUTE_STEPS_MAX + 1];
    struct route *sequence;

    assert(count <= ROUTE_STEPS_MAX);
    for (size_t i = 0; i < count; i++) {
        status_label(steps[i].status, strlen(steps[i].status), labels[i]);
        keys[i] = route_step_key(steps[i].topic, labels[i]);
    }
    keys[count] = ending;
    sequence =
        hash_table_get(&t->by_sequence, keys, (count + 1) * sizeof(*keys), sizeof(*sequence));
    sequence->orders += orders;
    if (sequence->steps)
        return sequence;
    sequence->ending = ending;
    sequence->steps = arena_alloc(&t->arena, (count + 1) * sizeof(*steps));
    sequence->step_count = count;
    for (size_t i = 0; i < count; i++)
        sequence->steps[i] = (struct route_step){.topic = arena_strdup(&t->arena, steps[i].topic),
                                                 .status = arena_strdup(&t->arena, steps[i].status),
                                                 .is_silent = steps[i].is_silent,
                                                 .is_new = steps[i].is_new,
                                                 .label = arena_strdup(&t->arena, labels[i]),
                                                 .key = keys[i]};
    *array_add(&t->sequences) = sequence;
    return sequence;
}

static int compare_examples(const struct route_example *a, const struct route_example *b)
{
    return a->since_ms != b->since_ms ? COMPARE(a->since_ms, b->since_ms) : strcmp(a->id, b->id);
}

void route_table_add_example(struct route_table *t, struct route *sequence, const char *id,
                             int64_t since_ms)
{
    const struct route_example offer = {id, since_ms};
    struct route_example *all = sequence->examples;
    size_t at = 0;

    while (at < sequence->example_count && compare_examples(&all[at], &offer) < 0)
        at++;
    if (at == ROUTE_EXAMPLES || (at < sequence->example_count && strcmp(all[at].id, id) == 0))
        return;
    sequence->example_count += sequence->example_count < ROUTE_EXAMPLES;
    memmove(all + at + 1, all + at, (sequence->example_count - at - 1) * sizeof(*all));
    all[at] = (struct route_example){arena_strdup(&t->arena, id), since_ms};
}

/* ---- rows ---- */

/* Whether a topic, or a status, belongs to more than one step. */
struct variety {
    const struct route_step *first;
    bool has_several;
};

static struct variety *variety_of(struct hash_table *all, const char *name)
{
    return hash_table_get(all, name ? name : "", name ? strlen(name) : 0, sizeof(struct variety));
}

static void note_step(struct variety *v, const struct route_step *step)
{
    if (!v->first)
        v->first = step;
    v->has_several |= v->first->key != step->key;
}

static void drop_plain_silent_topics(struct route_table *t)
{
    struct hash_table topics = {0};

    ARRAY_EACH (r, &t->sequences)
        for (size_t i = 0; i < (*r)->step_count; i++)
            note_step(variety_of(&topics, (*r)->steps[i].topic), &(*r)->steps[i]);
    ARRAY_EACH (each, &t->sequences) {
        struct route *r = *each;
        size_t kept = 0;

        for (size_t i = 0; i < r->step_count; i++)
            if (!r->steps[i].is_silent || variety_of(&topics, r->steps[i].topic)->has_several)
                r->steps[kept++] = r->steps[i];
        r->step_count = kept;
    }
    hash_table_release(&topics);
}

static void find_namesakes(struct route_table *t)
{
    struct hash_table labels = {0};

    ARRAY_EACH (r, &t->sequences)
        for (size_t i = 0; i < (*r)->step_count; i++)
            note_step(variety_of(&labels, (*r)->steps[i].label), &(*r)->steps[i]);
    ARRAY_EACH (r, &t->sequences)
        for (struct route_step *s = (*r)->steps; s < (*r)->steps + (*r)->step_count; s++)
            s->has_namesake = s->topic && variety_of(&labels, s->label)->has_several;
    hash_table_release(&labels);
}

static int by_frequency(const void *left, const void *right)
{
    const struct route *a = *(const struct route *const *)left;
    const struct route *b = *(const struct route *const *)right;

    if (a->orders != b->orders)
        return COMPARE(b->orders, a->orders);
    return a->example_count && b->example_count ? compare_examples(a->examples, b->examples)
                                                : COMPARE(b->example_count, a->example_count);
}

/* The first sequence of a row gives the row its steps. */
static struct route *row_of(struct route_table *t, struct hash_table *rows,
                            const struct route *sequence)
{
    uint64_t key[] = {sequence->ending, 0};
    struct route **row;

    for (size_t i = 0; i < sequence->step_count; i++)
        key[1] += stable_hash_number(sequence->steps[i].key); /* a sum has no sequence */
    row = hash_table_get(rows, key, sizeof(key), sizeof(struct route *));
    if (rows->count == t->rows.count)
        return *row;
    *row = arena_alloc(&t->arena, sizeof(**row));
    **row = (struct route){
        .ending = sequence->ending, .steps = sequence->steps, .step_count = sequence->step_count};
    *array_add(&t->rows) = *row;
    return *row;
}

void route_table_finish(struct route_table *t)
{
    struct hash_table rows = {0};

    drop_plain_silent_topics(t);
    find_namesakes(t);
    array_sort(&t->sequences, by_frequency);
    ARRAY_EACH (each, &t->sequences) {
        struct route *sequence = *each;
        struct route *row = row_of(t, &rows, sequence);

        sequence->row = row;
        row->orders += sequence->orders;
        for (size_t i = 0; i < sequence->example_count; i++)
            route_table_add_example(t, row, sequence->examples[i].id,
                                    sequence->examples[i].since_ms);
    }
    array_sort(&t->rows, by_frequency);
    hash_table_release(&rows);
}
