/* A phone shows the first line of a message, so that line says what has happened:
 *
 *   title    the most important news, and the verdict's word
 *   lines    the details of that news, open refusals, other news, what is still open, notes, who
 *            helps
 *   footer   whose verdict it is, and how it has changed */

#include "monitor/notify/chat_message.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/strbuf.h"
#include "monitor/health/alarm.h"
#include "monitor/health/health.h"
#include "monitor/notify/chat_words.h"
#include "monitor/notify/file_names.h"
#include "text/plural.h"

static const char *const signs[LEVELS] = {"🟢", "⚪", "🟡", "🔴"};

/* What a message is made from. */
struct draft {
    struct chat_message *message;
    const struct figures *figures;
    const struct announcer *announcer;
    ARRAY(const struct episode *) episodes; /* the most important first */
    const struct episode *lead;             /* that of the title; or NULL */
};

static struct chat_line *add_line(struct chat_message *m, const char *label, const char *text)
{
    LOCAL_STRBUF whole = {0};
    struct chat_line *line = array_add(&m->lines);

    strbuf_addf(&whole, "%s%s%s", label, *label ? ": " : "", text);
    line->text = arena_strdup(&m->arena, strbuf_text(&whole));
    return line;
}

static void begin(struct chat_message *m, const struct figures *f, struct chat_sender from)
{
    const char *topic = *f->flow->topic ? f->flow->topic : f->settings->topic;
    struct alarm_part name = alarm_part("%s on %s", f->services ? "trace" : topic, from.host);
    LOCAL_STRBUF url = {0};

    chat_message_release(m);
    m->name = arena_strdup(&m->arena, name.text);
    if (!*from.page_url)
        return;
    /* The page finds its files and routes relative to its address. */
    strbuf_adds(&url, from.page_url);
    if (url.data[url.len - 1] != '/')
        strbuf_addc(&url, '/');
    m->page_url = arena_strdup(&m->arena, url.data);
}

/* ---- the verdict ---- */

/* The end of a problem that keeps coming back is held back. Until then, it is not named at all. Nor
 * is one that its rule only remembers. */
static bool is_still_open(const struct announcer *h, const struct episode *e)
{
    if (e->sighting == SEEN_GONE && e->gone_ms >= h->hold_ms)
        return false;
    return e->is_open && !(e->sighting == SEEN_REPEAT && e->alarm.problem.until_ms > 0);
}

/* An incident may leave the verdict OK, but must not look like good news. */
static enum level look_of(const struct announcer *h)
{
    enum level level = h->last.level;

    ARRAY_EACH (e, &h->episodes) {
        if (h->last.level == LEVEL_OK && is_still_open(h, e))
            level = LEVEL_WARN;
        if (e->news == NEWS_UNREPORTED)
            level = MAX(level, LEVEL_UNKNOWN);
    }
    return level;
}

static void add_footer(const struct announcement *a, struct strbuf *out)
{
    strbuf_addf(out, " is %s%s", a->level == a->previous ? "still " : "", level_names[a->level]);
    if (a->level != a->previous && a->previous_ms >= 0)
        strbuf_addf(out, " after %s of %s", format_wait(a->previous_ms).text,
                    level_names[a->previous]);
    strbuf_addc(out, '.');
    if (a->missed > 0)
        strbuf_addf(out, " %d earlier message%s could not be delivered.", a->missed,
                    PLURAL_S(a->missed));
}

static void say_verdict(struct chat_message *m, const struct announcer *h)
{
    const struct announcement *a = &h->last;
    bool is_still = a->level == a->previous && a->level != LEVEL_OK;
    struct text_buffer tag =
        format_text(" (%s%s)", is_still ? "still " : "", level_names[a->level]);
    enum level look = look_of(h);
    LOCAL_STRBUF says = {0};

    m->sign = signs[look];
    m->tag = look == a->level ? arena_strdup(&m->arena, tag.text) : "";
    add_footer(a, &says);
    m->says = arena_strdup(&m->arena, says.data);
    m->verdict = a->level;
    m->previous_verdict = a->previous;
}

