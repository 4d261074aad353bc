#include "monitor/health/finding.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/strbuf.h"
#include "base/utf8.h"
#include "text/plural.h"

#define QUARTER_MS (INT64_C(15) * 60 * 1000)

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

struct health_finding finding_unjudged(struct health_finding found)
{
    found.is_unjudged = true;
    return found;
}

struct health_finding finding_partial(void)
{
    return finding_make(LEVEL_UNKNOWN, "known when the history is read");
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

/* Orders still arrive while the tracker has ended or cannot write its log. */
const char *finding_at_least(const struct figures *f)
{
    return f->lag.is_outdated || (f->state >= FLOW_STOPPED && !f->is_part) ? "at least " : "";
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

static void add_time(const struct figures *f, const struct alarm *a, struct strbuf *text)
{
    struct text_buffer since = figures_moment(f, a->since_ms, TO_MINUTES);
    struct text_buffer until = figures_moment(f, a->until_ms, TO_MINUTES);

    if (!a->until_ms)
        strbuf_addf(text, " since %s", since.text);
    else if (strcmp(since.text, until.text) == 0)
        strbuf_addf(text, " at %s", since.text);
    else
        strbuf_addf(text, " from %s to %s", since.text, until.text);
}

static void add_text(const struct figures *f, const struct alarm *a, struct strbuf *text)
{
    strbuf_adds(text, a->what);
    if (a->since_ms)
        add_time(f, a, text);
    if (a->waits)
        strbuf_addf(text, ", %s%s order%s%s", a->is_minimum ? "at least " : "",
                    format_count(a->count).text, ONE_OR_MANY(a->count, " waits", "s wait"),
                    a->service ? " for it" : "");
    if (a->cause && *a->cause)
        strbuf_addf(text, ": %s", a->cause);
}

static void keep_parts(struct health_finding *found, const struct alarm *a)
{
    utf8_copy(found->what, sizeof(found->what), a->what);
    utf8_copy(found->cause, sizeof(found->cause), a->cause ? a->cause : "");
    utf8_copy(found->remedy, sizeof(found->remedy), a->remedy);
    utf8_copy(found->service, sizeof(found->service), a->service ? a->service : "");
    utf8_copy(found->chat_remedy, sizeof(found->chat_remedy), a->chat_remedy ? a->chat_remedy : "");
    found->until_ms = a->until_ms;
    found->count = a->count;
    found->waits = a->waits;
    found->is_minimum = a->is_minimum;
}

static bool is_expiring(const struct tracker_log *log)
{
    return log->expiring_ms > 0 && log->newest_ms - log->expiring_ms < QUARTER_MS;
}

struct health_finding finding_alarm(const struct figures *f, struct alarm alarm)
{
    struct health_finding found = {
        .level = alarm.level, .since_ms = alarm.since_ms, .is_halt = alarm.waits && !alarm.service};
    LOCAL_STRBUF remedy = {0};
    LOCAL_STRBUF text = {0};

    strbuf_adds(&remedy, alarm.remedy ? alarm.remedy : "");
    if (found.is_halt) {
        alarm.waits =
            f->lag.messages > 0 && !f->services; /* a trace's lag keeps no order waiting */
        alarm.count = alarm.waits ? f->lag.messages : 0;
        alarm.is_minimum = alarm.waits && *finding_at_least(f);
        if (alarm.waits && is_expiring(&f->flow->log))
            strbuf_addf(&remedy, "%sKafka will soon delete the first: raise retention.ms",
                        remedy.len ? "; " : "");
    }
    alarm.remedy = strbuf_text(&remedy);
    keep_parts(&found, &alarm);
    add_text(f, &alarm, &text);
    if (remedy.len > 0) {
        found.remedy_at = text.len;
        strbuf_addf(&text, "; %s", remedy.data);
    }
    utf8_copy(found.text, sizeof(found.text), text.data);
    return found;
}

void finding_add_for_chat(const struct health_finding *found, struct strbuf *out)
{
    if (!*found->chat_remedy) {
        strbuf_adds(out, found->text);
        return;
    }
    strbuf_add(out, found->text, strnlen(found->text, found->remedy_at));
    strbuf_addf(out, "; %s", found->chat_remedy);
}
