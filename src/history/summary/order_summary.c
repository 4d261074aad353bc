#include "history/summary/order_summary.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/time_units.h"
#include "base/utf8.h"

#define MANY_ORDERS 20
#define TRACED_MS   30000 /* no estimated limit of a trace is shorter */

/* The histograms are large, so only the rows in use have them. */
static void begin_row(struct order_summary *r, struct status_summary *s)
{
    size_t size = sizeof(struct histogram);

    s->past_waits = memset(arena_alloc(&r->arena, size), 0, size);
    s->waits = memset(arena_alloc(&r->arena, size), 0, size);
    array_add(&s->peers);
}

int order_summary_add_status(struct order_summary *r, const struct status *step,
                             const struct groups *groups)
{
    struct status_summary *s = &r->statuses[r->status_count];

    s->number = step->number;
    s->is_final = step->is_final;
    s->ending = step->ending;
    utf8_copy(s->name, sizeof(s->name), step->step_name);
    status_label(s->name, strlen(s->name), s->label);
    if (step->topic && !step->is_final)
        utf8_copy(s->topic, sizeof(s->topic), step->topic->facts.name);
    begin_row(r, s);
    s->min_limit_ms = step->topic ? TRACED_MS : 0;
    ARRAY_EACH (g, &groups->all) {
        if (group_still_reads(*g, step->topic))
            s->min_limit_ms = MAX(s->min_limit_ms, group_pace_patience_ms(&(*g)->facts.pace));
    }
    return r->status_count++;
}

void order_summary_add_value(struct order_summary *r, int row, bool is_open, struct money value)
{
    money_sum_add(&r->statuses[row].value, value, &r->arena);
    money_sum_add(&r->value, value, &r->arena);
    if (is_open)
        money_sum_add(&r->open_value, value, &r->arena);
}

void order_summary_release(struct order_summary *r)
{
    for (int i = 0; i < STATUS_ROWS; i++)
        free(r->statuses[i].peers.items);
    arena_release(&r->arena);
}

void order_summary_begin(struct order_summary *r, const char *final_statuses,
                         const struct wait_rules *rules)
{
    order_summary_release(r);
    memset(r, 0, sizeof(*r));
    r->final_statuses = final_statuses;
    r->rules = *rules;
    for (int i = STATUS_ROW_OTHER; i < STATUS_ROWS; i++) {
        struct status_summary *s = &r->statuses[i];

        utf8_copy(s->name, sizeof(s->name), i == STATUS_ROW_NONE ? "no status yet" : "other");
        utf8_copy(s->label, sizeof(s->label), s->name);
        begin_row(r, s);
    }
}

/* ---- when all orders are in it ---- */

/* A typing error in the setting must not go unnoticed: that order would never be overdue. */
static void find_unknown_limit(struct order_summary *r)
{
    const char *rest = r->rules.overdue_after;
    char name[STATUS_SIZE];
    struct limit limit;

    while (!*r->unknown_limit && r->orders && limit_list_next(&rest, &limit)) {
        int i = 0;

        status_label(limit.text, limit.status_len, name);
        while (i < STATUS_ROWS && *name && !status_is_same(r->statuses[i].label, name))
            i++;
        if (i == STATUS_ROWS)
            utf8_copy(r->unknown_limit, sizeof(r->unknown_limit), name);
    }
}

static void fill_status(const struct order_summary *r, struct status_summary *s, int64_t now_ms)
{
    s->usual = usual_wait_of(s->past_waits, s->waits, s->history_ms);
    s->usual.is_last &= !s->is_final;
    ARRAY_EACH (p, &s->peers) {
        if (!p->kind)
            p->usual = s->usual;
        wait_group_find_limit(p, &r->rules, s->label, s->min_limit_ms, now_ms);
    }
}

