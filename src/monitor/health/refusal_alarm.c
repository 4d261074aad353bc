#include "monitor/health/refusal_alarm.h"

#include <string.h>
#include <sys/param.h>

#include "actions/inbox_commands.h"
#include "monitor/health/finding.h"
#include "record/cause.h"
#include "text/plural.h"

#define COMMAND_MAX 200 /* bytes; a longer one may not fit into the finding */
#define PLACES_MAX  10  /* more refusals never fit into such a command */

#define DETECT "if their format has changed, tracker --detect proposes settings"

const struct inbox_cause *refusal_alarm_cause(const struct figures *f, int64_t since_ms)
{
    for (size_t i = 0; completeness_can_judge(&f->completeness) && i < f->inbox->cause_count; i++) {
        const struct inbox_cause *c = &f->inbox->causes[i];

        for (size_t k = 0; k < c->open && c->refusals[k]->refused_ms >= since_ms; k++)
            if (!f->is_part || c->refusals[k]->journal == f->flow->number)
                return c;
    }
    return NULL;
}

int refusal_alarm_tracker(const struct figures *f)
{
    const struct inbox_cause *c = f->inbox->cause_count ? f->inbox->causes : NULL;

    for (size_t i = 1; c && i < c->open; i++)
        if (c->refusals[i]->journal != c->refusals[0]->journal)
            return -1;
    return c ? c->refusals[0]->journal : -1;
}

struct text_buffer refusal_alarm_open(const struct figures *f, const struct inbox_cause *named)
{
    int64_t count = f->inbox->open - (named ? (int64_t)named->open : 0);
    const char *verb = !f->inbox->is_complete ? "may be" : ONE_OR_MANY(count, "is", "are");

    if (count == 0)
        return (struct text_buffer){""};
    return format_text("; %s %s refusal%s %s open%s", format_count(count).text,
                       named ? "more" : "older", PLURAL_S(count), verb,
                       !named ? ""
                              : ONE_OR_MANY(count, " with another cause", " with other causes"));
}

static bool offers_redrive(const struct figures *f, const struct inbox_cause *c, bool is_for_chat,
                           struct strbuf *out)
{
    if (c->is_shape || c->refusals[0]->is_foreign || f->flow->log.dlq_lost_ms >= c->first_ms)
        return false;
    if (is_for_chat && (c->open > PLACES_MAX || !inbox_add_redrive_by_places(f->inbox, c, out)))
        return false;
    if (!is_for_chat && !inbox_add_redrive(f->inbox, c, out))
        return false;
    /* --check would replace a | in the command. */
    return out->len <= COMMAND_MAX && !strchr(out->data, '|');
}

/* A changed format has many causes, so the command names none. */
static struct alarm_part advise_on_format(const struct figures *f)
{
    LOCAL_STRBUF command = {0};

    command_print(f->inbox->commands.invocation, "producer", "--redrive --skip-outdated", &command);
    return finding_part(DETECT ", and %s sends them again", command.data);
}

static struct alarm_part advise(const struct figures *f, const struct inbox_cause *c,
                                bool is_for_chat)
{
    const struct refusal *example = c->refusals[0];
    LOCAL_STRBUF command = {0};
    bool can_resend = offers_redrive(f, c, is_for_chat, &command);
    bool runs_command = strcmp(f->flow->log.kind, "command") == 0;

    if (example->is_by_handler && can_resend)
        return finding_part("once that is corrected%s, %s sends them again",
                            runs_command ? " (restart the tracker for new code)" : "",
                            command.data);
    if (example->is_unread && !example->is_by_handler && 2 * f->minute.dlq > f->minute.received)
        return can_resend ? advise_on_format(f) : finding_part(DETECT);
    return finding_part("monitor --refused %slists them",
                        f->inbox->cause_count > 1 ? "--by-cause " : "");
}

