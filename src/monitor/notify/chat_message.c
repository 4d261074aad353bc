#include "monitor/notify/chat_message.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/strbuf.h"
#include "monitor/health/finding.h"
#include "monitor/health/health.h"
#include "text/plural.h"

static const char *const signs[LEVELS] = {"🟢", "⚪", "🟡", "🔴"};

static struct chat_line *add_line(struct chat_message *m, const char *label, const char *text)
{
    LOCAL_STRBUF whole = {0};
    struct chat_line *line = array_add(&m->lines);

    strbuf_addf(&whole, "%s: %s", label, text);
    line->text = arena_strdup(&m->arena, whole.data);
    return line;
}

/* ---- the headline ---- */

static void begin(struct chat_message *m, const struct figures *f, struct chat_sender from)
{
    const char *topic = *f->flow->topic ? f->flow->topic : f->settings->topic;
    struct alarm_part name = finding_part("%s on %s", f->services ? "trace" : topic, from.host);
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

/* An incident may leave the verdict OK, but must not look like good news. */
static const char *sign_of(const struct announcer *h)
{
    enum level level = h->last.level;

    ARRAY_EACH (e, &h->episodes) {
        if (h->last.level == LEVEL_OK && e->is_open)
            level = LEVEL_WARN;
        if (e->news == NEWS_UNREPORTED)
            level = MAX(level, LEVEL_UNKNOWN);
    }
    return signs[level];
}

static void add_summary(const struct announcer *h, struct strbuf *out)
{
    int counts[NEWS_NONE + 1] = {0};
    int began, worse;

    ARRAY_EACH (e, &h->episodes)
        counts[e->news]++;
    began = counts[NEWS_BEGAN];
    worse = counts[NEWS_WORSE] + counts[NEWS_WIDENED] + counts[NEWS_GREW];
    if (began > 0)
        strbuf_addf(out, " has %d new problem%s.", began, PLURAL_S(began));
    else if (worse > 0)
        strbuf_addf(out, " has %d problem%s that got worse.", worse, PLURAL_S(worse));
    else if (counts[NEWS_OVER] > 0)
        strbuf_addf(out, " has %d problem%s fewer.", counts[NEWS_OVER],
                    PLURAL_S(counts[NEWS_OVER]));
    else
        strbuf_adds(out, " has stopped reporting a problem.");
}

static void add_headline(const struct announcer *h, struct strbuf *out)
{
    const struct announcement *a = &h->last;

    if (a->level == a->previous) {
        add_summary(h, out);
        if (a->level != LEVEL_OK)
            strbuf_addf(out, " The verdict is still %s.", level_names[a->level]);
    } else if (a->previous_ms < 0) {
        strbuf_addf(out, " is %s.", level_names[a->level]);
    } else {
        strbuf_addf(out, " is %s after %s of %s.", level_names[a->level],
                    format_wait(a->previous_ms).text, level_names[a->previous]);
    }
    if (a->missed > 0)
        strbuf_addf(out, " %d earlier message%s could not be delivered.", a->missed,
                    PLURAL_S(a->missed));
}

/* ---- the problems ---- */

static struct text_buffer label_of(const struct episode *e)
{
    const char *level = e->level == LEVEL_OK ? "Problem" : level_names[e->level];

    switch (e->news) {
    case NEWS_BEGAN:
        if (e->calm_ms)
            return format_text("%s again (its end must now last %s)", level,
                               format_wait(e->calm_ms).text);
        return format_text("%s", level);
    case NEWS_WORSE:
        return format_text("Now %s", level);
    case NEWS_WIDENED:
        return format_text("%s, has spread", level);
    case NEWS_GREW:
        return format_text("%s, grown tenfold", level);
    case NEWS_OVER:
        return format_text("Over");
    case NEWS_UNREPORTED:
        return format_text("No longer reported, but it may go on");
    case NEWS_NONE:
        break;
    }
    return format_text("Still open");
}

/* The orders of an incident and refused orders may still need care after the end. */
static bool has_link(const struct episode *e)
{
    if (e->news == NEWS_NONE || !*e->list)
        return false;
    return e->is_open || e->source == HEALTH_INCIDENTS || e->source == HEALTH_DLQ;
}

static void add_episode(struct chat_message *m, const struct episode *e)
{
    struct chat_line *line = add_line(m, label_of(e).text, e->news < NEWS_OVER ? e->text : e->name);
    LOCAL_STRBUF link = {0};

    line->is_news = e->news != NEWS_NONE;
    if (!m->page_url || !has_link(e))
        return;
    strbuf_addf(&link, "%s%s", m->page_url, e->list);
    line->link = arena_strdup(&m->arena, link.data);
    line->link_label = "Open the list";
}

/* A chat has room for only a few lines. Each source gets one before any gets its second, so that
 * twenty causes of refusals do not displace an incident. */
static int most_important_first(const void *left, const void *right)
{
    const struct episode *a = left, *b = right;
    int a_group = MAX((int)a->news, NEWS_GREW), b_group = MAX((int)b->news, NEWS_GREW);

    if (a_group != b_group)
        return COMPARE(a_group, b_group);
    if (a->rank != b->rank)
        return COMPARE(a->rank, b->rank);
    if (a->level != b->level)
        return COMPARE(b->level, a->level);
    return a->source != b->source ? COMPARE(a->source, b->source) : strcmp(a->key, b->key);
}

/* Returns true if a problem is open. */
static bool add_episodes(struct chat_message *m, const struct announcer *h, const struct figures *f)
{
    ARRAY(struct episode) named = {0}; /* they borrow their texts */
    bool has_guide[PROBLEM_SOURCES] = {[PROBLEM_OF_NOTE] = true};
    bool has_open = false;

    ARRAY_EACH (e, &h->episodes) {
        if (e->is_open || e->news != NEWS_NONE)
            *array_add(&named) = *e;
        has_open = has_open || e->is_open;
    }
    array_sort(&named, most_important_first);
    ARRAY_EACH (e, &named) {
        if (e->news != NEWS_NONE)
            add_episode(m, e);
    }
    ARRAY_EACH (e, &named) {
        if (e->news < NEWS_OVER && !has_guide[e->source]) {
            add_line(m, "See", health_guide(f, e->source).text);
            has_guide[e->source] = true;
        }
    }
    ARRAY_EACH (e, &named) {
        if (e->news == NEWS_NONE)
            add_episode(m, e);
    }
    free(named.items);
    return has_open;
}

static bool has_problem_at(const struct announcer *h, enum level level)
{
    ARRAY_EACH (e, &h->episodes) {
        if (e->is_open && e->announced_level >= level)
            return true;
    }
    return false;
}

/* Names the finding behind a verdict that no problem explains. */
static void add_reason(struct chat_message *m, const struct announcer *h, const struct figures *f)
{
    const struct health_finding *worst = &f->health.findings[f->health.ranking[0]];
    LOCAL_STRBUF text = {0};

    if (h->last.level < LEVEL_WARN || worst->level != h->last.level)
        return;
    if (has_problem_at(h, worst->level))
        return;
    finding_add_for_chat(worst, &text);
    add_line(m, level_names[worst->level], strbuf_text(&text));
}

/* The two notes that are problems have had their lines. */
static void add_notes(struct chat_message *m, const struct notes *notes)
{
    for (const struct note *n = notes->items; n < notes->items + notes->count; n++)
        if (note_rules[n->kind].is_doubt && n->kind != NOTE_INCIDENT &&
            n->kind != NOTE_SHOP_CHANGED)
            add_line(m, "Note", n->text);
}

void chat_message_of_news(struct chat_message *m, const struct announcer *h,
                          const struct figures *f, struct chat_sender from)
{
    LOCAL_STRBUF says = {0};
    bool has_open;

    begin(m, f, from);
    add_headline(h, &says);
    m->says = arena_strdup(&m->arena, says.data);
    m->sign = sign_of(h);
    m->verdict = h->last.level;
    m->previous_verdict = h->last.previous;
    has_open = add_episodes(m, h, f);
    add_reason(m, h, f);
    add_notes(m, &f->health.notes);
    if (f->settings->contact && (has_open || m->verdict != LEVEL_OK))
        add_line(m, "Who helps", f->settings->contact);
}

void chat_message_of_test(struct chat_message *m, const struct figures *f, struct chat_sender from)
{
    begin(m, f, from);
    m->says = " sends a test message.";
    m->sign = "🔔";
    m->verdict = m->previous_verdict = f->health.level;
    add_line(m, "Test", "problems and their ends will be reported here");
}

void chat_message_release(struct chat_message *m)
{
    free(m->lines.items);
    arena_release(&m->arena);
    *m = (struct chat_message){0};
}
