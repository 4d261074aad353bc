#include "monitor/health/alarm.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/strbuf.h"
#include "base/utf8.h"
#include "record/letters/fault.h"
#include "monitor/health/health.h"
#include "monitor/health/rule.h"
#include "text/plural.h"

struct alarm alarm_make(enum level level, const char *fmt, ...)
{
    struct alarm f = {.problem.level = level, .source = PROBLEM_OF_NOTE};
    va_list ap;

    va_start(ap, fmt);
    vsnprintf(f.text, sizeof(f.text), fmt, ap);
    va_end(ap);
    utf8_trim(f.text);
    utf8_copy(f.what, sizeof(f.what), f.text);
    utf8_copy(f.screen_text, sizeof(f.screen_text), f.text);
    return f;
}

void alarm_name_trackers(struct alarm *found, const char *names)
{
    struct alarm_part text = alarm_part("%s", found->text);
    size_t added = utf8_copy(found->trackers, sizeof(found->trackers), names) + strlen(": ");
    LOCAL_STRBUF for_screen = {0};

    strbuf_addf(&for_screen, "%s: %s", found->trackers, found->screen_text);
    utf8_copy(found->screen_text, sizeof(found->screen_text), for_screen.data);
    snprintf(found->text, sizeof(found->text), "%s: %s", found->trackers, text.text);
    found->screen_facts_len += added;
    if (found->remedy_at)
        found->remedy_at += added;
}

struct alarm_part alarm_part(const char *fmt, ...)
{
    struct alarm_part part;
    va_list ap;

    va_start(ap, fmt);
    vsnprintf(part.text, sizeof(part.text), fmt, ap);
    va_end(ap);
    utf8_trim(part.text);
    return part;
}

/* ---- the words of a problem ---- */

static struct text_buffer local_moment(const struct figures *f, int64_t ms)
{
    return figures_moment(f, ms, TO_MINUTES);
}

static void add_period(const char *since, const char *until, struct strbuf *text)
{
    if (strcmp(since, until) == 0)
        strbuf_addf(text, " at %s", since);
    else
        strbuf_addf(text, " from %s to %s", since, until);
}

/* A trace counts the orders that wait for a service. A tracker knows only its lag. */
static void add_waiting(const struct alarm *found, struct strbuf *text)
{
    strbuf_adds(text, found->problem.is_minimum ? ", at least " : ", ");
    strbuf_addf(text, "%s %s%s", format_count(found->problem.count).text,
                *found->service ? "order" : "record",
                ONE_OR_MANY(found->problem.count, " waits", "s wait"));
    if (*found->service)
        strbuf_adds(text, " for it");
}

void alarm_add_extent(const struct figures *f, const struct alarm *found,
                      struct text_buffer (*moment)(const struct figures *f, int64_t ms),
                      struct strbuf *out)
{
    if (found->problem.ends_ms)
        strbuf_addf(out, " until %s", moment(f, found->problem.ends_ms).text);
    else if (found->sum_since_ms)
        strbuf_addf(out, " since %s", moment(f, found->sum_since_ms).text);
    else if (found->problem.since_ms && found->problem.until_ms)
        add_period(moment(f, found->problem.since_ms).text, moment(f, found->problem.until_ms).text,
                   out);
    else if (found->problem.since_ms)
        strbuf_addf(out, " since %s", moment(f, found->problem.since_ms).text);
    if (found->problem.waits)
        add_waiting(found, out);
}

static void add_facts(const struct figures *f, const struct alarm *found, struct strbuf *text)
{
    alarm_add_extent(f, found, local_moment, text);
    if (*found->cause)
        strbuf_addf(text, ": %s", found->cause);
}

static void add_clause(struct strbuf *text, const char *clause)
{
    if (clause && *clause)
        strbuf_addf(text, "%s%s", text->len > 0 ? "; " : "", clause);
}

#define EXPIRING "Kafka will soon delete the oldest order: raise retention.ms"

static bool is_expiring(const struct figures *f, const struct problem *p)
{
    const struct tracker_log *log = &f->flow->log;
    bool is_pause = p->ends_ms > 0; /* it does not count the orders that wait */

    if (!p->is_halt || !(p->waits || is_pause))
        return false;
    return log->expiring_ms > 0 && log->newest_ms - log->expiring_ms < PROBLEM_RECENT_MS;
}

/* ---- for the screen ---- */

/* A cause may end with the remedy of a log line, of whatever version of the tracker. Returns the
 * length of the text before the first clause that has a command. */
