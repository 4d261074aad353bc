#include "monitor/health/finding.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/strbuf.h"
#include "base/utf8.h"
#include "text/plural.h"

struct health_finding finding_make(enum level level, const char *fmt, ...)
{
    struct health_finding f = {.level = level};
    va_list ap;

    va_start(ap, fmt);
    vsnprintf(f.text, sizeof(f.text), fmt, ap);
    va_end(ap);
    utf8_trim(f.text);
    utf8_copy(f.what, sizeof(f.what), f.text);
    return f;
}

void finding_name_tracker(struct health_finding *found, const struct figures *tracker)
{
    struct alarm_part text = finding_part("%s", found->text);

    found->tracker = tracker;
    snprintf(found->text, sizeof(found->text), "%.100s: %.600s", tracker->name, text.text);
    utf8_trim(found->text);
    if (found->remedy_at)
        found->remedy_at += strnlen(tracker->name, 100) + strlen(": ");
}

struct alarm_part finding_part(const char *fmt, ...)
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

static void add_waiting(const struct health_finding *found, struct strbuf *text)
{
    strbuf_adds(text, found->is_minimum ? ", at least " : ", ");
    strbuf_addf(text, "%s order%s", format_count(found->count).text,
                ONE_OR_MANY(found->count, " waits", "s wait"));
    if (*found->service)
        strbuf_adds(text, " for it");
}

void finding_add_extent(const struct figures *f, const struct health_finding *found,
                        struct text_buffer (*moment)(const struct figures *f, int64_t ms),
                        struct strbuf *out)
{
    if (found->since_ms && found->until_ms)
        add_period(moment(f, found->since_ms).text, moment(f, found->until_ms).text, out);
    else if (found->since_ms)
        strbuf_addf(out, " since %s", moment(f, found->since_ms).text);
    if (found->waits)
        add_waiting(found, out);
}

static void add_rest(const struct figures *f, struct health_finding *found, struct strbuf *text)
{
    finding_add_extent(f, found, local_moment, text);
    if (*found->cause)
        strbuf_addf(text, ": %s", found->cause);
    if (*found->remedy) {
        found->remedy_at = text->len;
        strbuf_addf(text, "; %s", found->remedy);
    }
}

static void warn_of_retention(const struct tracker_log *log, struct problem_words *w)
{
    static const char warning[] = "Kafka will soon delete the first: raise retention.ms";

    if (log->expiring_ms <= 0 || log->newest_ms - log->expiring_ms >= PROBLEM_RECENT_MS)
        return;
    if (w->remedy.len > 0)
        strbuf_adds(&w->remedy, "; ");
    strbuf_adds(&w->remedy, warning);
    if (w->chat.remedy)
        w->chat.remedy = warning;
}

static void keep(char part[FINDING_PART_SIZE], struct strbuf *words)
{
    utf8_copy(part, FINDING_PART_SIZE, strbuf_text(words));
    strbuf_release(words);
}

struct health_finding finding_of(const struct figures *f, int rule, const struct problem *p)
{
    struct health_finding found = {.level = p->level,
                                   .counts = p->counts,
                                   .at_once = p->at_once,
                                   .since_ms = p->since_ms,
                                   .until_ms = p->until_ms,
                                   .count = p->count,
                                   .waits = p->waits,
                                   .is_minimum = p->is_minimum,
                                   .is_halt = p->is_halt,
                                   .is_symptom = p->is_symptom,
                                   .is_repeat = p->is_repeat,
                                   .is_unjudged = p->is_unjudged,
                                   .is_absent = p->is_absent,
                                   .is_blind = p->is_blind};
    struct problem_words w = {0};
    LOCAL_STRBUF text = {0};

    if (p->is_absent)
        return found;
    health_rules[rule]->word(f, p, &w);
    if (p->is_halt && p->waits)
        warn_of_retention(&f->flow->log, &w);
    strbuf_adds(&text, strbuf_text(&w.what));
    keep(found.what, &w.what);
    keep(found.cause, &w.cause);
    keep(found.remedy, &w.remedy);
    found.chat = w.chat;
    utf8_copy(found.service, sizeof(found.service), w.service ? w.service : "");
    if (!w.is_plain)
        add_rest(f, &found, &text);
    utf8_copy(found.text, sizeof(found.text), strbuf_text(&text));
    return found;
}
