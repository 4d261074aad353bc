/* Finds the field that gives an order's kind: one with few values, of which some wait much longer
 * in a status than others. The usual order with one value must wait at least a minute, and twice as
 * long as 95 % of those with another value. The field is then turned on, unless it looks
 * sensitive. */

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/json_embedded.h"
#include "record/lines/kept_fields.h"
#include "tracker/discover/stages.h"

#define KIND_NAME_MAX 40
#define FEW_ORDERS    10    /* of one kind say nothing */
#define SLOW_MIN_MS   60000 /* shorter waits need no limit of their own */
#define CLEARLY       2 /* the usual slow order takes so much longer than nearly all fast ones */

/* ---- before the flow is read ---- */

void discovery_list_kind_fields(struct discovery *d)
{
    struct field_proposal groups = {0};

    for (const struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
        if (discovery_has_orders(t) && t->detect && t->guess.format != ORDER_BYTES &&
            !d->has_fields && !d->keeps_no_values)
            order_detect_propose_fields(t->detect, &t->guess, FIELD_GROUPS, &groups);
    d->kind_fields = discovery_make_array(d, KIND_FIELDS_MAX, sizeof(*d->kind_fields));
    ARRAY_EACH (f, &groups.fields) {
        struct kind_field *k = &d->kind_fields[d->kind_field_count];

        if (d->kind_field_count == KIND_FIELDS_MAX || !json_path_parse(&k->path, f->path))
            continue;
        k->spelling = arena_strdup(&d->arena, f->path);
        d->kind_field_count++;
    }
    field_proposal_release(&groups);
}

/* order.overdue_after could name it. */
static bool is_name(const struct json_node *n)
{
    if (!n || n->kind != JSON_STRING || n->text_len == 0 || n->text_len > KIND_NAME_MAX)
        return false;
    for (size_t i = 0; i < n->text_len; i++)
        if ((unsigned char)n->text[i] < ' ' || strchr(",;|$", n->text[i]))
            return false;
    return true;
}

const char **discovery_read_kinds(struct discovery *d, const struct message *m,
                                  const struct order_facts *facts, struct arena *scratch)
{
    const struct json_node *root =
        d->kind_field_count > 0 ? kept_fields_record(m, facts, true, scratch) : NULL;
    const char **kinds = NULL;

    for (size_t i = 0; root && i < d->kind_field_count; i++) {
        const struct json_node *n = json_embedded_find(root, &d->kind_fields[i].path, scratch);

        if (!is_name(n))
            continue;
        if (!kinds)
            kinds = discovery_make_array(d, d->kind_field_count, sizeof(*kinds));
        kinds[i] = arena_strndup(&d->arena, n->text, n->text_len);
    }
    return kinds;
}

/* ---- the waits of each kind ---- */

struct wait {
    const struct found_step *step;
    const char *kind;
    int64_t ms;
};
struct waits {
    struct wait *items;
    size_t count, capacity;
};

static int compare_kinds(const struct wait *a, const struct wait *b)
{
    return a->step != b->step ? COMPARE(a->step, b->step) : strcasecmp(a->kind, b->kind);
}

static int compare_waits(const void *left, const void *right)
{
    const struct wait *a = left, *b = right;
    int order = compare_kinds(a, b);

    return order ? order : COMPARE(a->ms, b->ms);
}

/* A value that comes only with the next step is of no use while the order waits. */
static void gather_waits(const struct found_flow *f, size_t field, struct waits *out)
{
    ARRAY_EACH (o, &f->orders) {
        const char *kind = NULL;

        for (const struct found_event *e = o->begin; e < o->end; e++) {
            if (e->kinds && e->kinds[field])
                kind = e->kinds[field];
            if (kind && e->goes_on)
                *array_add(out) = (struct wait){e->step, kind, e->wait_ms};
        }
    }
    array_sort(out, compare_waits);
}

static void sum_up_kinds(const struct waits *all, int64_t now_ms, struct kind_waits *out)
{
    for (size_t from = 0, to = 1; from < all->count; from = to++) {
        const struct wait *first = &all->items[from];
        size_t count;

        while (to < all->count && compare_kinds(first, &all->items[to]) == 0)
            to++;
        count = to - from;
        *array_add(out) = (struct kind_wait){
            .step = first->step,
            .kind = first->kind,
            .median_ms = first[count / 2].ms,
            .sample = {(int64_t)count, first[count * 95 / 100].ms, now_ms - first->step->first_ms}};
    }
}

/* How many times longer than a fast kind the slowest one waits in the step. */
static double gap_in(const struct kind_waits *all, const struct found_step *step)
{
    int64_t slow_ms = 0, fast_ms = INT64_MAX;

    ARRAY_EACH (w, all) {
        if (w->step != step || w->sample.orders < FEW_ORDERS)
            continue;
        slow_ms = MAX(slow_ms, w->median_ms);
        fast_ms = MIN(fast_ms, w->sample.p95_ms);
    }
    if (slow_ms < SLOW_MIN_MS || step->ending != ENDING_OPEN)
        return 0;
    return (double)slow_ms / (double)MAX(fast_ms, 1000);
}

bool discovery_separates_kinds(const struct discovery *d, const struct found_step *step)
{
    return gap_in(&d->kind_waits, step) >= CLEARLY;
}

/* Returns NULL if the field is not proposed, or must not be turned on. */
static struct proposed_field *proposal_of(struct discovery *d, const struct kind_field *k)
{
    ARRAY_EACH (f, &d->fields.fields)
        if (strcmp(f->path, k->spelling) == 0)
            return f->risk < FIELD_SENSITIVE ? f : NULL;
    return NULL;
}

static double widest_gap(const struct found_flow *f, const struct kind_waits *all)
{
    double gap = 0;

    ARRAY_EACH (step, &f->steps)
        gap = MAX(gap, gap_in(all, *step));
    return gap;
}

void discovery_choose_kind(struct discovery *d, int64_t now_ms)
{
    struct proposed_field *best = NULL;
    double best_gap = 0;

    for (size_t i = 0; i < d->kind_field_count; i++) {
        struct proposed_field *field = proposal_of(d, &d->kind_fields[i]);
        struct kind_waits kinds = {0};
        struct waits waits = {0};
        double gap;

        gather_waits(&d->flow, i, &waits);
        sum_up_kinds(&waits, now_ms, &kinds);
        free(waits.items);
        gap = widest_gap(&d->flow, &kinds);
        if (!field || gap < CLEARLY || gap <= best_gap) {
            free(kinds.items);
            continue;
        }
        free(d->kind_waits.items);
        d->kind_waits = kinds;
        best = field;
        best_gap = gap;
    }
    if (!best)
        return;
    d->kind_name = arena_strdup(&d->arena, best->name);
    field_proposal_insist(&d->fields, best);
}
