#include "monitor/health/concerns.h"

#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"
#include "monitor/health/alarm.h"
#include "monitor/health/deferred_orders.h"
#include "text/plural.h"

bool concerns_are_about_orders(int rule)
{
    return rule == HEALTH_DLQ || rule == HEALTH_SERVICES || rule == HEALTH_INCIDENTS;
}

/* ---- examples ---- */

/* An alarm masks the values of orders, but whoever sees the banner may see the orders. So a text
 * with a # gets a real error of the cause, which may be NULL. */
static void add_example(const struct inbox_cause *c, char text[ALARM_PART_SIZE])
{
    LOCAL_STRBUF example = {0}, longer = {0};

    if (!c)
        return;
    culprit_explain(text, "", refusal_summary_wording(c->refusals[0]),
                    refusal_answer(c->refusals[0]), &example);
    if (strstr(text, strbuf_text(&example)))
        return;
    strbuf_addf(&longer, "%s; example: %s", text, example.data);
    utf8_copy(text, ALARM_PART_SIZE, longer.data);
}

/* For an error from the log, returns the cause of retries that has it, or NULL. */
static const struct inbox_cause *find_retrying(const struct figures *f, const char *error)
{
    const struct response status = cause_response_of(error);

    ARRAY_EACH (c, &f->inbox->retrying.causes) {
        if (retrying_has_error(c) && strstr(error, c->shown.masked) &&
            strcmp(refusal_response(c->shown.refusals[0]).text, status.text) == 0)
            return &c->shown;
    }
    return NULL;
}

/* Each cause of a sum has a concern of its own. */
static const struct inbox_cause *find_cause(const struct figures *f, const struct alarm *found)
{
    if (found->source == HEALTH_DLQ && !found->sum_since_ms)
        return found->problem.cause;
    if (found->source == HEALTH_PROCESSOR && found->fault)
        return find_retrying(f, found->cause);
    return NULL;
}

/* ---- alarms ---- */

static bool comes_before(const struct alarm *a, const struct alarm *b)
{
    int64_t a_ms = a->problem.since_ms ? a->problem.since_ms : INT64_MAX;
    int64_t b_ms = b->problem.since_ms ? b->problem.since_ms : INT64_MAX;

    if (a->problem.level != b->problem.level)
        return a->problem.level > b->problem.level;
    return a_ms < b_ms;
}

/* Adds each problem of the rule: the worst first, and of those the oldest. Returns their number. */
static size_t add_parts(struct concerns *out, const struct problems *problems, int rule)
{
    size_t first = out->count;

    ARRAY_EACH (p, &problems->all) {
        struct alarm added = *p;
        size_t at = out->count;

        if (p->source != rule || p->problem.is_repeat)
            continue;
        added.problem.level = p->problem.level == LEVEL_CRIT ? LEVEL_CRIT : LEVEL_WARN;
        (void)array_add(out);
        for (; at > first && comes_before(&added, &out->items[at - 1]); at--)
            out->items[at] = out->items[at - 1];
        out->items[at] = added;
    }
    return out->count - first;
}

static const char *list_of(struct concerns *out, int rule, const struct alarm *found)
{
    struct problem_names names = {0};
    const char *list;

    if (rule == HEALTH_DLQ || rule == HEALTH_SUCCESS)
        return LIST_OF_REFUSED;
    if (rule == HEALTH_OVERDUE)
        return LIST_OF_OVERDUE;
    if (rule == HEALTH_ASSUMED)
        return LIST_OF_UNCONFIRMED;
    if (!*found->service || !found->problem.waits)
        return found->list;
    strbuf_adds(&names.list, "?orders");
    problem_names_add_filter(&names, "waits_for", found->service);
    list = arena_strdup(&out->arena, names.list.data);
    strbuf_release(&names.list);
    return list;
}

static bool is_named_by(const struct alarm *part, const struct alarm *found)
{
    return found->about && part->about == found->about;
}

/* The alarm of a rule names only its newest cause or its worst service. It comes first, as on the
 * screen, with the key of that problem. The other problems of the rule follow. After a sum, all of
 * them do. */
