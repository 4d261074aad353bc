#include "history/summary/inbox.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "history/summary/culprit.h"
#include "record/filters/order_names.h"
#include "record/letters/cause_response.h"
#include "record/letters/cause_shape.h"
#include "record/letters/explanation.h"
#include "text/format.h"

void inbox_reset(struct inbox *box)
{
    free(box->refusals.items);
    free(box->assumptions.items);
    free(box->late_bookings.items);
    retrying_release(&box->retrying);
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

    return order ? order : refusal_compare_entries(a, b);
}

static int by_cause_and_id(const void *left, const void *right)
{
    int order =
        compare_causes(*(const struct refusal *const *)left, *(const struct refusal *const *)right);

    return order ? order : by_id(left, right);
}

static int compare_errors(const struct refusal *a, const struct refusal *b)
{
    int order = compare_texts(a->service, b->service);

    return order ? order : strcmp(a->cause, b->cause);
}

static int by_error_and_id(const void *left, const void *right)
{
    int order =
        compare_errors(*(const struct refusal *const *)left, *(const struct refusal *const *)right);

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

static const char *error_wording(const struct refusal *r)
{
    return r->wording;
}

static const char *masked_wording(const struct refusal *r)
{
    return r->masked ? r->masked : refusal_summary_wording(r);
}

/* Returns what the wordings of all its refusals have in common. */
static const char *share(const struct inbox_cause *c,
                         const char *(*wording_of)(const struct refusal *), struct arena *arena)
{
    char text[CAUSE_WORDING_SIZE];

    utf8_copy(text, sizeof(text), wording_of(c->refusals[0]));
    for (size_t i = 0; i < c->open; i++)
        if (i == 0 || strcmp(wording_of(c->refusals[i - 1]), wording_of(c->refusals[i])) != 0)
            cause_share(text, wording_of(c->refusals[i]));
    return arena_strdup(arena, text);
}

static void name_by_error(struct inbox_cause *c, struct inbox *s)
{
    c->cause = c->refusals[0]->cause;
    c->filter = filter_for_key(SELECT_EXACT_CAUSE, c->cause);
    c->text = share(c, error_wording, &s->arena);
}

enum selection_key inbox_entry_filter(const struct inbox *s, const struct refusal *r)
{
    if (r->shape)
        return s->has_summaries ? SELECT_SHAPE_KEY : SELECT_SHAPE;
    return filter_for_key(s->has_summaries ? SELECT_SUMMARY : SELECT_EXACT_CAUSE, refusal_entry(r));
}

static void name_for_people(struct inbox_cause *c, struct inbox *s)
{
    char shape[CAUSE_WORDING_SIZE];
    bool is_masked = false;

    c->is_shape = c->refusals[0]->shape != NULL;
    c->cause = refusal_entry(c->refusals[0]);
    c->response = c->refusals[0]->response;
    c->filter = inbox_entry_filter(s, c->refusals[0]);
    if (c->is_shape)
        c->text = arena_strdup(&s->arena, cause_response_fill(shape, c->cause, c->response));
    else
        c->text = share(c, refusal_summary_wording, &s->arena);
    for (size_t i = 0; i < c->open; i++)
        is_masked |= c->refusals[i]->masked != NULL;
    c->masked = is_masked ? share(c, masked_wording, &s->arena) : c->text;
    c->is_private = is_masked && !c->refusals[0]->summary;
}

static const char *find_title(const struct inbox_cause *c, struct arena *arena)
{
    struct culprit culprit = {.text = c->text};
    char customer[ORDER_ID_SIZE];

    for (size_t i = 0; i < c->open; i++) {
        const struct refusal *r = c->refusals[i];
        const struct culprit_sample sample = {.quote = r->summary ? r->error : r->wording,
                                              .is_answer = r->summary != NULL};

        if (!culprit_add(&culprit, sample))
            break;
        if (culprit_needs_customers(&culprit))
            culprit_add_customer(&culprit, order_names_find(r->names, NAME_CUSTOMER, customer));
    }
    return culprit_finish(&culprit, arena);
}

static void sum_up_cause(struct inbox_cause *c, struct arena *arena)
{
    count_orders(c, arena);
    sort(c->refusals, c->open, latest_first);
    c->first_ms = c->latest_ms = c->refusals[0]->refused_ms;
    for (size_t i = 0; i < c->open; i++)
        c->first_ms = MIN(c->first_ms, c->refusals[i]->first_ms);
    c->service = c->refusals[0]->service;
}

bool inbox_cause_varies(const struct inbox_cause *c)
{
    const char *error = c->refusals[0]->error;

    if (error && strstr(error, c->text)) /* the sign is the endpoint's own */
        return false;
    return strchr(c->text, '#') && strncmp(c->text, c->refusals[0]->wording, strlen(c->text)) != 0;
}

bool inbox_title_varies(const struct inbox_cause *c)
{
    return inbox_cause_varies(c) && strchr(inbox_title(c), '#');
}

const char *inbox_cut_mark(const struct inbox_cause *c)
{
    return strlen(refusal_summary_wording(c->refusals[0])) >= CAUSE_SIZE ? CUT_MARK : "";
}

static void *get_at_service(struct hash_table *t, const struct refusal *r, const char *text,
                            size_t size)
{
    LOCAL_STRBUF key = {0};

    strbuf_addf(&key, "%s\n%s", r->service ? r->service : "", text);
    return hash_table_get(t, key.data, key.len, size);
}

/* Sets the shapes, and returns true if any refusal has one. Closed refusals count, too, so that an
 * entry does not fall apart while somebody works through it. A summary has no value of the order,
 * so it founds no such entry. But it joins one with its shape, so that no two entries share a
 * key. */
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
        if ((*r)->summary)
            continue;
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

        of_cause = get_at_service(&by_cause, r, refusal_summary_key(r), sizeof(struct family *));
        if (!*of_cause) {
            cause_shape(shape, refusal_summary_key(r));
            *of_cause = get_at_service(&by_shape, r, shape, sizeof(struct family));
        }
        r->shape = (*of_cause)->shape;
    }
    hash_table_release(&by_cause);
    hash_table_release(&by_shape);
    return has_any;
}

