#include "history/summary/overdue.h"

#include <stdio.h>
#include <string.h>

#include "base/utf8.h"
#include "story/story_names.h"
#include "text/format.h"
#include "text/plural.h"

struct order_wait order_wait_of(const struct story *s)
{
    struct order_wait order = {.step = s->now.step, .since_ms = s->now.since_ms};
    char kind[ORDER_ID_SIZE];

    if (story_kind(s, kind))
        order.kind = kind_key(kind, strlen(kind));
    ARRAY_EACH (step, &s->steps)
        order.reached |= status_bit(status_number(*step));
    /* An event that fails moves no order on, but it shows that the history has that step. */
    ARRAY_EACH (f, &s->facts) {
        if ((*f)->kind == FACT_OUTCOME && ((*f)->flags & (FACT_IS_REFUSAL | FACT_IS_DEFERRED)) &&
            fact_step(*f))
            order.reached |= status_bit(status_number(fact_step(*f)));
    }
    return order;
}

bool overdue_lacks_beginning(const struct order_summary *r, const struct status_summary *row,
                             const struct order_wait *order)
{
    return order->since_ms < row->cut_until_ms && !(order->reached & r->beginnings);
}

const struct wait_group *overdue_peers_in(const struct order_summary *r,
                                          const struct status_summary *row,
                                          const struct order_wait *order)
{
    const struct wait_group *peers = order_summary_peers(row, order->kind);

    if (order->kind || !r->is_history_cut || !r->beginnings || (order->reached & r->beginnings))
        return peers;
    ARRAY_EACH (p, &row->peers) {
        if (p->kind && p->limit_ms == 0 && *r->rules.overdue_after)
            return row->peers.items; /* it may be of a kind that the owner lets wait for ever */
        if (p->limit_ms > peers->limit_ms)
            peers = p;
    }
    return peers;
}

enum standing overdue_judge(const struct order_summary *r, const struct status_summary *row,
                            const struct order_wait *order, int64_t now_ms)
{
    int64_t limit_ms;

    if (order->step && order->step->is_final)
        return STANDING_FINISHED;
    if (overdue_lacks_beginning(r, row, order))
        return STANDING_NO_BEGINNING;
    limit_ms = overdue_peers_in(r, row, order)->limit_ms;
    if (limit_ms == 0)
        return STANDING_NO_LIMIT;
    return now_ms - order->since_ms > limit_ms ? STANDING_OVERDUE : STANDING_IN_TIME;
}

enum standing overdue_judge_story(const struct order_summary *r, const struct story *s,
                                  int64_t now_ms)
{
    struct order_wait order = order_wait_of(s);

    if (!s->exists)
        return STANDING_FINISHED;
    return overdue_judge(r, order_summary_status(r, order.step), &order, now_ms);
}

const struct wait_group *overdue_peers(const struct order_summary *r, const struct story *s)
{
    struct order_wait order = order_wait_of(s);

    return overdue_peers_in(r, order_summary_status(r, s->now.step), &order);
}

bool overdue_expects_more(const struct order_summary *r, const struct story *s)
{
    const struct status_summary *row = order_summary_status(r, s->now.step);
    struct order_wait order = order_wait_of(s);
    const struct usual_wait *usual = &order_summary_peers(row, order.kind)->usual;

    return s->exists && !story_is_final(s) && !overdue_lacks_beginning(r, row, &order) &&
           usual->sample.orders > 0 && !usual->is_last;
}

/* ---- words ---- */

static struct text_buffer limit_text(const struct wait_group *p)
{
    int days = wait_group_working_days(p);

    if (days > 0)
        return format_text("%d working day%s", days, PLURAL_S(days));
    return format_bound(p->limit_ms);
}

/* With order.overdue_after, no limit is estimated, so no order misses its kind. */
static bool misses_kinds(const struct order_summary *r)
{
    return r->has_too_many_kinds && !*r->rules.overdue_after;
}

void overdue_explain(const struct order_summary *r, const struct story *s, int64_t now_ms,
                     struct strbuf *out)
{
    enum standing standing = overdue_judge_story(r, s, now_ms);
    const struct wait_group *p = overdue_peers(r, s);
    char kind[ORDER_ID_SIZE];

    if (standing == STANDING_FINISHED || (standing == STANDING_NO_LIMIT && r->shown_count < 2))
        return;
    if (standing == STANDING_NO_BEGINNING) {
        strbuf_adds(
            out, "Its beginning is no longer known, so it may be finished, and is never overdue.");
        return;
    }
    strbuf_adds(out, p->limit_ms > 0 ? "An order" : "No order");
    if (p->kind && story_kind(s, kind))
        strbuf_addf(out, " with %s %s", r->rules.kind_field, kind);
    strbuf_adds(out, " counts as overdue");
    if (p->limit_ms > 0)
        strbuf_addf(out, " after %s", limit_text(p).text);
    strbuf_adds(out, " in this status: ");
    wait_group_add_reason(p, out);
    strbuf_addc(out, '.');
    if (misses_kinds(r))
        strbuf_addf(out, " The field %s has more than %d values, so it gives no kinds.",
                    r->rules.kind_field, KINDS_MAX);
}