/* ---- which problem comes first ---- */

static bool is_bad_news(const struct episode *e)
{
    return e->news < NEWS_OVER;
}

/* A chat has room for only a few lines. Each source gets one before any gets its second, so that
 * twenty causes of refusals do not displace an incident. */
static int most_important_first(const void *left, const void *right)
{
    const struct episode *a = *(const struct episode *const *)left;
    const struct episode *b = *(const struct episode *const *)right;
    int a_group = MAX((int)a->news, NEWS_GREW), b_group = MAX((int)b->news, NEWS_GREW);

    if (a_group != b_group)
        return COMPARE(a_group, b_group);
    if (a->rank != b->rank)
        return COMPARE(a->rank, b->rank);
    if (a->alarm.problem.level != b->alarm.problem.level)
        return COMPARE(b->alarm.problem.level, a->alarm.problem.level);
    return a->source != b->source ? COMPARE(a->source, b->source) : strcmp(a->key, b->key);
}

/* Returns the problem because of which the verdict is not OK, or NULL. It may never have had a
 * message, as when a rule only remembers for 15 minutes what is over. */
static const struct episode *find_cause_of_verdict(const struct draft *d)
{
    enum level verdict = d->announcer->last.level;
    const struct episode *repeat = NULL;

    ARRAY_EACH (each, &d->episodes) {
        const struct episode *e = *each;

        if (verdict == LEVEL_OK || e->alarm.problem.level != verdict)
            continue;
        if (e->sighting == SEEN_PRESENT && e->is_open)
            return e;
        if (e->sighting == SEEN_REPEAT && !repeat)
            repeat = e;
    }
    return repeat;
}

/* Returns the worst news, or else the first end, or NULL. */
static const struct episode *find_top_news(const struct draft *d)
{
    const struct episode *top = NULL;

    ARRAY_EACH (each, &d->episodes) {
        const struct episode *e = *each;

        if (e->news == NEWS_NONE)
            continue;
        if (!top || (is_bad_news(e) && e->alarm.problem.level > top->alarm.problem.level))
            top = e;
    }
    return top;
}

static const struct episode *find_lead(const struct draft *d)
{
    const struct announcement *a = &d->announcer->last;
    const struct episode *cause = find_cause_of_verdict(d);
    const struct episode *top = find_top_news(d);

    if (!top)
        return cause;
    if (a->level == LEVEL_CRIT && top->news == NEWS_OVER) /* it would read like a recovery */
        return cause;
    if (!cause || a->level <= a->previous)
        return top;
    return is_bad_news(top) && top->alarm.problem.level >= a->level ? top : cause;
}

/* ---- the title ---- */

static bool has_open(const struct announcer *h)
{
    ARRAY_EACH (e, &h->episodes) {
        if (is_still_open(h, e))
            return true;
    }
    return false;
}

/* For a change of the verdict without any problem to name. The lines have those that are open. */
static const char *title_of_verdict(const struct announcer *h)
{
    if (h->last.level == LEVEL_CRIT && h->last.previous == LEVEL_CRIT)
        return "A critical problem remains";
    if (h->last.level != LEVEL_OK)
        return "The verdict has changed";
    return has_open(h) ? "The alarms have ended, but a problem is still open" : "Things work again";
}

/* The orders of an incident and refused orders may still need care after the end. */
static void add_link(struct chat_message *m, const struct episode *e, struct chat_line *line)
{
    bool needs_care = e->source == HEALTH_INCIDENTS || e->source == HEALTH_DLQ;
    LOCAL_STRBUF link = {0};

    if (!m->page_url || !*e->list || (e->news == NEWS_OVER && !needs_care))
        return;
    strbuf_addf(&link, "%s%s", m->page_url, e->list);
    line->link = arena_strdup(&m->arena, link.data);
    line->link_label = "Open the list";
}