static size_t find_logged_command(const char *text)
{
    static const char *const commands[] = {"tracker --", "kafka-consumer-groups "};
    size_t clause = 0;

    for (size_t at = 0; text[at]; at++) {
        if (text[at] == ';' && text[at + 1] == ' ')
            clause = at;
        for (size_t i = 0; clause > 0 && i < sizeof(commands) / sizeof(*commands); i++)
            if (strncmp(text + at, commands[i], strlen(commands[i])) == 0)
                return clause;
    }
    return strlen(text);
}

/* `text` is all that comes before the remedy. The keys come first, since the end may be cut off. */
static void word_for_screen(const struct figures *f, int rule, const struct problem *p,
                            const struct problem_words *w, const char *text, struct alarm *found)
{
    size_t len = find_logged_command(text);
    LOCAL_STRBUF out = {0};

    strbuf_add(&out, text, len);
    if (text[len])
        add_clause(&out, "[l] shows the log, where [Enter] shows a line's remedy");
    add_clause(&out, w->keys);
    add_clause(&out, w->screen_remedy ? w->screen_remedy : strbuf_text(&w->remedy));
    if (w->is_command_in_guide)
        add_clause(&out, alarm_part("see %.560s", health_guide(f, rule).text).text);
    if (is_expiring(f, p))
        add_clause(&out, EXPIRING);
    utf8_copy(found->screen_text, sizeof(found->screen_text), strbuf_text(&out));
    found->screen_facts_len = len;
    found->screen_hint = is_expiring(f, p) ? EXPIRING : w->keys;
}

/* ---- for the banner ---- */

static void word_for_banner(const struct figures *f, const struct problem *p,
                            struct problem_words *w)
{
    if (w->banner_remedy.len == 0)
        strbuf_adds(&w->banner_remedy,
                    w->screen_remedy ? w->screen_remedy : strbuf_text(&w->remedy));
    if (is_expiring(f, p))
        add_clause(&w->banner_remedy, EXPIRING);
}

void alarm_drop_commands(struct alarm *found)
{
    size_t len = find_logged_command(found->cause);
    LOCAL_STRBUF remedy = {0};

    if (found->cause[len])
        add_clause(&remedy, "the tracker's log has the remedy");
    add_clause(&remedy, found->banner_remedy);
    found->cause[len] = '\0';
    utf8_copy(found->remedy, sizeof(found->remedy), strbuf_text(&remedy));
}

/* ---- all words ---- */

static void keep(char part[ALARM_PART_SIZE], struct strbuf *words)
{
    utf8_copy(part, ALARM_PART_SIZE, strbuf_text(words));
    strbuf_release(words);
}

struct alarm alarm_of(const struct figures *f, int rule, const struct problem *p)
{
    struct alarm found = {.problem = *p, .source = rule};
    struct problem_words w = {0};
    LOCAL_STRBUF text = {0}, cause = {0};

    if (p->is_absent)
        return found;
    health_rules[rule]->word(f, p, &w);
    strbuf_adds(&text, strbuf_text(&w.what));
    keep(found.what, &w.what);
    quote_fill(strbuf_text(&w.cause), &w.quote, &cause);
    quote_release(&w.quote);
    keep(found.cause, &cause);
    keep(found.chat_text, &w.cause);
    found.sum_since_ms = w.sum_since_ms;
    found.sum_count = w.sum_count;
    found.chat = w.chat;
    found.list = w.list;
    found.about = w.about;
    found.fault = !w.fault && p->level == LEVEL_CRIT ? fault_of_kind(p->kind) : w.fault;
    keep(found.chat_redrive, &w.chat_redrive);
    utf8_copy(found.service, sizeof(found.service), w.service ? w.service : "");
    if (!w.is_plain)
        add_facts(f, &found, &text);
    word_for_screen(f, rule, p, &w, strbuf_text(&text), &found);
    word_for_banner(f, p, &w);
    keep(found.banner_remedy, &w.banner_remedy);
    if (is_expiring(f, p))
        add_clause(&w.remedy, EXPIRING);
    if (is_expiring(f, p) && w.chat.remedy)
        found.chat.remedy = EXPIRING;
    keep(found.remedy, &w.remedy);
    if (!w.is_plain && *found.remedy) {
        found.remedy_at = text.len;
        strbuf_addf(&text, "; %s", found.remedy);
    }
    utf8_copy(found.text, sizeof(found.text), strbuf_text(&text));
    return found;
}
