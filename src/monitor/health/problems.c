#include "monitor/health/problems.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/stable_hash.h"
#include "base/time_units.h"
#include "base/url.h"
#include "monitor/health/change_note.h"
#include "monitor/health/health.h"
#include "monitor/health/hole_rules.h"
#include "monitor/health/incident_alarm.h"
#include "monitor/health/refusal_alarm.h"
#include "monitor/health/trace_rules.h"
#include "text/plural.h"

/* The addresses are those of monitor/page/address.js, with the names of record/filter_table.c. */
#define REFUSED "?refused"
#define OVERDUE "?orders&overdue"

/* ---- the list ---- */

static uint64_t hash_of(const char *key)
{
    return stable_hash(0, key, strlen(key));
}

void problems_hide(struct problems *list, const char *key)
{
    *array_add(&list->hidden) = hash_of(key);
}

static void keep(struct problems *list, const struct problem *p)
{
    struct problem *copy = array_add(&list->all);

    *copy = *p;
    copy->key = arena_strdup(&list->arena, p->key);
    copy->name = arena_strdup(&list->arena, p->name);
    copy->list = p->list ? arena_strdup(&list->arena, p->list) : NULL;
}

static bool is_full(const struct problems *list, int source)
{
    return list->listed[source] >= PROBLEMS_LISTED;
}

static void leave_out(struct problems *list, int source, const char *key)
{
    list->listed[source]++;
    problems_hide(list, key);
}

void problems_add(struct problems *list, const struct problem *p)
{
    if (is_full(list, p->source)) {
        leave_out(list, p->source, p->key);
        return;
    }
    list->listed[p->source]++;
    keep(list, p);
}

/* Adds the problem that stands for those that were left out. Once there, it lasts until the rule
 * has no problem, because those that it stood for may be among the remaining ones. */
static void add_rest(struct problems *list, int rule)
{
    struct text_buffer key = format_text("%s+", health_rules[rule].name);
    struct text_buffer name =
        format_text("further problems of the rule %s", health_rules[rule].name);
    int64_t count = list->listed[rule] - PROBLEMS_LISTED;
    struct problem rest = {.source = rule, .key = key.text, .name = name.text};

    if (count <= 0) {
        if (list->listed[rule] > 0)
            problems_hide(list, key.text);
        return;
    }
    rest.finding = finding_make(list->all.items[list->all.count - 1].finding.level,
                                "The rule %s finds %s more problem%s", health_rules[rule].name,
                                format_count(count).text, PLURAL_S(count));
    rest.finding.count = count;
    rest.list = rule == HEALTH_DLQ ? REFUSED : NULL;
    keep(list, &rest);
}

const struct problem *problems_find(const struct problems *list, const char *key)
{
    ARRAY_EACH (p, &list->all) {
        if (strcmp(p->key, key) == 0)
            return p;
    }
    return NULL;
}

bool problems_may_hide(const struct problems *list, const struct problem *earlier)
{
    uint64_t wanted = hash_of(earlier->key);

    ARRAY_EACH (hash, &list->hidden) {
        if (*hash == wanted)
            return true;
    }
    return list->is_blind[earlier->source];
}

void problems_release(struct problems *list)
{
    free(list->all.items);
    free(list->hidden.items);
    arena_release(&list->arena);
    *list = (struct problems){0};
}

static void add_filter(struct strbuf *address, const char *name, const char *value)
{
    strbuf_addf(address, "&%s%s", name, *value ? "=" : "");
    url_add_encoded(address, value);
}

/* ---- can a rule judge? ---- */

/* Most rules are unknown whenever there is nothing to judge by, and that is no problem. */
static bool is_alarm(const struct health_finding *found, int rule)
{
    if (found->level == LEVEL_UNKNOWN)
        return rule == HEALTH_FRESHNESS || found->is_blind;
    return found->level >= LEVEL_WARN;
}

/* A tracker that has ended reports nothing, so the figures of the last minutes look calm. */
static bool is_blind(const struct figures *f, int rule)
{
    const struct health_finding *found = &f->health.findings[rule];

    if (f->is_catching_up || found->level == LEVEL_UNKNOWN || found->is_unjudged)
        return true;
    return f->state >= FLOW_STOPPED && rule != HEALTH_FRESHNESS && rule != HEALTH_DISK &&
           rule != HEALTH_READER;
}