static void word_episode(const struct figures *f, const struct episode *e, struct strbuf *headline,
                         struct strbuf *details)
{
    if (e->news == NEWS_OVER) {
        chat_words_add_end(f, e, headline);
    } else if (e->news == NEWS_UNREPORTED) {
        strbuf_adds(headline, "No longer reported, but perhaps not solved: ");
        chat_words_add_name(f, e, headline);
    } else {
        chat_words_of_problem(f, e, headline, details);
    }
}

static void add_lead(const struct draft *d)
{
    struct chat_message *m = d->message;
    const struct episode *e = d->lead;
    LOCAL_STRBUF title = {0};
    LOCAL_STRBUF details = {0};
    struct chat_line line = {0};

    if (!e) {
        m->title = title_of_verdict(d->announcer);
        return;
    }
    if (e->news == NEWS_NONE && m->previous_verdict == LEVEL_CRIT && m->verdict == LEVEL_WARN)
        strbuf_adds(&title, "No longer critical: ");
    word_episode(d->figures, e, &title, &details);
    m->title = arena_strdup(&m->arena, strbuf_text(&title));
    line.text = arena_strdup(&m->arena, strbuf_text(&details));
    add_link(m, e, &line);
    if (*line.text || line.link)
        *array_add(&m->lines) = line;
}

/* ---- the lines ---- */

/* The alarm about refusals ends when no new ones come. That has not repaired their orders. */
static bool leaves_refusals(const struct figures *f, const struct episode *e)
{
    return e->news == NEWS_OVER && e->source == HEALTH_DLQ && f->inbox->open > 0;
}

static void add_refusals(const struct draft *d)
{
    const struct inbox *box = d->figures->inbox;
    struct chat_message *m = d->message;
    bool sounds_settled = m->verdict == LEVEL_OK;
    LOCAL_STRBUF text = {0};
    LOCAL_STRBUF link = {0};
    struct chat_line *line;

    ARRAY_EACH (e, &d->episodes)
        sounds_settled |= leaves_refusals(d->figures, *e);
    if (!sounds_settled || box->open == 0)
        return;
    strbuf_addf(&text, "%s refusal%s, which somebody has to send again or dismiss",
                format_count(box->open).text, PLURAL_S(box->open));
    line = add_line(m, box->is_complete ? "Still open" : "Possibly still open", text.data);
    if (!m->page_url)
        return;
    strbuf_addf(&link, "%s" LIST_OF_REFUSED "&open", m->page_url);
    line->link = arena_strdup(&m->arena, link.data);
    line->link_label = "Open the list";
}

static struct text_buffer label_of(const struct figures *f, const struct episode *e)
{
    const char *level =
        e->alarm.problem.level == LEVEL_OK ? "Problem" : level_names[e->alarm.problem.level];

    if (e->news == NEWS_UNREPORTED || leaves_refusals(f, e))
        return (struct text_buffer){""};
    if (e->news == NEWS_OVER)
        return format_text("Resolved");
    return format_text("%s%s", e->news == NEWS_WORSE ? "Now " : "", level);
}

static void add_episode(const struct draft *d, const struct episode *e)
{
    LOCAL_STRBUF text = {0};
    LOCAL_STRBUF details = {0};
    struct chat_line *line;

    word_episode(d->figures, e, &text, &details);
    if (details.len > 0)
        strbuf_addf(&text, ". %s", details.data);
    line = add_line(d->message, label_of(d->figures, e).text, strbuf_text(&text));
    line->is_news = true;
    add_link(d->message, e, line);
}

static void add_open(const struct draft *d, const struct episode *e)
{
    LOCAL_STRBUF name = {0};

    chat_words_add_name(d->figures, e, &name);
    add_line(d->message, e->sighting == SEEN_HIDDEN ? "Cannot be checked now" : "Still open",
             strbuf_text(&name));
}