/* Several values of --cause mean "or", so the command of an entry must replace those of the
 * selection with its response. That selects no more only if one of them selects the whole key. */
static bool selects_whole_key(const struct selection *selection, const char *key)
{
    ARRAY_EACH (text, &selection->values[SELECT_CAUSE]) {
        if (strstr(key, *text))
            return true;
    }
    return !selection_uses(selection, SELECT_CAUSE);
}

static const char *find_response(struct inbox *s, const struct refusal *r)
{
    char response[CAUSE_RESPONSE_SIZE];

    if (!selects_whole_key(&s->selection, refusal_summary_key(r)))
        return NULL;
    return arena_strdup(&s->arena, cause_response(response, refusal_summary_key(r), r->wording));
}

struct grouping {
    int (*compare)(const struct refusal *a, const struct refusal *b);
    int (*compare_with_id)(const void *left, const void *right);
    void (*name)(struct inbox_cause *c, struct inbox *s);
};

static const struct grouping for_people = {compare_causes, by_cause_and_id, name_for_people};
static const struct grouping for_scripts = {compare_errors, by_error_and_id, name_by_error};

/* Groups the open refusals, and returns `*group_count` groups. */
static struct inbox_cause *group(struct inbox *s, const struct grouping *g, size_t *group_count)
{
    struct arena *arena = &s->arena;
    const struct refusal **open =
        arena_alloc(arena, (s->refusals.count + 1) * sizeof(struct refusal *));
    struct inbox_cause *causes;
    size_t count = 0;

    *group_count = 0;
    ARRAY_EACH (r, &s->refusals) {
        if (refusal_is_open(*r))
            open[count++] = *r;
    }
    s->open = (int64_t)count;
    sort(open, count, g->compare_with_id);
    for (size_t i = 0; i < count; i++)
        *group_count += i == 0 || g->compare(open[i - 1], open[i]) != 0;
    causes = arena_alloc(arena, (*group_count + 1) * sizeof(*causes));
    for (size_t i = 0, from = 0, to = 0; from < count; i++, from = to) {
        while (to < count && g->compare(open[from], open[to]) == 0)
            to++;
        causes[i] = (struct inbox_cause){.refusals = open + from, .open = to - from};
        sum_up_cause(&causes[i], arena);
        g->name(&causes[i], s);
        s->has_several_services |= compare_texts(causes[i].service, causes[0].service) != 0;
        s->oldest_ms = i == 0 ? causes[i].first_ms : MIN(s->oldest_ms, causes[i].first_ms);
    }
    qsort(causes, *group_count, sizeof(*causes), newest_cause_first);
    return causes;
}

void inbox_sum_up(struct inbox *s)
{
    struct inbox_cause *entries;
    bool has_responses = false;

    array_sort(&s->refusals, latest_first);
    ARRAY_EACH (r, &s->refusals) {
        (*r)->shape = NULL;
        (*r)->response = find_response(s, *r);
        has_responses |= (*r)->response != NULL;
        s->has_summaries |= (*r)->summary != NULL;
    }
    entries = group(s, &for_people, &s->cause_count);
    s->causes = s->error_causes = entries;
    s->entry_count = s->error_cause_count = s->cause_count;
    if (s->has_summaries || has_responses)
        s->error_causes = group(s, &for_scripts, &s->error_cause_count);
    if (find_similar(s))
        entries = group(s, &for_people, &s->entry_count);
    for (size_t i = 0; i < s->entry_count; i++)
        if (entries[i].open >= CULPRIT_CUSTOMERS_MIN)
            entries[i].title = find_title(&entries[i], &s->arena);
    s->entries = entries;
}

struct selectable inbox_selectable(const struct assumption *a, char place[DISMISSAL_PLACE_SIZE])
{
    return (struct selectable){.id = a->id,
                               .record = record_place_text(place, a->record),
                               .wording = a->why,
                               .status = a->status,
                               .names = a->names,
                               .total = a->total,
                               .has_total = isfinite(a->total),
                               .refused_ms = a->assumed_ms};
}

/* The refusals are copied, since similar causes are found again among those of the part. */
const struct inbox *inbox_select(const struct inbox *all, const struct selection *selection,
                                 struct inbox *part)
{
    if (!selection_first_option(selection))
        return all;
    *part = (struct inbox){.is_complete = all->is_complete,
                           .cut_ms = all->cut_ms,
                           .is_trace = all->is_trace,
                           .has_several_services = all->has_several_services,
                           .has_several_groups = all->has_several_groups,
                           .has_summaries = all->has_summaries,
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
        char place[DISMISSAL_PLACE_SIZE];
        const struct selectable view = inbox_selectable(a, place);

        if (!selection_has(selection, &view))
            continue;
        *array_add(&part->assumptions) = *a;
        part->unconfirmed += a->is_open;
    }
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

/* A trace reads the small topics to their end first, so their lines are in its oldest files. */
void inbox_add_cut(const struct inbox *s, int utc_offset, struct strbuf *out)
{
    strbuf_addf(
        out, "The history begins at %s, since older files were deleted, so refusals may be missing",
        format_minute(s->cut_ms, utc_offset).text);
    if (s->is_trace)
        strbuf_adds(out, ". If the trace exceeded tracker.keep_mb when it first read the topics, "
                         "recent refusals may be missing, too: raise that limit, and start the "
                         "trace with --read-again");
}
