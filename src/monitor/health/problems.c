#include "monitor/health/problems.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/stable_hash.h"
#include "base/url.h"
#include "base/utf8.h"
#include "monitor/health/change_note.h"
#include "monitor/health/health.h"
#include "monitor/health/joint_alarm.h"
#include "text/plural.h"

/* ---- the list ---- */

static uint64_t hash_of(const char *key)
{
    return stable_hash(0, key, strlen(key));
}

void problems_hide(struct problems *list, const char *key)
{
    *array_add(&list->hidden) = hash_of(key);
}

static struct alarm copy_of(struct problems *list, const struct alarm *p)
{
    struct alarm copy = *p;

    copy.key = arena_strdup(&list->arena, p->key);
    copy.name = arena_strdup(&list->arena, p->name);
    copy.end = arena_strdup(&list->arena, p->end);
    copy.list = arena_strdup(&list->arena, p->list);
    copy.chat_list = arena_strdup(&list->arena, p->chat_list);
    return copy;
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

void problems_add(struct problems *list, const struct alarm *p)
{
    if (is_full(list, p->source)) {
        leave_out(list, p->source, p->key);
        return;
    }
    list->listed[p->source]++;
    *array_add(&list->all) = copy_of(list, p);
}

/* Adds the problem that stands for those that were left out. Once there, it lasts until the rule
 * has no problem, because those that it stood for may be among the remaining ones. */
static void add_rest(struct problems *list, int rule)
{
    struct text_buffer key = format_text("%s+", health_rules[rule]->name);
    struct text_buffer name =
        format_text("further problems of the rule %s", health_rules[rule]->name);
    struct text_buffer end =
        format_text("The rule %s finds no further problems", health_rules[rule]->name);
    int64_t count = list->listed[rule] - PROBLEMS_LISTED;
    struct alarm rest;

    if (count <= 0) {
        if (list->listed[rule] > 0)
            problems_hide(list, key.text);
        return;
    }
    rest = alarm_make(list->all.items[list->all.count - 1].problem.level,
                      "The rule %s finds %s more problem%s", health_rules[rule]->name,
                      format_count(count).text, PLURAL_S(count));
    rest.problem.count = count;
    rest.source = rule;
    rest.chat.id = ALARM_OF_PART;
    rest.key = key.text;
    rest.name = name.text;
    rest.end = end.text;
    rest.list = rule == HEALTH_DLQ ? LIST_OF_REFUSED : NULL;
    *array_add(&list->all) = copy_of(list, &rest);
}

const struct alarm *problems_find(const struct problems *list, const char *key)
{
    ARRAY_EACH (p, &list->all) {
        if (strcmp(p->key, key) == 0)
            return p;
    }
    return NULL;
}

bool problems_may_hide(const struct problems *list, const struct alarm *earlier)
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
    free(list->quiet.items);
    free(list->hidden.items);
    arena_release(&list->arena);
    *list = (struct problems){0};
}

/* ---- a rule as a whole, or at one tracker of several ---- */

/* A tracker that has ended reports nothing, so the figures of the last minutes look calm. */
static bool is_blind(const struct figures *f, int rule)
{
    const struct alarm *found = &f->health.alarms[rule];

    if (f->is_catching_up || found->problem.level == LEVEL_UNKNOWN || found->problem.is_unjudged)
        return true;
    return f->state >= FLOW_STOPPED && rule != HEALTH_FRESHNESS && rule != HEALTH_DISK &&
           rule != HEALTH_READER;
}

#define END_OF(name, end) [ALARM_##name] = (end),
static const char *const ends[] = {ALARMS(END_OF)};

static struct alarm problem_of_rule(const struct figures *f, int rule)
{
    const struct alarm *found = &f->health.alarms[rule];
    const char *subject = found->chat.subject ? found->chat.subject : health_rules[rule]->subject;
    enum alarm_id id = found->chat.id;
    struct alarm p = *found;

