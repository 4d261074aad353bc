/* Has a change of the settings kept orders from the handler? No other rule would notice, because
 * the tracker works well. The rule is absent while it finds nothing. */

#include <string.h>

#include "monitor/health/rules/shared.h"
#include "text/format.h"
#include "text/plural.h"

enum kind { ONLY_SIMULATED, OTHER_TOPIC };

/* Returns the topic of the journal's newest line if the tracker reads another one, or else NULL.
 * That ends with the first record of the new topic, so a change on purpose is not reported for
 * ever. */
static const char *former_topic(const struct figures *tracker)
{
    const struct partition *newest = figures_newest_partition(tracker, NULL);
    const char *topic = figures_topic_of(tracker);

    return topic && newest && strcmp(newest->topic, topic) != 0 ? newest->topic : NULL;
}

/* Returns the first tracker that has this kind of problem, or NULL. */
static const struct figures *find_tracker(const struct figures *f, enum kind kind)
{
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++)
        if (kind == ONLY_SIMULATED ? t->flow->log.only_simulated > 0 : former_topic(t) != NULL)
            return t;
    return NULL;
}

static struct problem judge(const struct figures *f)
{
    for (enum kind kind = ONLY_SIMULATED; kind <= OTHER_TOPIC; kind++)
        if (find_tracker(f, kind))
            return problem_alarm((int)kind, LEVEL_WARN, 0);
    return PROBLEM_ABSENT;
}

/* ---- in words ---- */

static void word_simulated(const struct tracker_log *log, struct problem_words *w)
{
    strbuf_addf(&w->what, "%s order%s only simulated before the handler started",
                format_count(log->only_simulated).text,
                ONE_OR_MANY(log->only_simulated, " was", "s were"));
    strbuf_adds(&w->remedy, log->simulated_remedy);
    w->screen_remedy = w->chat.remedy = "to process them, see the log entry group.simulated";
}

static void word_other_topic(const struct figures *t, struct problem_words *w)
{
    strbuf_addf(&w->what,
                "The tracker reads the topic %s, but the orders in its journal came from %s",
                figures_topic_of(t), former_topic(t));
    strbuf_addf(&w->remedy,
                "if that is a mistake, restart it as tracker -s kafka.topic=%s; otherwise the "
                "first order of the new topic ends this alarm",
                former_topic(t));
    w->screen_remedy = w->chat.remedy = "check kafka.topic";
}

static void word(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    const struct figures *t = p->is_absent ? NULL : find_tracker(f, (enum kind)p->kind);

    if (t && p->kind == ONLY_SIMULATED)
        word_simulated(&t->flow->log, w);
    else if (t)
        word_other_topic(t, w);
}

const struct health_rule rule_setup = {.name = "setup",
                                       .subject = "orders may not have reached the handler",
                                       .end = "The settings fit the orders again",
                                       .judge = judge,
                                       .word = word};
