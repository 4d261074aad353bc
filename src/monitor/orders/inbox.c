#include "monitor/orders/inbox.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/shell_word.h"
#include "base/utf8.h"
#include "monitor/orders/trace_refusals.h"
#include "record/cause.h"

#define ORDERS_PER_REFUSAL 5
#define ROOM_MIN           10000
#define CURRENCIES_MAX     8

/* So much work may be done for each millisecond that a summary has been in use. */
#define REFUSALS_PER_MS 50
#define RECORDS_PER_MS  3000

struct inbox {
    struct refused *lines;
    struct dismissals dismissals;
    struct inbox_summary summary;
    struct arena arena; /* of the summary */
    int64_t taken_ms;   /* 0: the summary must be made again */
    int64_t good_for_ms;
    int drops;
    struct strbuf folder, options;
    char problem[400];
};

struct inbox *inbox_new(void)
{
    struct inbox *box = mem_alloc(sizeof(*box));

    box->lines = refused_new();
    box->summary = (struct inbox_summary){.is_complete = true, .problem = box->problem};
    return box;
}

void inbox_free(struct inbox *box)
{
    if (!box)
        return;
    refused_free(box->lines);
    dismissals_release(&box->dismissals);
    arena_release(&box->arena);
    strbuf_release(&box->folder);
    strbuf_release(&box->options);
    free(box);
}

void inbox_limit(struct inbox *box, int64_t max_orders)
{
    refused_limit(box->lines, (size_t)max_orders / ORDERS_PER_REFUSAL + ROOM_MIN);
}

struct refused *inbox_lines(struct inbox *box)
{
    return box->lines;
}

struct dismissals *inbox_dismissals(struct inbox *box)
{
    box->taken_ms = 0;
    return &box->dismissals;
}

void inbox_set_complete(struct inbox *box, bool is_complete)
{
    if (box->summary.is_complete != is_complete)
        box->taken_ms = 0;
    box->summary.is_complete = is_complete;
}

