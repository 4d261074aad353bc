#include "history/summary/inbox.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "record/cause_shape.h"

void inbox_reset(struct inbox *box)
{
    free(box->refusals.items);
    free(box->assumptions.items);
    arena_release(&box->arena);
    *box = (struct inbox){.commands = box->commands};
}

/* ---- sorting ---- */

static int compare_texts(const char *a, const char *b)
{
    return strcmp(a ? a : "", b ? b : "");
}

static int latest_first(const void *left, const void *right)
{
    const struct refusal *a = *(const struct refusal *const *)left;
    const struct refusal *b = *(const struct refusal *const *)right;
    int order;

    if (a->refused_ms != b->refused_ms)
        return a->refused_ms < b->refused_ms ? 1 : -1;
    order = strverscmp(b->place, a->place);
    order = order ? order : strcmp(a->cause, b->cause);
    return order ? order : compare_texts(a->service, b->service);
}

static int by_id(const void *left, const void *right)
{
    int order = compare_texts((*(const struct refusal *const *)left)->id,
                              (*(const struct refusal *const *)right)->id);

    return order ? order : latest_first(left, right);
}

static int compare_causes(const struct refusal *a, const struct refusal *b)
{
    int order = compare_texts(a->service, b->service);

    return order ? order : strcmp(refusal_entry(a), refusal_entry(b));
}

static int by_cause_and_id(const void *left, const void *right)
{
    int order =
        compare_causes(*(const struct refusal *const *)left, *(const struct refusal *const *)right);

    return order ? order : by_id(left, right);
}

static int newest_cause_first(const void *a, const void *b)
{
    return latest_first(((const struct inbox_cause *)a)->refusals,
                        ((const struct inbox_cause *)b)->refusals);
}

static void sort(const struct refusal **items, size_t count,
                 int (*compare)(const void *, const void *))
{
    qsort(items, count, sizeof(struct refusal *), compare);
}

/* ---- causes ---- */

/* The refusals are sorted by id, so that an order with several refused events counts once. */
static void count_orders(struct inbox_cause *c, struct arena *arena)
{
    for (size_t i = 0; i < c->open; i++) {
        const struct refusal *r = c->refusals[i];

        if (i > 0 && r->id && compare_texts(r->id, c->refusals[i - 1]->id) == 0)
            continue;
        c->orders++;
        money_sum_add(&c->value, money_of(r->total, r->currency), arena);
    }
}

static void describe_cause(struct inbox_cause *c, struct arena *arena)
{
    char text[CAUSE_WORDING_SIZE];

    count_orders(c, arena);
    sort(c->refusals, c->open, latest_first);
    utf8_copy(text, sizeof(text), c->refusals[0]->wording);
    c->first_ms = c->latest_ms = c->refusals[0]->refused_ms;
    for (size_t i = 0; i < c->open; i++) {
        cause_share(text, c->refusals[i]->wording);
        c->first_ms = MIN(c->first_ms, c->refusals[i]->first_ms);
    }
    c->is_shape = c->refusals[0]->shape != NULL;
    c->cause = refusal_entry(c->refusals[0]);
    c->text = c->is_shape ? c->cause : arena_strdup(arena, text);
    c->service = c->refusals[0]->service;
}

bool inbox_cause_varies(const struct inbox_cause *c)
{
    return strchr(c->text, '#') && strncmp(c->text, c->refusals[0]->wording, strlen(c->text)) != 0;
}

static void *get_at_service(struct hash_table *t, const struct refusal *r, const char *text,
                            size_t size)
{
    LOCAL_STRBUF key = {0};

    strbuf_addf(&key, "%s\n%s", r->service ? r->service : "", text);
    return hash_table_get(t, key.data, key.len, size);
}

/* Sets the shapes, and returns true if any refusal has one. Closed refusals count, too, so that an
 * entry does not fall apart while somebody works through it. */
static bool find_similar(struct inbox *s)
{
    struct family {
        const char *shape;
        size_t causes;
    } * *of_cause;
    struct hash_table by_cause = {0}, by_shape = {0};
    char shape[CAUSE_SIZE];
    bool has_any = false;

    ARRAY_EACH (r, &s->refusals) {
        of_cause = get_at_service(&by_cause, *r, (*r)->cause, sizeof(struct family *));
        if (*of_cause)
            continue;
        cause_shape(shape, (*r)->cause);
        *of_cause = get_at_service(&by_shape, *r, shape, sizeof(struct family));
        if (++(*of_cause)->causes == INBOX_SIMILAR_MIN)
            (*of_cause)->shape = arena_strdup(&s->arena, shape);
        has_any |= (*of_cause)->shape != NULL;
    }
    for (size_t i = 0; has_any && i < s->refusals.count; i++) {
        struct refusal *r = s->refusals.items[i];

        of_cause = get_at_service(&by_cause, r, r->cause, sizeof(struct family *));
        r->shape = (*of_cause)->shape;
    }
    hash_table_release(&by_cause);
    hash_table_release(&by_shape);
    return has_any;
}

