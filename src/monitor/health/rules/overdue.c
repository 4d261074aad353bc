/* Do orders stay in a status for too long? history/summary/overdue.c judges each order. Only the
 * shop knows which delay is bad, so without order.overdue_after there is no alarm. */

#include "monitor/health/rules/shared.h"

#include "history/summary/overdue.h"
#include "text/plural.h"

enum kind {
    NONE_OVERDUE,
    NO_LIMIT_SET,
    LIMIT_FOR_UNKNOWN_STATUS,
    JOURNALS_LACK_SOME,
    PARTIAL,
    HOLE,
    OVERDUE,
    OVERDUE_IN_STATUS,
};

static bool has_overdue_after_hole(const struct figures *f)
{
    const struct answers *a = f->flow->answers;
    const char *after = rfc3339_text(&(struct rfc3339_text){0}, f->completeness.hole_until_ms);
    struct order_list list;
    bool has_any;

    a->list(a->self,
            LIST_OLDEST(1, LIST_WHERE(SELECT_OVERDUE, ""), LIST_WHERE(SELECT_AFTER, after)), &list);
    has_any = list.rows.count > 0;
    order_list_release(&list);
    return has_any;
}

static struct problem judge_orders(const struct figures *f, const struct order_summary *orders)
{
    bool has_limit = *orders->rules.overdue_after;
    struct problem p;

    if (!has_limit && (!orders->overdue || *orders->lacks))
        return problem_none(NO_LIMIT_SET);
    if (*orders->lacks)
        return problem_unjudged(JOURNALS_LACK_SOME);
    if (!orders->overdue && f->completeness.is_recent_only)
        return problem_unknown(PARTIAL);
    if (!orders->overdue && *orders->unknown_limit)
        return problem_none(LIMIT_FOR_UNKNOWN_STATUS);
    if (!orders->overdue)
        return problem_none(NONE_OVERDUE);
    if (completeness_hole_may_hide(&f->completeness) && !has_overdue_after_hole(f))
        return problem_unjudged(HOLE);
    p = problem_alarm(OVERDUE, has_limit ? LEVEL_WARN : LEVEL_OK, 0);
    p.count = orders->overdue;
    return p;
}

static struct problem judge(const struct figures *f)
{
    struct problem p;

    if (!f->order_summary)
        return problem_none(NO_LIMIT_SET);
    p = judge_orders(f, f->order_summary);
    return rule_hole_hides_overdue(f) ? problem_despite_hole(p, HOLE) : p;
}

static void split(const struct figures *f, struct problem_parts *out)
{
    const struct order_summary *orders = f->order_summary;

    out->is_blind |= figures_lack_history(f) || completeness_hole_may_hide(&f->completeness);
    if (!orders)
        return;
    if (f->health.alarms[HEALTH_OVERDUE].problem.level < LEVEL_WARN) {
        if (orders->overdue && !*orders->lacks)
            *array_add(&out->quiet) =
                (struct problem){OVERDUE, LEVEL_WARN, .count = orders->overdue};
        return;
    }
    for (const struct status_summary *s = orders->statuses; s < orders->statuses + STATUS_ROWS; s++)
        if (s->overdue > 0)
            *array_add(&out->present) =
                (struct problem){OVERDUE_IN_STATUS, LEVEL_WARN, .count = s->overdue, .status = s};
}

/* ---- in words ---- */

#define NOT_SET "no alarm: order.overdue_after is not set"

static void word_overdue(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    char longest[200];

    strbuf_addf(&w->what, "%s order%s overdue", format_count(p->count).text,
                ONE_OR_MANY(p->count, " is", "s are"));
    w->keys = KEYS_OF_OVERDUE;
    if (p->status) {
        strbuf_addf(&w->what, " in the status %s", p->status->label);
        strbuf_addf(&w->cause, "the longest wait is %s",
                    format_wait(f->now_ms - p->status->longest_overdue.since_ms).text);
        return;
    }
    overdue_name_longest(f->order_summary, f->now_ms, longest, sizeof(longest));
    strbuf_adds(&w->cause, longest);
    if (p->level == LEVEL_OK)
        strbuf_adds(&w->remedy, NOT_SET);
}

static void word(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    switch ((enum kind)p->kind) {
    case NONE_OVERDUE:
        strbuf_adds(&w->what, "no order is overdue");
        break;
    case NO_LIMIT_SET:
        strbuf_adds(&w->what, NOT_SET);
        break;
    case LIMIT_FOR_UNKNOWN_STATUS:
        strbuf_addf(&w->what, "order.overdue_after names \"%s\", which no order has had",
                    f->order_summary->unknown_limit);
        break;
    case JOURNALS_LACK_SOME:
        strbuf_addf(&w->what, "unknown, as these journals lack %s", f->order_summary->lacks);
        break;
    case PARTIAL:
        strbuf_adds(&w->what, WORDS_PARTIAL);
        break;
    case HOLE:
        strbuf_adds(&w->what, WORDS_HOLE);
        break;
    case OVERDUE:
    case OVERDUE_IN_STATUS:
        word_overdue(f, p, w);
        break;
    }
}

static void name_part(const struct problem *p, struct problem_names *out)
{
    strbuf_adds(&out->list, LIST_OF_OVERDUE);
    if (!p->status)
        return;
    strbuf_addf(&out->key, "overdue/%s/%s", p->status->topic, p->status->label);
    strbuf_addf(&out->name, "orders are overdue in the status %s", p->status->label);
    strbuf_addf(&out->end, "Orders are no longer overdue in the status %s", p->status->label);
    problem_names_add_filter(out, "status", p->status->name);
}

static void weigh(const struct figures *f, const struct problem *p, struct stake *out)
{
    const struct list_spec overdue = {LIST_WHERE(SELECT_OVERDUE, ""),
                                      LIST_WHERE(SELECT_STATUS, p->status->name)};

    stake_of_orders(f, &overdue.selection, out);
}

const struct health_rule rule_overdue = {.name = "overdue",
                                         .end = "Orders are no longer overdue",
                                         .judge = judge,
                                         .word = word,
                                         .split = split,
                                         .name_part = name_part,
                                         .weigh = weigh};
