/* Has the tracker lately committed an order whose success it has only assumed? A new unconfirmed
 * order is an alarm for 15 minutes, and then only a note. Most shops never have one, so the rule
 * is listed only while it raises its alarm. */

#include "monitor/health/rules/shared.h"

#include "text/plural.h"

enum kind { UNCONFIRMED };

static const struct assumption *latest_open(const struct inbox *box)
{
    ARRAY_EACH (a, &box->assumptions)
        if (a->is_open)
            return a;
    return NULL;
}

static struct problem judge(const struct figures *f)
{
    const struct assumption *latest = f->is_part ? NULL : latest_open(f->inbox);
    struct problem p = problem_alarm(UNCONFIRMED, LEVEL_WARN, 0);

    if (!latest || f->now_ms - latest->assumed_ms >= PROBLEM_RECENT_MS)
        return PROBLEM_ABSENT;
    p.count = f->inbox->unconfirmed;
    return p;
}

/* The endpoint's answer may repeat the order, so an alarm does not quote it. */
static void word(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    strbuf_addf(&w->what, "%s order%s unconfirmed", format_count(p->count).text,
                ONE_OR_MANY(p->count, " is", "s are"));
    strbuf_addf(&w->cause, "your system may lack %s", ONE_OR_MANY(p->count, "it", "them"));
    rule_add_hint(f, HINT("", "refused", " lists them"), w);
    w->keys = KEYS_OF_UNCONFIRMED;
    w->screen_remedy = w->chat.remedy = "";
}

const struct health_rule rule_assumed = {.name = "assumed",
                                         .subject = "orders are unconfirmed",
                                         .end = "No new order is unconfirmed",
                                         .judge = judge,
                                         .word = word};
