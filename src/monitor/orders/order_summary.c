#include "monitor/orders/order_summary.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/duration.h"
#include "base/list.h"
#include "base/utf8.h"
#include "monitor/text/format.h"

#define USUAL_COUNT 20    /* so many orders must have left a status to know how long is usual */
#define LOADED_MS   10    /* orders that leave a status faster were loaded from a file */
#define TRACED_MS   30000 /* no estimated limit of a trace is shorter */
#define HOUR_MS     3600000

/* Reads the next limit of order.overdue_after. */
static bool next_limit(const char **rest, char label[STATUS_SIZE], int64_t *ms)
{
    const char *item;
    size_t len, name_len;

    while (list_next(rest, &item, &len)) {
        if (duration_read_named(item, len, &name_len, ms) < 0)
            continue;
        status_label(item, name_len, label);
        return true;
    }
    return false;
}

/* A duration without a name is for all statuses that have none of their own. */
static int64_t limit_of(const struct order_summary *r, const char *label)
{
    const char *rest = r->overdue_after;
    char name[STATUS_SIZE];
    int64_t ms, limit_ms = 0;

    while (next_limit(&rest, name, &ms)) {
        if (*name && status_is_same(name, label))
            return ms;
        if (!*name)
            limit_ms = ms;
    }
    return limit_ms;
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
    s->limit_ms = limit_of(r, s->label);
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
    arena_release(&r->arena);
}

void order_summary_begin(struct order_summary *r, const char *final_statuses,
                         const char *overdue_after)
{
    order_summary_release(r);
    memset(r, 0, sizeof(*r));
    r->final_statuses = final_statuses;
    r->overdue_after = overdue_after;
    for (int i = STATUS_ROW_OTHER; i < STATUS_ROWS; i++) {
        struct status_summary *s = &r->statuses[i];

        utf8_copy(s->name, sizeof(s->name), i == STATUS_ROW_NONE ? "no status yet" : "other");
        utf8_copy(s->label, sizeof(s->label), s->name);
        s->limit_ms = limit_of(r, s->label);
    }
}

/* ---- when all orders are in it ---- */

/* A typing error in the setting must not go unnoticed: that order would never be overdue. */
static void find_unknown_limit(struct order_summary *r)
{
    const char *rest = r->overdue_after;
    char name[STATUS_SIZE];
    int64_t ms;

    while (!*r->unknown_limit && r->orders && next_limit(&rest, name, &ms)) {
        int i = 0;

        while (i < STATUS_ROWS && *name && !status_is_same(r->statuses[i].label, name))
            i++;
        if (i == STATUS_ROWS)
            utf8_copy(r->unknown_limit, sizeof(r->unknown_limit), name);
    }
}

/* A limit needs orders that left the status, and most must leave it. */
static void fill_status(const struct order_summary *r, struct status_summary *s)
{
    s->median_ms = histogram_median(&s->past_waits);
    s->p95_ms = histogram_quantile(&s->past_waits, 0.95);
    s->is_last = !s->is_final && histogram_share_staying(&s->past_waits, &s->waits) > 0.5;
    if (!*r->overdue_after && s->past_waits.count >= USUAL_COUNT && s->p95_ms >= LOADED_MS &&
        !s->is_last)
        s->limit_ms = MAX(3 * s->p95_ms, s->min_limit_ms);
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

void order_summary_finish(struct order_summary *r)
{
    r->open = r->orders - r->done;
    for (int i = 0; i < STATUS_ROWS; i++)
        fill_status(r, &r->statuses[i]);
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

bool order_summary_is_overdue(const struct order_summary *r, const struct story *s, int64_t now_ms)
{
    int64_t limit_ms = order_summary_status(r, s->now.step)->limit_ms;

    return s->exists && !story_is_final(s) && limit_ms > 0 && now_ms - s->now.since_ms > limit_ms;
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

/* ---- words ---- */

bool order_summary_is_never_left(const struct order_summary *r, const struct status_summary *s,
                                 int64_t now_ms)
{
    bool are_many =
        !*r->overdue_after && s->overdue >= USUAL_COUNT && s->overdue * 10 >= s->entered;

    return (s->is_last || are_many) && s < r->statuses + STATUS_ROW_OTHER &&
           now_ms - s->oldest_since_ms > HOUR_MS;
}

void order_summary_longest_overdue(const struct order_summary *r, int64_t now_ms, char *out,
                                   size_t size)
{
    const struct status_summary *first = r->statuses;

    for (const struct status_summary *s = r->statuses; s < r->statuses + STATUS_ROWS; s++)
        if (s->overdue && (!first->overdue || s->oldest_since_ms < first->oldest_since_ms))
            first = s;
    snprintf(out, size, "%s, %s %s ago%s", first->oldest_id, first->label,
             format_wait(now_ms - first->oldest_since_ms).text,
             !*r->overdue_after && !*first->topic && order_summary_is_never_left(r, first, now_ms)
                 ? " (if orders end there, set order.final_statuses)"
                 : "");
    utf8_trim(out);
}

void order_summary_first_overdue(const struct order_summary *r, int64_t now_ms, char *out,
                                 size_t size)
{
    char longest[200];

    order_summary_longest_overdue(r, now_ms, longest, sizeof(longest));
    snprintf(out, size, "%s order%s overdue: %s", format_count(r->overdue).text,
             r->overdue == 1 ? " is" : "s are", longest);
    utf8_trim(out);
}