/* Adds the cause and the remedy to an alarm that has the rest. `others` follows the cause. */
static struct health_finding explain(const struct figures *f, const struct inbox_cause *c,
                                     struct alarm alarm, const char *others)
{
    const struct refusal *example = c->refusals[0];
    const char *speaker = example->is_by_handler ? "your software says: "
                          : example->is_unread   ? "not an order: "
                                                 : "";
    struct alarm_part cause = finding_part(
        "%s%s%s%s", speaker, c->text, inbox_cause_varies(c) ? " (" CAUSE_LEGEND ")" : "", others);
    struct alarm_part remedy = advise(f, c, false);
    struct alarm_part chat_remedy = advise(f, c, true);

    alarm.service = example->refused_by ? c->service : NULL;
    alarm.cause = cause.text;
    alarm.remedy = remedy.text;
    if (example->is_by_handler)
        alarm.chat_remedy = chat_remedy.text;
    return finding_alarm(f, alarm);
}

static struct health_finding describe(const struct figures *f, const struct inbox_cause *c,
                                      enum level level, bool is_over, const char *others)
{
    bool is_traced = c->refusals[0]->refused_by != NULL;
    int64_t count = is_traced ? (int64_t)c->open : c->orders;
    LOCAL_STRBUF what = {0};

    strbuf_addf(&what, "%s %s%s", format_count(count).text, is_traced ? "record" : "order",
                PLURAL_S(count));
    if (count != (int64_t)c->open) /* the inbox counts each refused event */
        strbuf_addf(&what, " (%s events)", format_count((int64_t)c->open).text);
    strbuf_addf(&what, " %s refused",
                is_over ? (ONE_OR_MANY(count, "was", "were"))
                        : (ONE_OR_MANY(count, "has been", "have been")));
    if (c->service && (is_traced || f->inbox->has_several_services))
        strbuf_addf(&what, " by %s", c->service);
    return explain(f, c,
                   (struct alarm){.level = level,
                                  .what = what.data,
                                  .since_ms = MIN(c->first_ms, f->now_ms),
                                  .until_ms = is_over ? c->latest_ms : 0,
                                  .count = count},
                   others);
}

struct health_finding refusal_alarm(const struct figures *f, const struct inbox_cause *c,
                                    enum level level, bool is_over)
{
    return describe(f, c, level, is_over, refusal_alarm_open(f, c).text);
}

struct health_finding refusal_alarm_of_cause(const struct figures *f, const struct inbox_cause *c,
                                             enum level level)
{
    return describe(f, c, level, false, "");
}

static bool has_open_between(const struct inbox *s, int64_t from_ms, int64_t to_ms)
{
    ARRAY_EACH (r, &s->refusals) {
        if (refusal_is_open(*r) && (*r)->refused_ms >= from_ms && (*r)->first_ms <= to_ms)
            return true;
    }
    return false;
}

struct health_finding refusal_alarm_overdue(const struct figures *f, struct health_finding quiet)
{
    const struct inbox *s = f->inbox;
    int64_t limit_ms = f->settings->refused_warn_ms;
    const struct inbox_cause *oldest = s->causes;
    struct text_buffer what;
    struct health_finding unknown = quiet.level == LEVEL_OK ? finding_partial() : quiet;
    int64_t count = 0;

    if (!limit_ms || f->is_part)
        return quiet;
    if (!s->open || f->now_ms - s->oldest_ms < limit_ms)
        return !completeness_can_judge(&f->completeness) || f->completeness.is_recent_only ? unknown
                                                                                           : quiet;
    /* A line that was not read may have closed them. */
    if (!completeness_can_judge(&f->completeness) ||
        !has_open_between(s, f->completeness.hole_until_ms, f->now_ms - limit_ms))
        return unknown;
    while (oldest->first_ms != s->oldest_ms)
        oldest++;
    for (size_t i = 0; i < oldest->open; i++)
        count += f->now_ms - oldest->refusals[i]->first_ms >= limit_ms;
    what = format_text("%s refusal%s been open for more than %s", format_count(count).text,
                       ONE_OR_MANY(count, " has", "s have"), format_wait(limit_ms).text);
    return explain(f, oldest,
                   (struct alarm){.level = LEVEL_WARN, .what = what.text, .count = count},
                   refusal_alarm_open(f, oldest).text);
}
