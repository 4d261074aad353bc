#include "history/summary/retrying.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "record/letters/cause_response.h"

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

static struct retrying_cause *get_cause(struct retrying_causes *all, const char *cause,
                                        const char *response, struct arena *arena)
{
    char filled[CAUSE_WORDING_SIZE];
    const char *name = cause_response_fill(filled, cause, response);
    size_t *place = hash_table_get(&all->places, name, strlen(name), sizeof(*place));

    if (!*place) {
        *array_add(all) = (struct retrying_cause){.cause = arena_strdup(arena, cause),
                                                  .response = arena_strdup(arena, response)};
        *place = all->count;
    }
    return &all->items[*place - 1];
}

static void share_wording(struct retrying_cause *c, const char *wording, struct arena *arena)
{
    char text[CAUSE_WORDING_SIZE];

    if (c->text && (strcmp(c->text, wording) == 0 || strcmp(c->text, c->cause) == 0))
        return;
    utf8_copy(text, sizeof(text), c->text ? c->text : wording);
    cause_share(text, wording);
    if (!c->text || strcmp(c->text, text) != 0)
        c->text = arena_strdup(arena, text);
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

/* Only a masked value or an e-mail address can be hidden although all orders have it. */
static void keep_sample(struct retrying_cause *c, const struct retrying_order *o,
                        struct arena *arena)
{
    const char *quote = o->answer ? o->answer : o->wording;

    if (strpbrk(o->wording, "#@"))
        *array_add(&c->samples) =
            (struct retrying_sample){.failure = {arena_strdup(arena, quote), o->answer != NULL},
                                     .customer = arena_strdup(arena, o->customer)};
}

static void find_title(struct retrying_cause *c, struct arena *arena)
{
    struct culprit culprit = {.text = c->text};

    if (c->samples.count < c->numbers.count)
        return;
    ARRAY_EACH (sample, &c->samples) {
        if (!culprit_add(&culprit, sample->failure))
            break;
        culprit_add_customer(&culprit, sample->customer);
    }
    c->title = culprit_finish(&culprit, arena);
}

static void release_cause(struct retrying_cause *c)
{
    free(c->numbers.items);
    free(c->samples.items);
}

static void add_to_cause(struct retrying *r, struct retrying_cause *c, int64_t number,
                         const struct retrying_order *o)
{
    add_to_sum(&c->sum, o, r->now_ms, &r->arena);
    share_wording(c, o->wording, &r->arena);
    if (!c->example || is_better_example(o, c->example, r->now_ms))
        c->example = retrying_copy(o, &r->arena);
    *array_add(&c->numbers) = number;
    keep_sample(c, o, &r->arena);
}

void retrying_add(struct retrying *r, int64_t number, const struct retrying_order *o,
                  int64_t now_ms)
{
    char text[CAUSE_RESPONSE_SIZE];
    const char *error = o->answer ? o->answer : o->wording;
    const char *response = cause_response(text, o->cause, error);

    r->now_ms = now_ms;
    if (!retrying_is_expired(o->until_ms, now_ms))
        r->conflicts += cause_response_status(error) == 409;
    add_to_sum(&r->sum, o, now_ms, &r->arena);
    add_to_cause(r, get_cause(&r->causes, o->cause, response, &r->arena), number, o);
    add_to_cause(r, get_cause(&r->key_causes, o->cause, NULL, &r->arena), number, o);
}

/* The orders that only wait come last, since they do not say what is wrong. */
static int largest_first(const void *left, const void *right)
{
    const struct retrying_cause *a = left;
    const struct retrying_cause *b = right;
    int order = COMPARE(strcmp(a->cause, RETRYING_WITHOUT_ERROR) == 0,
                        strcmp(b->cause, RETRYING_WITHOUT_ERROR) == 0);

    if (!order)
        order = COMPARE(b->sum.orders, a->sum.orders);
    if (!order)
        order = strcmp(a->cause, b->cause);
    return order ? order : strcmp(a->text, b->text);
}

static void finish_causes(struct retrying_causes *all, struct arena *arena)
{
    hash_table_release(&all->places);
    array_sort(all, largest_first);
    all->whole_count = all->count;
    while (all->count > RETRYING_CAUSES_MAX)
        release_cause(&all->items[--all->count]);
    ARRAY_EACH (c, all)
        find_title(c, arena);
}

static void release_causes(struct retrying_causes *all)
{
    ARRAY_EACH (c, all)
        release_cause(c);
    free(all->items);
    hash_table_release(&all->places);
}

void retrying_finish(struct retrying *r)
{
    finish_causes(&r->causes, &r->arena);
    finish_causes(&r->key_causes, &r->arena);
}

void retrying_release(struct retrying *r)
{
    release_causes(&r->causes);
    release_causes(&r->key_causes);
    arena_release(&r->arena);
    *r = (struct retrying){0};
}

void retrying_find_common(const struct retrying *r, const struct retrying_cause *c,
                          struct common_values *out)
{
    out->count = 0;
    if (r->find_common)
        r->find_common(r->store, c->numbers.items, c->numbers.count, out);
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
    return strcmp(c->cause, RETRYING_WITHOUT_ERROR) != 0 && strcmp(c->cause, RETRYING_WATCHED) != 0;
}

bool retrying_title_varies(const struct retrying_cause *c)
{
    return strchr(retrying_title(c), '#') && !strstr(c->example->wording, c->text);
}