/* Groups the open refusals by service and refusal_entry. */
static void make_entries(struct inbox *s)
{
    struct arena *arena = &s->arena;
    const struct refusal **open =
        arena_alloc(arena, (s->refusals.count + 1) * sizeof(struct refusal *));
    struct inbox_cause *causes;
    size_t count = 0;

    s->entry_count = 0;
    ARRAY_EACH (r, &s->refusals) {
        if (refusal_is_open(*r))
            open[count++] = *r;
    }
    s->open = (int64_t)count;
    sort(open, count, by_cause_and_id);
    for (size_t i = 0; i < count; i++)
        s->entry_count += i == 0 || compare_causes(open[i - 1], open[i]) != 0;
    causes = arena_alloc(arena, (s->entry_count + 1) * sizeof(*causes));
    for (size_t i = 0, from = 0, to = 0; from < count; i++, from = to) {
        while (to < count && compare_causes(open[from], open[to]) == 0)
            to++;
        causes[i] = (struct inbox_cause){.refusals = open + from, .open = to - from};
        describe_cause(&causes[i], arena);
        s->has_several_services |= compare_texts(causes[i].service, causes[0].service) != 0;
        s->oldest_ms = i == 0 ? causes[i].first_ms : MIN(s->oldest_ms, causes[i].first_ms);
    }
    qsort(causes, s->entry_count, sizeof(*causes), newest_cause_first);
    s->entries = causes;
}

void inbox_sum_up(struct inbox *s)
{
    array_sort(&s->refusals, latest_first);
    ARRAY_EACH (r, &s->refusals)
        (*r)->shape = NULL;
    make_entries(s);
    s->causes = s->entries;
    s->cause_count = s->entry_count;
    if (find_similar(s))
        make_entries(s);
}

static bool is_selected(const struct assumption *a, const struct selection *selection)
{
    char place[DISMISSAL_PLACE_SIZE];

    return selection_has(selection,
                         &(struct selectable){.id = a->id,
                                              .record = record_place_text(place, a->record),
                                              .wording = a->why,
                                              .status = a->status,
                                              .names = a->names,
                                              .total = a->total,
                                              .has_total = isfinite(a->total),
                                              .refused_ms = a->assumed_ms});
}

/* The refusals are copied, since similar causes are found again among those of the part. */
const struct inbox *inbox_select(const struct inbox *all, const struct selection *selection,
                                 struct inbox *part)
{
    if (!selection_first_option(selection))
        return all;
    *part = (struct inbox){.is_complete = all->is_complete,
                           .is_trace = all->is_trace,
                           .has_several_services = all->has_several_services,
                           .fields = all->fields,
                           .find_common = all->find_common,
                           .store = all->store,
                           .selection = *selection,
                           .commands = all->commands};
    ARRAY_EACH (r, &all->refusals) {
        if (!refusal_is_selected(*r, selection))
            continue;
        part->dismissed += (*r)->state == REFUSAL_DISMISSED;
        *array_add(&part->refusals) =
            memcpy(arena_alloc(&part->arena, sizeof(**r)), *r, sizeof(**r));
    }
    ARRAY_EACH (a, &all->assumptions) {
        if (is_selected(a, selection))
            *array_add(&part->assumptions) = *a;
    }
    part->unconfirmed = (int64_t)part->assumptions.count;
    inbox_sum_up(part);
    return part;
}

int64_t inbox_count_orders(const struct inbox *s, int64_t since_ms, int journal,
                           int64_t *unprocessed)
{
    const struct refusal **found = mem_alloc_array(s->refusals.count + 1, sizeof(struct refusal *));
    size_t count = 0;
    int64_t orders = 0;
    bool is_counted = false;

    for (size_t i = 0; i < s->refusals.count && s->refusals.items[i]->refused_ms >= since_ms; i++)
        if (journal < 0 || s->refusals.items[i]->journal == journal)
            found[count++] = s->refusals.items[i];
    sort(found, count, by_id);
    *unprocessed = 0;
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || !found[i]->id || compare_texts(found[i]->id, found[i - 1]->id) != 0) {
            orders++;
            is_counted = false;
        }
        *unprocessed += !is_counted && !refusal_is_processed(found[i]);
        is_counted |= !refusal_is_processed(found[i]);
    }
    free(found);
    return orders;
}

void inbox_find_common(const struct inbox *box, const struct inbox_cause *c,
                       struct common_values *out)
{
    const struct refusal *const *all = (const struct refusal *const *)box->refusals.items;

    out->count = 0;
    if (box->find_common)
        box->find_common(box->store, c ? c->refusals : all, c ? c->open : box->refusals.count,
                         box->selection.values[SELECT_FIELD], out);
}
