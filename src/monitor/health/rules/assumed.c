/* Has the tracker committed an order whose success it has only assumed? That is an alarm until a
 * person has looked. If a setting has made the success, it is only a note after 15 minutes. Most
 * shops never have such an order, so the rule is listed only while it raises its alarm. */

#include "monitor/health/rules/shared.h"

#include "text/plural.h"

enum kind { UNCONFIRMED };

static bool has_troubling(const struct figures *f)
{
    ARRAY_EACH (a, &f->inbox->assumptions)
        if (a->is_open && (!a->is_by_setting || f->now_ms - a->assumed_ms < PROBLEM_RECENT_MS))
            return true;
    return false;
}

static struct problem judge(const struct figures *f)
{
    struct problem p = problem_alarm(UNCONFIRMED, LEVEL_WARN, 0);

    if (f->is_part || !has_troubling(f))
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
