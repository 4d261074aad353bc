#include "history/summary/retrying.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "record/filters/order_names.h"

struct retrying_row {
    struct refusal shown; /* it comes first, so that a pointer to it points to the row */
    const struct retrying_order *order;
};

const struct retrying_order *retrying_copy(const struct retrying_order *o, struct arena *arena)
{
    struct retrying_order *copy = arena_alloc(arena, sizeof(*copy));

    *copy = *o;
    copy->id = arena_strdup(arena, o->id);
    copy->place = arena_strdup(arena, o->place);
    copy->status = arena_strdup(arena, o->status);
    copy->cause = arena_strdup(arena, o->cause);
    copy->wording = arena_strdup(arena, o->wording);
    copy->answer = arena_strdup(arena, o->answer);
    copy->customer = arena_strdup(arena, o->customer);
    copy->currency = arena_strdup(arena, o->currency);
    return copy;
}

static void add_to_sum(struct retrying_sum *sum, const struct retrying_order *o, int64_t now_ms,
                       struct arena *arena)
{
    sum->first_ms = sum->orders > 0 ? MIN(sum->first_ms, o->since_ms) : o->since_ms;
    sum->latest_ms = MAX(sum->latest_ms, o->since_ms);
    sum->orders++;
    sum->may_be_booked += o->may_be_booked;
    sum->records += o->records;
    money_sum_add(&sum->value, money_of(o->total, o->currency), arena);
    if (retrying_is_expired(o->until_ms, now_ms))
        sum->expired++;
    else if (o->until_ms && (!sum->until_ms || o->until_ms < sum->until_ms))
        sum->until_ms = o->until_ms;
    if (!retrying_next_attempt_ms(o->next_attempt_ms, now_ms))
        return;
    if (sum->postponed++ == 0 || o->next_attempt_ms < sum->next_attempt_ms)
        sum->next_attempt_ms = o->next_attempt_ms;
}

static bool is_better_example(const struct retrying_order *o, const struct retrying_order *other,
                              int64_t now_ms)
{
    bool is_expired = retrying_is_expired(o->until_ms, now_ms);

    if (is_expired != retrying_is_expired(other->until_ms, now_ms))
        return !is_expired;
    if (o->since_ms != other->since_ms)
        return o->since_ms < other->since_ms;
    return strverscmp(o->place, other->place) < 0;
}

void retrying_add(struct retrying *r, int64_t number, const struct retrying_order *order,
                  int64_t now_ms)
{
    const struct retrying_order *o = retrying_copy(order, &r->arena);
    struct retrying_row *row = arena_alloc(&r->arena, sizeof(*row));
    const char *error = o->answer ? o->answer : o->wording;
    LOCAL_STRBUF names = {0};

    if (o->customer)
        order_names_add(&names, NAME_CUSTOMER, o->customer, strlen(o->customer));
    *row = (struct retrying_row){.order = o,
                                 .shown = {.place = o->place,
                                           .order_number = number,
                                           .names = arena_strdup(&r->arena, names.data),
                                           .total = NAN,
                                           .currency = "",
                                           .error = error,
                                           .wording = error,
                                           .summary = o->answer ? o->wording : NULL,
                                           .cause = o->cause,
                                           .refused_ms = o->since_ms}};
    *array_add(&r->orders) = &row->shown;
    r->now_ms = now_ms;
    if (!retrying_is_expired(o->until_ms, now_ms))
        r->conflicts += strcmp(cause_response_of(error).text, "409") == 0;
    add_to_sum(&r->sum, o, now_ms, &r->arena);
}

static struct retrying_cause sum_up_cause(struct retrying *r, const struct inbox_cause *shown)
{
    struct retrying_cause c = {.shown = *shown};

    for (size_t i = 0; i < shown->open; i++) {
        const struct retrying_order *o = ((const struct retrying_row *)shown->refusals[i])->order;

        add_to_sum(&c.sum, o, r->now_ms, &r->arena);
        if (!c.example || is_better_example(o, c.example, r->now_ms))
            c.example = o;
    }
    return c;
}

/* The orders that only wait come last, since they do not say what is wrong. */
static int largest_first(const void *left, const void *right)
{
    const struct retrying_cause *a = left;
    const struct retrying_cause *b = right;
    int order = COMPARE(strcmp(a->shown.cause, RETRYING_WITHOUT_ERROR) == 0,
                        strcmp(b->shown.cause, RETRYING_WITHOUT_ERROR) == 0);

    if (!order)
        order = COMPARE(b->sum.orders, a->sum.orders);
    if (!order)
        order = strcmp(a->shown.cause, b->shown.cause);
    return order ? order : strcmp(a->shown.text, b->shown.text);
}

void retrying_finish(struct retrying *r)
{
    const struct inbox_cause *all;

    if (r->orders.count == 0)
        return;
    all = inbox_causes_of(r->orders.items, r->orders.count, &r->arena, &r->cause_count);
    for (size_t i = 0; i < r->cause_count; i++)
        *array_add(&r->causes) = sum_up_cause(r, &all[i]);
    array_sort(&r->causes, largest_first);
    r->causes.count = MIN(r->causes.count, RETRYING_CAUSES_MAX);
    ARRAY_EACH (c, &r->causes)
        inbox_cause_find_title(&c->shown, &r->arena);
}

void retrying_release(struct retrying *r)
{
    free(r->causes.items);
    free(r->orders.items);
    arena_release(&r->arena);
    *r = (struct retrying){0};
}

void retrying_find_common(const struct retrying *r, const struct retrying_cause *c,
                          struct common_values *out)
{
    out->count = 0;
    if (r->find_common)
        r->find_common(r->store, c->shown.refusals, c->shown.open, (struct selection_values){0},
                       out);
}

const struct retrying_cause *retrying_cause_at(const struct retrying *r, const void *row)
{
    ARRAY_EACH (c, &r->causes) {
        if (c == row)
            return c;
    }
    return NULL;
}

bool retrying_has_error(const struct retrying_cause *c)
{
    return strcmp(c->shown.cause, RETRYING_WITHOUT_ERROR) != 0 &&
           strcmp(c->shown.cause, RETRYING_WATCHED) != 0;
}