    p.source = rule;
    p.key = health_rules[rule]->name;
    p.name = subject ? subject : found->what;
    p.end = id == ALARM_OF_RULE ? health_rules[rule]->end : ends[id];
    p.problem.has_widened = false; /* the chat follows these two only for the parts of a rule */
    p.problem.reported_until_ms = 0;
    if (rule == HEALTH_DLQ || rule == HEALTH_SUCCESS)
        p.list = LIST_OF_REFUSED;
    p.problem.is_repeat |= found->problem.until_ms > 0; /* the rule only remembers what is over */
    return p;
}

/* Each pause is a problem of its own, so that the chat hears of it even if the rule had a warning
 * before. Whether that one is over shows only after the pause. */
static void add_of_rule(struct problems *list, struct alarm p)
{
    struct alarm_part key = alarm_part("%s/pause/%" PRId64, p.key, p.problem.since_ms);

    if (p.problem.ends_ms) {
        problems_hide(list, p.key);
        p.key = key.text;
        p.name = "the tracker is paused";
    }
    problems_add(list, &p);
}

static void list_tracker(struct problems *list, const struct figures *tracker, int rule,
                         bool is_repeat)
{
    struct alarm p = problem_of_rule(tracker, rule);
    struct alarm_part key = alarm_part("%s/%s", p.key, tracker->name);

    if (!p.problem.counts) {
        if (is_blind(tracker, rule))
            problems_hide(list, key.text);
        return;
    }
    p.key = key.text;
    p.problem.is_repeat |= is_repeat;
    alarm_name_trackers(&p, tracker->name);
    add_of_rule(list, p);
}

static void list_rule(struct problems *list, const struct figures *f, int rule)
{
    struct alarm whole = problem_of_rule(f, rule);

    if (whole.tracker && !whole.is_joint)
        problems_hide(list, whole.key);
    else if (whole.problem.counts)
        add_of_rule(list, whole);
    for (int i = 0; i < f->tracker_count; i++)
        list_tracker(list, &f->trackers[i], rule, joint_alarm_covers(f, rule, &f->trackers[i]));
}

/* ---- a rule with several problems ---- */

void problem_names_add_filter(struct problem_names *names, const char *name, const char *value)
{
    strbuf_addf(&names->list, "&%s%s", name, *value ? "=" : "");
    url_add_encoded(&names->list, value);
}

static void names_release(struct problem_names *names)
{
    strbuf_release(&names->key);
    strbuf_release(&names->name);
    strbuf_release(&names->end);
    strbuf_release(&names->list);
    quote_release(&names->filter);
}
#define LOCAL_NAMES [[gnu::cleanup(names_release)]] struct problem_names

static struct alarm word_part(struct problems *list, const struct figures *f, int rule,
                              struct problem p)
{
    LOCAL_NAMES names = {0};
    LOCAL_STRBUF address = {0};
    struct alarm part;

    p.counts = false;
    health_rules[rule]->name_part(&p, &names);
    part = alarm_of(f, rule, &p);
    part.chat.id = ALARM_OF_PART;
    part.key = strbuf_text(&names.key);
    part.name = strbuf_text(&names.name);
    part.end = strbuf_text(&names.end);
    quote_fill(strbuf_text(&names.list), &names.filter, &address);
    part.list = address.len ? address.data : NULL;
    part.chat_list = strbuf_text(&names.list);
    return copy_of(list, &part);
}

static void hide_part(struct problems *list, int rule, const struct problem *p)
{
    LOCAL_NAMES names = {0};

    health_rules[rule]->name_part(p, &names);
    problems_hide(list, strbuf_text(&names.key));
}

/* While the parts of an alarm are not known, the alarm itself is listed. */
static void list_whole(struct problems *list, const struct figures *f, int rule)
{
    struct alarm whole = problem_of_rule(f, rule);

    if (whole.problem.level < LEVEL_WARN)
        return;
    whole.problem.is_repeat |= figures_lack_history(f); /* they will soon be known */
    if (list->listed[rule] == 0)
        problems_add(list, &whole);
    else
        problems_hide(list, whole.key);
}

