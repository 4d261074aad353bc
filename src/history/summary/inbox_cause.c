#include "history/summary/inbox_cause.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "history/summary/culprit.h"
#include "record/filters/order_names.h"
#include "record/letters/explanation.h"
#include "record/stored_words.h"
#include "text/format.h"

/* ---- sorting ---- */

static int compare_texts(const char *a, const char *b)
{
    return strcmp(a ? a : "", b ? b : "");
}

int inbox_latest_first(const void *left, const void *right)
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

int inbox_by_id(const void *left, const void *right)
{
    int order = compare_texts((*(const struct refusal *const *)left)->id,
                              (*(const struct refusal *const *)right)->id);

    return order ? order : inbox_latest_first(left, right);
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

    return order ? order : inbox_by_id(left, right);
}

static int newest_cause_first(const void *a, const void *b)
{
    return inbox_latest_first(((const struct inbox_cause *)a)->refusals,
                              ((const struct inbox_cause *)b)->refusals);
}

static void sort(const struct refusal **items, size_t count,
                 int (*compare)(const void *, const void *))
{
    qsort(items, count, sizeof(struct refusal *), compare);
}

/* ---- one cause ---- */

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

static void name_cause(struct inbox_cause *c, struct arena *arena)
{
    const struct response response = refusal_response(c->refusals[0]);
    char shape[CAUSE_WORDING_SIZE];
    bool is_masked = false;

    c->is_shape = c->refusals[0]->shape != NULL;
    c->cause = refusal_entry(c->refusals[0]);
    c->response = *response.text ? arena_strdup(arena, response.text) : NULL;
    if (c->is_shape)
        c->text = arena_strdup(arena, cause_response_fill(shape, c->cause, c->response));
    else
        c->text = share(c, refusal_summary_wording, arena);
    for (size_t i = 0; i < c->open; i++)
        is_masked |= c->refusals[i]->masked != NULL;
    c->masked = is_masked ? share(c, masked_wording, arena) : c->text;
    c->is_private = is_masked && !c->refusals[0]->summary;
}

static const char *find_culprit(const struct inbox_cause *c, struct arena *arena)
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
    sort(c->refusals, c->open, inbox_latest_first);
    c->first_ms = c->latest_ms = c->refusals[0]->refused_ms;
    for (size_t i = 0; i < c->open; i++)
        c->first_ms = MIN(c->first_ms, c->refusals[i]->first_ms);
    c->service = c->refusals[0]->service;
    name_cause(c, arena);
}

bool inbox_hides_status(const struct inbox_cause *c)
{
    return c->has_twin && strcmp(c->response, RESPONSE_NONE) != 0;
}

void inbox_cause_find_title(struct inbox_cause *c, struct arena *arena)
{
    LOCAL_STRBUF title = {0};

    if (c->open >= CULPRIT_CUSTOMERS_MIN)
        c->title = find_culprit(c, arena);
    if (!inbox_hides_status(c))
        return;
    strbuf_addf(&title, BEFORE_HTTP_STATUS "%s: %s", c->response, inbox_title(c));
    c->title = arena_strdup(arena, title.data);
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

/* ---- all causes ---- */

static bool are_twins(const struct inbox_cause *a, const struct inbox_cause *b)
{
    if (compare_texts(a->service, b->service) != 0 || strcmp(a->cause, b->cause) != 0)
        return false;
    return !*cause_response_of(a->text).text;
}

/* Without a status, its commands would also select the other one. */
static void mark_twin(struct inbox_cause *c)
{
    c->has_twin = true;
    if (!c->response)
        c->response = RESPONSE_NONE;
}

struct inbox_cause *inbox_causes_of(const struct refusal **failures, size_t count,
                                    struct arena *arena, size_t *cause_count)
{
    struct inbox_cause *causes;

    *cause_count = 0;
    sort(failures, count, by_cause_and_id);
    for (size_t i = 0; i < count; i++)
        *cause_count += i == 0 || compare_causes(failures[i - 1], failures[i]) != 0;
    causes = arena_alloc(arena, (*cause_count + 1) * sizeof(*causes));
    for (size_t i = 0, from = 0, to = 0; from < count; i++, from = to) {
        while (to < count && compare_causes(failures[from], failures[to]) == 0)
            to++;
        causes[i] = (struct inbox_cause){.refusals = failures + from, .open = to - from};
        sum_up_cause(&causes[i], arena);
        if (i > 0 && are_twins(&causes[i - 1], &causes[i])) {
            mark_twin(&causes[i - 1]);
            mark_twin(&causes[i]);
        }
    }
    qsort(causes, *cause_count, sizeof(*causes), newest_cause_first);
    return causes;
}