void inbox_set_problem(struct inbox *box, const char *problem)
{
    utf8_copy(box->problem, sizeof(box->problem), problem);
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
    return order ? order : strcmp(a->cause, b->cause);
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

    return order ? order : strcmp(a->cause, b->cause);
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

static const char *copy(struct arena *arena, const char *text)
{
    return text ? arena_strndup(arena, text, strlen(text)) : NULL;
}

/* The refusals are sorted by id, so that an order with several refused events counts once. */
static void count_orders(struct inbox_cause *c, struct arena *arena)
{
    struct inbox_value values[CURRENCIES_MAX];
    size_t count = 0;

    for (size_t i = 0; i < c->open; i++) {
        const struct refusal *r = c->refusals[i];
        size_t k = 0;

        if (i > 0 && r->id && compare_texts(r->id, c->refusals[i - 1]->id) == 0)
            continue;
        c->orders++;
        while (k < count && strcmp(values[k].currency, r->currency) != 0)
            k++;
        if (!isfinite(r->total) || k == CURRENCIES_MAX)
            continue;
        if (k == count)
            values[count++] = (struct inbox_value){copy(arena, r->currency), 0};
        values[k].total += r->total;
    }
    if (count > 0)
        c->values =
            memcpy(arena_alloc(arena, count * sizeof(*values)), values, count * sizeof(*values));
    c->value_count = count;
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
    c->text = copy(arena, text);
    c->cause = copy(arena, c->refusals[0]->cause);
    c->service = copy(arena, c->refusals[0]->service);
}

bool inbox_cause_varies(const struct inbox_cause *c)
{
    return strchr(c->text, '#') && strncmp(c->text, c->refusals[0]->wording, strlen(c->text)) != 0;
}

static void take_causes(struct inbox_summary *s, struct arena *arena)
{
    size_t count = (size_t)s->open;
    const struct refusal **open = arena_alloc(arena, (count + 1) * sizeof(struct refusal *));
    struct inbox_cause *causes;

    memcpy(open, s->by_id, count * sizeof(struct refusal *));
    sort(open, count, by_cause_and_id);
    for (size_t i = 0; i < count; i++)
        s->cause_count += i == 0 || compare_causes(open[i - 1], open[i]) != 0;
    causes = arena_alloc(arena, (s->cause_count + 1) * sizeof(*causes));
    for (size_t i = 0, from = 0, to = 0; from < count; i++, from = to) {
        while (to < count && compare_causes(open[from], open[to]) == 0)
            to++;
        causes[i] = (struct inbox_cause){.refusals = open + from, .open = to - from};
        describe_cause(&causes[i], arena);
        s->has_several_services |= compare_texts(causes[i].service, causes[0].service) != 0;
        s->oldest_ms = i == 0 ? causes[i].first_ms : MIN(s->oldest_ms, causes[i].first_ms);
    }
    qsort(causes, s->cause_count, sizeof(*causes), newest_cause_first);
    s->causes = causes;
}

/* ---- the summary ---- */

static const struct dismissal *find_dismissal(const struct dismissals *all, const struct refusal *r)
{
    const struct dismissal *d =
        r->latest->dead_letter
            ? dismissals_of_dead_letter(all, r->latest->dead_letter, INT64_MAX)
            : dismissals_of_record(all, r->latest->record, r->service, INT64_MAX);

    return d && d->failed_ms >= r->refused_ms && !refusal_is_processed(r) ? d : NULL;
}

static void add_refusal(struct inbox *box, struct refusal *r)
{
    struct inbox_summary *s = &box->summary;

    r->dismissal = find_dismissal(&box->dismissals, r);
    s->dismissed += r->dismissal != NULL;
    s->refusals[s->refusal_count++] = r;
    if (refusal_is_open(r))
        s->by_id[s->open++] = r;
}

static void sum_up(struct inbox *box, const struct services *services,
                   const struct order_table *orders)
{
    struct inbox_summary *s = &box->summary;
    size_t count;
    struct refusal *const *lines = refused_all(box->lines, &count);
    size_t traced_count = 0;
    struct refusal *traced = NULL;

    arena_reset(&box->arena);
    if (services_are_traced(services))
        traced = trace_refusals(services, orders, &box->arena, &traced_count);
    *s = (struct inbox_summary){.is_complete = s->is_complete,
                                .is_cut = refused_is_cut(box->lines),
                                .is_trace = traced != NULL,
                                .problem = box->problem,
                                .folder = s->folder,
                                .options = s->options};
    s->refusals = arena_alloc(&box->arena, (count + traced_count + 1) * sizeof(struct refusal *));
    s->by_id = arena_alloc(&box->arena, (count + traced_count + 1) * sizeof(struct refusal *));
    for (size_t i = 0; i < count; i++)
        add_refusal(box, lines[i]);
    for (size_t i = 0; traced && i < traced_count; i++)
        add_refusal(box, &traced[i]);
    sort(s->refusals, s->refusal_count, latest_first);
    sort(s->by_id, (size_t)s->open, by_id);
    take_causes(s, &box->arena);
    box->good_for_ms = (int64_t)s->refusal_count / REFUSALS_PER_MS;
    if (traced_count > 0)
        box->good_for_ms += (int64_t)services_last(services)->topics->record_count / RECORDS_PER_MS;
}

const struct inbox_summary *inbox_take(struct inbox *box, const struct services *services,
                                       const struct order_table *orders, int64_t now_ms)
{
    if (box->taken_ms && box->drops == refused_drops(box->lines) && now_ms > box->taken_ms &&
        now_ms - box->taken_ms < box->good_for_ms)
        return &box->summary;
    box->taken_ms = now_ms;
    box->drops = refused_drops(box->lines);
    sum_up(box, services, orders);
    return &box->summary;
}

const struct inbox_summary *inbox_last(const struct inbox *box)
{
    return &box->summary;
}

const struct refusal *inbox_find_order(const struct inbox_summary *s, const char *id)
{
    size_t low = 0;
    size_t high = (size_t)s->open;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (compare_texts(s->by_id[middle]->id, id) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return *id && low < (size_t)s->open && compare_texts(s->by_id[low]->id, id) == 0 ? s->by_id[low]
                                                                                     : NULL;
}

int64_t inbox_count_orders(const struct inbox_summary *s, int64_t since_ms, int journal,
                           int64_t *unprocessed)
{
    const struct refusal **found = mem_alloc_array(s->refusal_count + 1, sizeof(struct refusal *));
    size_t count = 0;
    int64_t orders = 0;
    bool is_counted = false;

    for (size_t i = 0; i < s->refusal_count && s->refusals[i]->refused_ms >= since_ms; i++)
        if (journal < 0 || s->refusals[i]->tracker == journal)
            found[count++] = s->refusals[i];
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

/* ---- commands ---- */

#define PLAIN_NAME "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"

static void add_option(const char *name, const char *value, struct strbuf *out)
{
    strbuf_addf(out, " %s%c", name, *value == '-' && name[1] == '-' ? '=' : ' ');
    shell_word_add(out, value);
}

void inbox_add_option(struct inbox *box, const char *name, const char *value)
{
    add_option(name, value, &box->options);
    box->summary.options = box->options.data;
}

void inbox_set_invocation(struct inbox *box, const char *name)
{
    const char *slash = strrchr(name, '/');

    strbuf_reset(&box->folder);
    if (slash && *name != '/')
        strbuf_add(&box->folder, name, (size_t)(slash + 1 - name));
    box->summary.folder = box->folder.data;
}

void inbox_add_command(const struct inbox_summary *s, const char *program, const char *arguments,
                       struct strbuf *out)
{
    if (s->folder && *s->folder)
        shell_word_add(out, s->folder);
    strbuf_addf(out, "%s%s %s", program, s->options ? s->options : "", arguments);
}

bool inbox_add_redrive(const struct inbox_summary *s, const struct inbox_cause *c,
                       struct strbuf *out)
{
    size_t i = 0;

    while (i < c->open && !c->refusals[i]->latest->dead_letter)
        i++;
    if (i == c->open)
        return false;
    inbox_add_command(s, "producer", "--redrive", out);
    if (c->refusals[i]->is_foreign && !s->is_trace) { /* a watcher may have had it as a variable */
        const char *place = c->refusals[i]->latest->dead_letter;

        strbuf_adds(out, " -s dlq.topic=");
        strbuf_add(out, place, strspn(place, PLAIN_NAME));
    }
    if (c->service && (c->refusals[i]->is_foreign || s->has_several_services))
        add_option("--service", c->service, out);
    add_option("--cause", c->text, out);
    strbuf_adds(out, " --skip-outdated");
    return true;
}

void inbox_add_dismiss(const struct inbox_summary *s, const struct inbox_cause *c,
                       struct strbuf *out)
{
    inbox_add_command(s, "monitor", "--dismiss", out);
    if (c->service && s->has_several_services)
        add_option("--service", c->service, out);
    add_option("--cause", c->text, out);
}