/* In the order in which orders reach them, final ones last. */
static bool comes_before(const struct status_summary *a, const struct status_summary *b)
{
    double x = (double)a->steps_before / (double)(a->entered + !a->entered);
    double y = (double)b->steps_before / (double)(b->entered + !b->entered);

    if (a->is_final != b->is_final)
        return b->is_final;
    if (x != y)
        return x < y;
    return strcmp(a->name, b->name) ? strcmp(a->name, b->name) < 0 : strcmp(a->topic, b->topic) < 0;
}

static void show(struct order_summary *r, int status)
{
    int at = r->shown_count++;

    for (; at > 0 && comes_before(&r->statuses[status], &r->statuses[r->shown[at - 1]]); at--)
        r->shown[at] = r->shown[at - 1];
    r->shown[at] = status;
}

static void add_remark(char name[STATUS_SIZE], const char *remark)
{
    char plain[STATUS_SIZE];

    memcpy(plain, name, sizeof(plain));
    snprintf(name, STATUS_SIZE, "%.120s (%.120s)", plain, remark);
    utf8_trim(name);
}

/* A final status has no topic. But it may be a success on one topic and a failure on another. */
static bool needs_remark(const struct status_summary *s, const struct status_summary *other)
{
    return (*s->topic || (s->ending == ENDING_FAILED && other->ending == ENDING_DONE)) &&
           status_is_same(s->label, other->label);
}

static void tell_namesakes_apart(struct order_summary *r)
{
    bool has_namesake[STATUS_ROWS] = {false};

    for (int i = 0; i < r->shown_count; i++) {
        const struct status_summary *s = &r->statuses[r->shown[i]];

        for (int k = 0; k < r->shown_count; k++)
            has_namesake[r->shown[i]] |= k != i && needs_remark(s, &r->statuses[r->shown[k]]);
    }
    for (int i = 0; i < r->status_count; i++) {
        struct status_summary *s = &r->statuses[i];
        const char *remark = *s->topic ? s->topic : ending_name(s->ending);

        if (!has_namesake[i])
            continue;
        add_remark(s->name, remark);
        add_remark(s->label, remark);
    }
}

/* A step is drawn after those that precede it in nearly all orders that have both. */
static void find_columns(struct order_summary *r)
{
    for (int i = 0; i < r->shown_count; i++) {
        struct status_summary *s = &r->statuses[r->shown[i]];

        for (int k = 0; k < i; k++) {
            int64_t before = r->steps[r->shown[k]][r->shown[i]].later;

            if (before > 19 * r->steps[r->shown[i]][r->shown[k]].later)
                s->column = MAX(s->column, r->statuses[r->shown[k]].column + 1);
        }
    }
}

/* Orders reach both steps, and sometimes the one first and sometimes the other. */
static bool are_parallel(const struct order_summary *r, int a, int b)
{
    return r->statuses[a].column == r->statuses[b].column && !r->statuses[a].is_final &&
           !r->statuses[b].is_final && r->steps[a][b].later > 0 && r->steps[b][a].later > 0;
}

/* Puts parallel steps next to each other. Which of them is faster changes from minute to minute, so
 * they are in the order of their names. */
static void find_stages(struct order_summary *r)
{
    for (int first = 0, end; first < r->shown_count; first = end) {
        int leader = r->shown[first];

        end = first + 1;
        for (int i = end; i < r->shown_count; i++) {
            int row = r->shown[i];
            int at = first;

            if (!are_parallel(r, leader, row))
                continue;
            while (at < end && strcmp(r->statuses[r->shown[at]].name, r->statuses[row].name) < 0)
                at++;
            memmove(&r->shown[at + 1], &r->shown[at], (size_t)(i - at) * sizeof(*r->shown));
            r->shown[at] = row;
            end++;
        }
        for (int i = first; i < end; i++)
            r->statuses[r->shown[i]].stage = r->shown[first];
    }
}