static void add_peers(const struct status_summary *row, const struct wait_group *p, int64_t now_ms,
                      struct strbuf *out)
{
    LOCAL_STRBUF line = {0};

    strbuf_addf(&line, "not judged: %s order%s in %s", format_count(p->orders).text,
                PLURAL_S(p->orders), row->label);
    if (p->kind)
        strbuf_addf(&line, " for %s", p->kind_name);
    strbuf_addf(&line, " (oldest %s, %s): ", p->oldest.id,
                format_wait(now_ms - p->oldest.since_ms).text);
    wait_group_add_reason(p, &line);
    printable_add(out, line.data, line.len, SIZE_MAX);
    strbuf_addc(out, '\n');
}

void overdue_add_without_beginning(const struct order_summary *r, const char *prefix,
                                   struct strbuf *out)
{
    bool is_one = r->without_beginning == 1;

    if (r->without_beginning > 0)
        strbuf_addf(out, "%snot judged: %s open order%s whose beginning is no longer known\n",
                    prefix, format_count(r->without_beginning).text, is_one ? "" : "s");
}

bool overdue_name_wrong_setting(const struct order_summary *r, char *out, size_t size)
{
    bool is_status = *r->unknown_limit;

    if (misses_kinds(r)) {
        snprintf(out, size,
                 "order.kind_field names the field %s, which has more than %d values, so all "
                 "orders are compared with each other",
                 r->rules.kind_field, KINDS_MAX);
        return true;
    }
    if (*r->lacks || (!is_status && !*r->unknown_kind))
        return false;
    snprintf(out, size, "order.overdue_after names the %s \"%s\", which no order has had",
             is_status ? "status" : "kind", is_status ? r->unknown_limit : r->unknown_kind);
    utf8_trim(out);
    return true;
}

/* The lines of such an order are deleted before it becomes overdue. */
static void add_long_limits(const struct order_summary *r, const char *prefix, struct strbuf *out)
{
    const struct wait_group *longest = NULL;
    int64_t history_ms = 0;

    for (int i = 0; i < r->shown_count; i++) {
        const struct status_summary *row = &r->statuses[r->shown[i]];

        history_ms = MAX(history_ms, row->history_ms);
        ARRAY_EACH (p, &row->peers)
            if (!row->is_final && p->basis == LIMIT_SET &&
                (!longest || p->limit_ms > longest->limit_ms))
                longest = p;
    }
    if (!r->is_history_cut || !longest ||
        longest->limit_ms < history_ms - MIN(DAY_MS, history_ms / 10))
        return;
    strbuf_addf(out, "%sthe limit \"", prefix);
    printable_add(out, longest->setting.text, longest->setting.len, SIZE_MAX);
    strbuf_addf(out,
                "\" is too long for the journal files, which cover %s now and less after a "
                "rotation, so the monitor may forget orders before they are overdue; lower the "
                "limit, or keep more journal files\n",
                format_bound(history_ms).text);
}

void overdue_add_unjudged(const struct order_summary *r, int64_t now_ms, const char *prefix,
                          struct strbuf *out)
{
    char unknown[200];

    if (overdue_name_wrong_setting(r, unknown, sizeof(unknown)))
        strbuf_addf(out, "%s%s\n", prefix, unknown);
    for (int i = 0; i < r->shown_count; i++) {
        const struct status_summary *row = &r->statuses[r->shown[i]];

        ARRAY_EACH (p, &row->peers) {
            if (!*p->oldest.id)
                continue;
            strbuf_adds(out, prefix);
            add_peers(row, p, now_ms, out);
        }
    }
    overdue_add_without_beginning(r, prefix, out);
    add_long_limits(r, prefix, out);
}

void overdue_name_longest(const struct order_summary *r, int64_t now_ms, char *out, size_t size)
{
    const struct status_summary *first = r->statuses;
    bool may_end_there;

    for (const struct status_summary *s = r->statuses; s < r->statuses + STATUS_ROWS; s++)
        if (s->overdue &&
            (!first->overdue || s->longest_overdue.since_ms < first->longest_overdue.since_ms))
            first = s;
    may_end_there =
        !*r->rules.overdue_after && !*first->topic && order_summary_is_never_left(r, first, now_ms);
    snprintf(out, size, "%s, %s %s ago%s", first->longest_overdue.id, first->label,
             format_wait(now_ms - first->longest_overdue.since_ms).text,
             may_end_there ? " (if orders end there, set order.final_statuses)" : "");
    utf8_trim(out);
}

void overdue_sum_up(const struct order_summary *r, int64_t now_ms, char *out, size_t size)
{
    char longest[200];

    overdue_name_longest(r, now_ms, longest, sizeof(longest));
    snprintf(out, size, "%s order%s overdue: %s", format_count(r->overdue).text,
             ONE_OR_MANY(r->overdue, " is", "s are"), longest);
    utf8_trim(out);
}