static void parts_release(struct problem_parts *parts)
{
    free(parts->present.items);
    free(parts->hidden.items);
    free(parts->quiet.items);
}

static void list_parts(struct problems *list, const struct figures *f, int rule)
{
    struct problem_parts parts = {.is_blind = list->is_blind[rule]};

    health_rules[rule]->split(f, &parts);
    list->is_blind[rule] = parts.is_blind;
    ARRAY_EACH (p, &parts.present) {
        if (is_full(list, rule))
            hide_part(list, rule, p);
        else
            *array_add(&list->all) = word_part(list, f, rule, *p);
        list->listed[rule]++;
    }
    ARRAY_EACH (p, &parts.hidden)
        hide_part(list, rule, p);
    ARRAY_EACH (p, &parts.quiet)
        *array_add(&list->quiet) = word_part(list, f, rule, *p);
    list_whole(list, f, rule);
    parts_release(&parts);
}

void problems_weigh(const struct figures *f, int source, const char *key, struct stake *out)
{
    struct problem_parts parts = {0};

    if (source == PROBLEM_OF_NOTE || !health_rules[source]->weigh)
        return;
    if (!health_rules[source]->split) {
        const struct problem whole = health_rules[source]->judge(f);

        health_rules[source]->weigh(f, &whole, out);
        return;
    }
    health_rules[source]->split(f, &parts);
    ARRAY_EACH (p, &parts.present) {
        LOCAL_NAMES names = {0};

        health_rules[source]->name_part(p, &names);
        if (strcmp(strbuf_text(&names.key), key) != 0)
            continue;
        health_rules[source]->weigh(f, p, out);
        break;
    }
    parts_release(&parts);
}

/* ---- notes ---- */

/* The key has only a hash of the status, which may be a customer's if status_path is wrong. */
static void add_change(struct problems *list, enum change_kind kind, const struct shop_change *c)
{
    uint64_t status = change_note_is_flood(c) ? 0 : c->status_key;
    struct alarm_part key =
        alarm_part("note/shop_changed/%d/%" PRIx64 "/%s", (int)kind, status, c->topic);
    struct alarm p;
    LOCAL_STRBUF what = {0};
    LOCAL_STRBUF end = {0};
    LOCAL_STRBUF remedy = {0};

    if (problems_find(list, key.text))
        return;
    change_note_add_what(kind, c, &what);
    strbuf_addf(&end, "This change of the shop no longer needs attention: %s", what.data);
    p = alarm_make(LEVEL_OK, "The shop has changed: %s", what.data);
    p.chat.id = ALARM_OF_PART;
    p.key = key.text;
    p.name = what.data;
    p.end = end.data;
    p.list = kind == CHANGE_NEW_STATUS ? LIST_OF_ROUTES : NULL;
    strbuf_adds(&remedy, change_note_repair(kind, c));
    if (kind == CHANGE_NEW_STATUS)
        command_add_hint(NULL, CHANGE_NOTE_HINT, &remedy);
    utf8_copy(p.remedy, sizeof(p.remedy), remedy.data);
    problems_add(list, &p);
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
        f->is_catching_up || f->state >= FLOW_STOPPED || figures_lack_recent_orders(f);
    if (notes_find(&f->health.notes, NOTE_SHOP_CHANGED))
        list_changes(list, &f->order_summary->changes);
}

/* ---- all sources ---- */

void problems_take(struct problems *list, const struct figures *f)
{
    problems_release(list);
    for (int rule = 0; rule < HEALTH_RULES; rule++) {
        list->is_blind[rule] = is_blind(f, rule);
        if (health_rules[rule]->split)
            list_parts(list, f, rule);
        else
            list_rule(list, f, rule);
        add_rest(list, rule);
    }
    list_notes(list, f);
}