static bool lacks_history(const struct figures *f)
{
    return !completeness_can_judge(&f->completeness) || !completeness_is_read(&f->completeness) ||
           f->completeness.level == COMPLETENESS_MISSING;
}

/* True if the store may lack what has happened to the orders lately. */
static bool lacks_orders(const struct figures *f)
{
    return lacks_history(f) || f->health.stale_since_ms ||
           (f->completeness.has_hole &&
            f->completeness.hole_until_ms > f->now_ms - TRACE_RULES_RECENT_MS);
}

/* ---- a rule as a whole, or at one tracker of several ---- */

/* Returns the part of a finding that stays true while its figures change. */
static const char *name_of(const struct health_finding *found, int rule)
{
    static const char *const names[HEALTH_RULES] = {
        [HEALTH_DISK] = "the disk has too little room",
        [HEALTH_FRESHNESS] = "no new order is recorded",
        [HEALTH_PROCESSOR] = "orders wait for the handler",
        [HEALTH_PROGRESS] = "the reading of Kafka is disturbed",
        [HEALTH_SUCCESS] = "too few orders succeed",
        [HEALTH_ERRORS] = "the log has errors",
        [HEALTH_DLQ] = "orders are refused",
        [HEALTH_LATENCY] = "orders are delayed",
        [HEALTH_INTEGRITY] = "records are missing in the journal",
        [HEALTH_READER] = "the monitor cannot read everything",
    };

    return names[rule] ? names[rule] : found->what;
}

static struct problem problem_of_rule(const struct figures *f, int rule)
{
    struct problem p = {.source = rule,
                        .key = health_rules[rule].name,
                        .name = name_of(&f->health.findings[rule], rule),
                        .list = rule == HEALTH_DLQ || rule == HEALTH_SUCCESS ? REFUSED : NULL,
                        .finding = f->health.findings[rule]};

    p.finding.is_repeat |= p.finding.until_ms > 0; /* the rule only remembers what is over */
    return p;
}

static void list_tracker(struct problems *list, const struct figures *tracker, int rule,
                         bool is_repeat)
{
    struct problem p = problem_of_rule(tracker, rule);
    struct alarm_part key = finding_part("%s/%s", p.key, tracker->name);
    struct alarm_part name = finding_part("%s: %s", tracker->name, p.name);

    if (!is_alarm(&p.finding, rule)) {
        if (is_blind(tracker, rule))
            problems_hide(list, key.text);
        return;
    }
    p.key = key.text;
    p.name = name.text;
    p.finding.is_repeat |= is_repeat;
    finding_name_tracker(&p.finding, tracker);
    problems_add(list, &p);
}

static void list_rule(struct problems *list, const struct figures *f, int rule)
{
    struct problem whole = problem_of_rule(f, rule);

    if (whole.finding.tracker)
        problems_hide(list, whole.key);
    else if (is_alarm(&whole.finding, rule))
        problems_add(list, &whole);
    for (int i = 0; i < f->tracker_count; i++)
        list_tracker(list, &f->trackers[i], rule, !whole.finding.tracker);
}

/* ---- services ---- */

static void add_service(struct problems *list, const struct service *v, struct health_finding found)
{
    struct alarm_part key = finding_part("services/%s", v->name);
    struct alarm_part name = finding_part("the service %s does not keep up", v->name);
    LOCAL_STRBUF address = {0};

    strbuf_adds(&address, found.waits ? "?orders" : "?services");
    if (found.waits)
        add_filter(&address, "waits_for", v->name);
    problems_add(list, &(struct problem){.source = HEALTH_SERVICES,
                                         .key = key.text,
                                         .name = name.text,
                                         .list = address.data,
                                         .finding = found});
}

static void list_services(struct problems *list, const struct figures *f, int rule)
{
    list->is_blind[rule] |= lacks_orders(f);
    if (!f->services)
        return;
    ARRAY_EACH (v, &f->services->all) {
        if (!v->knows_progress || hole_rules_may_hide_waiting(f, v))
            problems_hide(list, finding_part("services/%s", v->name).text);
    }
    if (f->health.findings[rule].level < LEVEL_WARN)
        return;
    for (enum level level = LEVEL_CRIT; level >= LEVEL_WARN; level--) {
        ARRAY_EACH (v, &f->services->all) {
            if (trace_rules_service_level(f, v) == level)
                add_service(list, v, trace_rules_service(f, v));
        }
    }
}

