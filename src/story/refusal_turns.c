/* The open refusals of one order at one service form a chain, in the sequence in which a redrive
 * sends their records. Only a story knows that sequence: a record that was sent again keeps the
 * place of its first writing. So the store keeps the turn of each refusal, from which the chain can
 * be made again. */

#include <stdlib.h>
#include <string.h>

#include "story/sequence.h"
#include "story/story_steps.h"

static int compare_refusers(const struct refusal *a, const struct refusal *b)
{
    return strcmp(refusal_refuser(a), refusal_refuser(b));
}

/* ---- in a story ---- */

struct event {
    struct refusal *refusal;
    struct sequence sequence;
};

static int by_place(const void *left, const void *right)
{
    const struct event *a = left, *b = right;

    return sequence_compare_places(&a->sequence, &b->sequence);
}

static int by_refuser_and_time(const void *left, const void *right)
{
    const struct event *a = left, *b = right;
    int order = compare_refusers(a->refusal, b->refusal);

    order = order ? order : sequence_compare_times(&a->sequence, &b->sequence);
    return order ? order : COMPARE(a->refusal->line, b->refusal->line);
}

void story_find_turns(struct story *s)
{
    ARRAY(struct event) events = {0};

    if (!s->id || s->refusals.count < 2)
        return;
    ARRAY_EACH (each, &s->facts) {
        const struct fact *f = *each;
        const struct fact *record = f->original ? f->original : f;

        if (f->refusal && f->refusal->line == f->line && refusal_is_open(f->refusal))
            *array_add(&events) = (struct event){f->refusal, sequence_of(record->first, NULL)};
    }
    array_sort(&events, by_place);
    for (size_t i = 1; i < events.count; i++)
        sequence_follow(&events.items[i].sequence, &events.items[i - 1].sequence);
    array_sort(&events, by_refuser_and_time);
    for (size_t i = 1; i < events.count; i++) {
        const struct refusal *before = events.items[i - 1].refusal;
        struct refusal *r = events.items[i].refusal;

        if (compare_refusers(before, r) != 0)
            continue;
        r->earlier = before;
        r->turn = before->turn + 1;
    }
    free(events.items);
}

/* ---- from the store ---- */

static int by_chain_and_turn(const void *left, const void *right)
{
    const struct refusal *a = *(const struct refusal *const *)left;
    const struct refusal *b = *(const struct refusal *const *)right;
    int order = COMPARE(a->order_number, b->order_number);

    order = order ? order : compare_refusers(a, b);
    return order ? order : COMPARE(a->turn, b->turn);
}

bool refusals_link(struct refusal *const *refusals, size_t count)
{
    ARRAY(struct refusal *) open = {0};
    bool has_chain = false;

    for (size_t i = 0; i < count; i++)
        has_chain |= refusals[i]->turn > 0;
    if (!has_chain)
        return false;
    for (size_t i = 0; i < count; i++)
        if (refusal_is_open(refusals[i]))
            *array_add(&open) = refusals[i];
    array_sort(&open, by_chain_and_turn);
    for (size_t i = 1; i < open.count; i++)
        if (open.items[i]->turn > 0)
            open.items[i]->earlier = open.items[i - 1];
    free(open.items);
    return true;
}