static void add_alarm(struct concerns *out, const struct figures *f,
                      const struct problems *problems, int rule)
{
    const struct alarm *found = &f->health.alarms[rule];
    struct alarm leading = *found;
    size_t first = out->count;
    size_t parts = concerns_are_about_orders(rule) ? add_parts(out, problems, rule) : 0;
    size_t named = first;

    leading.source = rule;
    leading.key = health_rules[rule]->name;
    leading.list = list_of(out, rule, found);
    if (found->sum_since_ms) {
        leading.problem.since_ms = found->sum_since_ms;
        leading.problem.until_ms = 0;
        leading.list = LIST_OF_REFUSED "&open";
        named = out->count;
    }
    while (parts > 1 && named < out->count && !is_named_by(&out->items[named], found))
        named++;
    if (named == out->count) {
        (void)array_add(out);
    } else {
        leading.key = out->items[named].key;
        if (parts > 1 || rule == HEALTH_INCIDENTS)
            leading.list = out->items[named].list;
    }
    memmove(&out->items[first + 1], &out->items[first], (named - first) * sizeof(leading));
    out->items[first] = leading;
}

static bool is_shown(const struct health *h, int rule)
{
    const struct alarm *found = &h->alarms[rule];

    if (found->problem.is_repeat)
        return false;
    if (found->problem.level != LEVEL_UNKNOWN)
        return found->problem.level != LEVEL_OK;
    /* Other rules are unknown, too, as long as there is nothing to judge by. These two say why. */
    return h->level == LEVEL_UNKNOWN && (rule == HEALTH_FRESHNESS || rule == HEALTH_READER);
}

/* What the handler did before the tracker ended matters less than the end, even if the end only
 * repeats that orders wait. */
int concerns_rank_rules(const struct figures *f, int rules[HEALTH_RULES])
{
    const struct health *h = &f->health;
    bool has_ended = f->state == FLOW_STOPPED || f->state == FLOW_GONE;
    int leading = has_ended ? HEALTH_FRESHNESS : h->reason;
    int count = 0;

    if (has_ended || is_shown(h, leading))
        rules[count++] = leading;
    for (int i = 0; i < HEALTH_RULES; i++)
        if (h->ranking[i] != leading && is_shown(h, h->ranking[i]))
            rules[count++] = h->ranking[i];
    return count;
}

static void add_alarms(struct concerns *out, const struct figures *f,
                       const struct problems *problems)
{
    int rules[HEALTH_RULES];
    int count = concerns_rank_rules(f, rules);

    for (int i = 0; i < count; i++)
        add_alarm(out, f, problems, rules[i]);
}

/* ---- what does not count for the verdict ---- */

static void add_remark(struct concerns *out, struct alarm found, const char *list)
{
    found.list = list;
    *array_add(out) = found;
}

static void add_quiet(struct concerns *out, const struct problems *problems, int rule)
{
    ARRAY_EACH (p, &problems->quiet) {
        struct alarm *added;

        if (p->source != rule)
            continue;
        added = array_add(out);
        *added = *p;
        added->source = PROBLEM_OF_NOTE;
        *added->cause = '\0';
        added->key = *p->key ? p->key : NULL;
    }
}

static void add_note(struct concerns *out, const struct figures *f, const struct problems *problems,
                     const struct alarm *note)
{
    struct alarm_part what = alarm_part("%s", note->what);
    int64_t open = f->inbox->open;

    if (note->problem.kind == NOTE_OPEN_REFUSALS) {
        add_remark(out,
                   alarm_make(LEVEL_WARN, "%s refusal%s open%s", format_count(open).text,
                              ONE_OR_MANY(open, " is", "s are"),
                              f->inbox->is_complete ? "" : " so far"),
                   note->list);
        return;
    }
    if (note->problem.kind == NOTE_INCIDENT && add_parts(out, problems, HEALTH_INCIDENTS) > 0)
        return;
    if (note->problem.kind == NOTE_RETRYING)
        add_example(find_retrying(f, deferred_orders_of(f).error), what.text);
    if (note_rules[note->problem.kind].is_doubt)
        add_remark(out, alarm_make(LEVEL_WARN, "%s", what.text), note->list);
}

void concerns_take(struct concerns *out, const struct figures *f, const struct problems *problems)
{
    const struct notes *notes = &f->health.notes;

    concerns_release(out);
    add_alarms(out, f, problems);
    add_quiet(out, problems, HEALTH_SERVICES);
    for (int i = 0; i < notes->count; i++)
        add_note(out, f, problems, &notes->items[i]);
    add_quiet(out, problems, HEALTH_OVERDUE);
    if (out->count == 0 && !f->inbox->is_complete)
        add_remark(out, alarm_make(LEVEL_UNKNOWN, "Nothing is wrong so far"), NULL);
    ARRAY_EACH (c, out) {
        alarm_drop_commands(c);
        add_example(find_cause(f, c), c->cause);
    }
}

void concerns_release(struct concerns *c)
{
    free(c->items);
    arena_release(&c->arena);
    *c = (struct concerns){0};
}