/* ---- causes of refusals ---- */

static struct alarm_part key_of_cause(const struct inbox_cause *c)
{
    return finding_part("dlq/%s/%s", c->service ? c->service : "", c->cause);
}

static bool is_recent(const struct figures *f, const struct inbox_cause *c)
{
    return f->now_ms - c->latest_ms < TRACE_RULES_RECENT_MS;
}

static bool is_troubling(const struct figures *f, const struct inbox_cause *c)
{
    int64_t limit_ms = f->settings->refused_warn_ms;

    return is_recent(f, c) || (limit_ms > 0 && f->now_ms - c->first_ms >= limit_ms);
}

/* A flood is critical only for the causes that take part in it. */
static enum level level_of_cause(const struct figures *f, const struct inbox_cause *c)
{
    if (f->now_ms - c->latest_ms >= MINUTE_MS)
        return LEVEL_WARN;
    if (f->services)
        return trace_rules_refusal_level(f, c);
    return f->health.findings[HEALTH_DLQ].level;
}

static void add_cause(struct problems *list, const struct figures *f, const struct inbox_cause *c)
{
    struct alarm_part key = key_of_cause(c);
    struct alarm_part name;
    LOCAL_STRBUF address = {0};

    if (is_full(list, HEALTH_DLQ)) { /* there may be thousands, and their texts take time */
        leave_out(list, HEALTH_DLQ, key.text);
        return;
    }
    name = finding_part("%s refuses orders: %s", c->service ? c->service : "a service", c->text);
    strbuf_adds(&address, REFUSED "&open");
    add_filter(&address, c->is_shape ? "like" : "cause", c->cause);
    add_filter(&address, "service", c->service ? c->service : "");
    problems_add(list, &(struct problem){
                           .source = HEALTH_DLQ,
                           .key = key.text,
                           .name = name.text,
                           .list = address.data,
                           .finding = refusal_alarm_of_cause(f, c, level_of_cause(f, c)),
                       });
}

/* The order must not change with each new refusal. */
static int largest_first(const void *left, const void *right)
{
    const struct inbox_cause *a = left, *b = right;

    if (a->open != b->open)
        return COMPARE(b->open, a->open);
    if (a->first_ms != b->first_ms)
        return COMPARE(a->first_ms, b->first_ms);
    return strcmp(a->cause, b->cause);
}

static void add_causes(struct problems *list, const struct figures *f)
{
    const struct inbox *box = f->inbox;
    ARRAY(struct inbox_cause) troubling = {0};

    for (size_t i = 0; i < box->entry_count; i++)
        if (is_troubling(f, &box->entries[i]))
            *array_add(&troubling) = box->entries[i];
    array_sort(&troubling, largest_first);
    ARRAY_EACH (c, &troubling)
        add_cause(list, f, c);
    free(troubling.items);

    /* A cause that has become one of many similar ones is not over. */
    for (size_t i = 0; box->causes != box->entries && i < box->cause_count; i++)
        if (is_troubling(f, &box->causes[i]))
            problems_hide(list, key_of_cause(&box->causes[i]).text);
}

static void list_refusals(struct problems *list, const struct figures *f, int rule)
{
    struct problem whole = problem_of_rule(f, rule);

    list->is_blind[rule] |=
        lacks_orders(f) || (f->completeness.has_hole && f->settings->refused_warn_ms);
    if (whole.finding.level < LEVEL_WARN)
        return;
    if (completeness_can_judge(&f->completeness))
        add_causes(list, f);
    whole.finding.is_repeat |= lacks_history(f); /* the causes will soon be known */
    if (list->listed[rule] == 0)
        problems_add(list, &whole);
    else
        problems_hide(list, whole.key);
}

/* ---- overdue orders ---- */