static bool is_joint(const struct episode *e)
{
    return e->alarm.is_joint;
}

/* A trouble that begins at one tracker and spreads to others has an episode of that tracker, and
 * one of all. A message has only the one that says what holds now. */
static bool is_said_by(const struct episode *e, const struct episode *other)
{
    if (e->source != other->source || is_joint(e) == is_joint(other))
        return false;
    if (e->news == NEWS_OVER)
        return is_joint(other) && other->news == NEWS_OVER && e->id == other->id;
    return e->news == NEWS_NONE && e->sighting != SEEN_PRESENT && other->sighting == SEEN_PRESENT;
}

static bool is_said_by_any(const struct announcer *h, const struct episode *e)
{
    ARRAY_EACH (other, &h->episodes) {
        if (is_said_by(e, other))
            return true;
    }
    return false;
}

static void add_episodes(const struct draft *d)
{
    const struct episode *cause = find_cause_of_verdict(d);

    ARRAY_EACH (each, &d->episodes) {
        const struct episode *e = *each;

        if (e == d->lead)
            continue;
        if (e->news != NEWS_NONE || (e == cause && !e->is_open))
            add_episode(d, e);
        else if (is_still_open(d->announcer, e))
            add_open(d, e);
    }
}

/* The two notes that are problems have had their lines. */
static void add_notes(struct chat_message *m, const struct figures *f)
{
    const struct notes *notes = &f->health.notes;

    for (const struct alarm *n = notes->items; n < notes->items + notes->count; n++) {
        const struct note_rule *rule = &note_rules[n->problem.kind];
        LOCAL_STRBUF text = {0};

        if (!rule->is_doubt || n->problem.kind == NOTE_INCIDENT ||
            n->problem.kind == NOTE_SHOP_CHANGED)
            continue;
        file_names_shorten(f, rule->chat_text ? rule->chat_text : n->chat_text, &text);
        add_line(m, "Note", strbuf_text(&text));
    }
}

/* The verdict is right, but an all-clear must not hide what may become the next alarm. */
static void add_quota(struct chat_message *m, const struct figures *f)
{
    const struct figures *holder = figures_holder(f);

    if (m->verdict == LEVEL_OK && holder && holder->liveness.hold.reason == HOLD_QUOTA)
        add_line(m, "Note", "Some orders wait at the moment, because of the endpoint's quota");
}

void chat_message_of_news(struct chat_message *m, const struct announcer *h,
                          const struct figures *f, struct chat_sender from)
{
    struct draft d = {.message = m, .figures = f, .announcer = h};

    ARRAY_EACH (e, &h->episodes) {
        if (!is_said_by_any(h, e))
            *array_add(&d.episodes) = e;
    }
    array_sort(&d.episodes, most_important_first);
    d.lead = find_lead(&d);

    begin(m, f, from);
    say_verdict(m, h);
    add_lead(&d);
    add_refusals(&d);
    add_episodes(&d);
    add_quota(m, f);
    add_notes(m, f);
    if (f->settings->contact && (has_open(h) || m->verdict != LEVEL_OK))
        add_line(m, "Who helps", f->settings->contact);
    free(d.episodes.items);
}

void chat_message_of_test(struct chat_message *m, const struct figures *f, struct chat_sender from)
{
    begin(m, f, from);
    m->sign = "🔔";
    m->title = "This is a test message";
    m->tag = "";
    m->says = arena_strdup(&m->arena, format_text(" is %s.", level_names[f->health.level]).text);
    m->verdict = m->previous_verdict = f->health.level;
    add_line(m, "", "Problems will be reported here when they begin and when they end.");
}

void chat_message_release(struct chat_message *m)
{
    free(m->lines.items);
    arena_release(&m->arena);
    *m = (struct chat_message){0};
}