void order_summary_finish(struct order_summary *r, int64_t now_ms)
{
    r->open = r->orders - r->done;
    for (int i = 0; i < STATUS_ROWS; i++)
        if (r->statuses[i].waits)
            fill_status(r, &r->statuses[i], now_ms);
    for (int i = 0; i < STATUS_ROW_NONE; i++)
        if (r->statuses[i].entered || r->statuses[i].orders)
            show(r, i);
    if (r->shown_count && r->statuses[STATUS_ROW_NONE].orders)
        show(r, STATUS_ROW_NONE);
    find_columns(r);
    find_unknown_limit(r);
    tell_namesakes_apart(r);
    find_stages(r);
}

/* ---- one order ---- */

const struct status_summary *order_summary_status(const struct order_summary *r,
                                                  const struct status *step)
{
    for (int i = 0; step && i < r->status_count; i++)
        if (r->statuses[i].number == step->number)
            return &r->statuses[i];
    return &r->statuses[step ? STATUS_ROW_OTHER : STATUS_ROW_NONE];
}

const char *order_summary_name(const struct order_summary *r, const struct status *step)
{
    const struct status_summary *s = order_summary_status(r, step);

    return step && s == &r->statuses[STATUS_ROW_OTHER] ? step->step_name : s->name;
}

const struct wait_group *order_summary_peers(const struct status_summary *row, int64_t kind)
{
    ARRAY_EACH (p, &row->peers)
        if (p->kind == kind)
            return p;
    return row->peers.items;
}

static int row_of(const struct order_summary *r, const struct status *step)
{
    return (int)(order_summary_status(r, step) - r->statuses);
}

/* Two thirds of the orders that have gone on from the status `now` have the step, too. It may come
 * before `now` if two services work side by side, but not before the order's first known step: the
 * journal may just begin too late for that. */
static bool is_expected(const struct order_summary *r, int first, int now, int step)
{
    int64_t gone_on = r->steps[now][now].later - r->statuses[now].orders;
    int64_t both = r->steps[now][step].later + r->steps[step][now].later;

    return both > 0 && 3 * both >= 2 * gone_on &&
           r->steps[first][step].later > r->steps[step][first].later;
}

/* After a declined card and a parcel, nobody waits for the payment any more. */
static bool is_bypassed(const struct story *s, const struct status_summary *row)
{
    const struct status *step = statuses_at(&s->catalog->statuses, row->number);

    return step && !step->is_final && story_has_bypassed(s, step->topic);
}

int order_summary_lacking(const struct order_summary *r, const struct story *s,
                          const struct status_summary *rows[STATUS_ROWS])
{
    int now = row_of(r, s->now.step);
    int first = s->steps.count ? row_of(r, s->steps.items[0]) : now;
    bool has[STATUS_ROWS] = {false};
    int usual = -1;
    int count = 0;

    ARRAY_EACH (step, &s->steps)
        has[row_of(r, *step)] = true;
    for (int i = 0; i < r->shown_count; i++) {
        int step = r->shown[i];
        const struct status_summary *row = &r->statuses[step];

        if (has[step] || step >= STATUS_ROW_OTHER || is_bypassed(s, row))
            continue;
        if (r->steps[now][step].count > (usual < 0 ? 0 : r->steps[now][usual].count))
            usual = step;
        if (!is_expected(r, first, now, step) || (count > 0 && row->column > rows[0]->column))
            continue;
        count = count > 0 && row->column < rows[0]->column ? 0 : count;
        rows[count++] = row;
    }
    /* Where the flow branches, no next step is that of most orders. */
    if (usual >= 0 && (count == 0 || rows[0]->column > r->statuses[usual].column)) {
        rows[0] = &r->statuses[usual];
        count = 1;
    }
    return count;
}

/* ---- one status ---- */

bool order_summary_is_never_left(const struct order_summary *r, const struct status_summary *s,
                                 int64_t now_ms)
{
    bool are_many =
        !*r->rules.overdue_after && s->overdue >= MANY_ORDERS && s->overdue * 10 >= s->entered;

    return (s->usual.is_last || are_many) && s->orders > s->without_beginning &&
           s < r->statuses + STATUS_ROW_OTHER && now_ms - s->oldest_since_ms > HOUR_MS;
}