static void add_status(struct problems *list, const struct figures *f, int row)
{
    const struct status_summary *s = &f->order_summary->statuses[row];
    struct alarm_part key = finding_part("overdue/%s/%s", s->topic, s->label);
    struct alarm_part name = finding_part("orders are overdue in the status %s", s->label);
    struct alarm_part what =
        finding_part("%s order%s overdue in the status %s", format_count(s->overdue).text,
                     ONE_OR_MANY(s->overdue, " is", "s are"), s->label);
    struct text_buffer cause = format_text(
        "the longest wait is %s", format_wait(f->now_ms - s->longest_overdue.since_ms).text);
    struct alarm alarm = {
        .level = LEVEL_WARN, .what = what.text, .count = s->overdue, .cause = cause.text};
    LOCAL_STRBUF address = {0};

    strbuf_adds(&address, OVERDUE);
    add_filter(&address, "status", s->name);
    problems_add(list, &(struct problem){.source = HEALTH_OVERDUE,
                                         .key = key.text,
                                         .name = name.text,
                                         .list = address.data,
                                         .finding = finding_alarm(f, alarm)});
}

static void list_overdue(struct problems *list, const struct figures *f, int rule)
{
    const struct order_summary *orders = f->order_summary;

    list->is_blind[rule] |= lacks_history(f) || f->completeness.has_hole;
    for (int row = 0; f->health.findings[rule].level >= LEVEL_WARN && row < STATUS_ROWS; row++)
        if (orders->statuses[row].overdue > 0)
            add_status(list, f, row);
}

/* ---- notes ---- */

/* The key has only a hash of the status, which may be a customer's if status_path is wrong. */
static void add_change(struct problems *list, enum change_kind kind, const struct shop_change *c)
{
    uint64_t status = change_note_is_flood(c) ? 0 : c->status_key;
    struct alarm_part key =
        finding_part("note/shop_changed/%d/%" PRIx64 "/%s", (int)kind, status, c->topic);
    LOCAL_STRBUF what = {0};

    if (problems_find(list, key.text))
        return;
    change_note_add_what(kind, c, &what);
    problems_add(list, &(struct problem){
                           .source = PROBLEM_OF_NOTE,
                           .key = key.text,
                           .name = what.data,
                           .list = kind == CHANGE_NEW_STATUS ? "?routes" : NULL,
                           .finding = finding_make(LEVEL_OK, "The shop has changed: %s; %s",
                                                   what.data, change_note_repair(kind, c)),
                       });
}

/* Each change is a problem of its own. One that is not listed by itself is not over. */
static void list_changes(struct problems *list, const struct shop_changes *changes)
{
    for (enum change_kind kind = 0; kind < CHANGE_KINDS; kind++) {
        list->is_blind[PROBLEM_OF_NOTE] |= changes->counts[kind] > CHANGES_KEPT;
        for (size_t i = 0; i < shop_changes_kept(changes, kind); i++) {
            list->is_blind[PROBLEM_OF_NOTE] |= change_note_is_flood(&changes->kept[kind][i]);
            add_change(list, kind, &changes->kept[kind][i]);
        }
    }
}

static void list_notes(struct problems *list, const struct figures *f)
{
    list->is_blind[PROBLEM_OF_NOTE] =
        f->is_catching_up || f->state >= FLOW_STOPPED || lacks_orders(f);
    if (notes_find(&f->health.notes, NOTE_SHOP_CHANGED))
        list_changes(list, &f->order_summary->changes);
}

/* ---- all sources ---- */

/* The rules that have several problems; the others have list_rule. Each is called whatever the
 * level of its finding is, and may set `is_blind` for further reasons. */
static void (*const listers[HEALTH_RULES])(struct problems *, const struct figures *, int rule) = {
    [HEALTH_SERVICES] = list_services,
    [HEALTH_DLQ] = list_refusals,
    [HEALTH_INCIDENTS] = incident_alarm_list,
    [HEALTH_OVERDUE] = list_overdue,
};

void problems_take(struct problems *list, const struct figures *f)
{
    problems_release(list);
    for (int rule = 0; rule < HEALTH_RULES; rule++) {
        list->is_blind[rule] = is_blind(f, rule);
        (listers[rule] ? listers[rule] : list_rule)(list, f, rule);
        add_rest(list, rule);
    }
    list_notes(list, f);
}
