/* Does each record of the last 15 minutes have its line in a journal? A jump between two files is
 * no gap but a hole (completeness.h), if their names skip a number or their lines are over 15
 * minutes apart. */

#include "monitor/health/rules/shared.h"

#include <inttypes.h>

enum kind { NO_GAP, CHECKED_TOGETHER, NOT_READ, GAPS };

static struct problem judge(const struct figures *f)
{
    /* Another tracker may have recorded the offsets that are missing in this journal. */
    if (f->is_part)
        return problem_none(CHECKED_TOGETHER);
    if (f->gaps_15m < 0)
        return problem_unknown(NOT_READ);
    if (f->gaps_15m > 0)
        return problem_alarm(GAPS, f->has_large_gap ? LEVEL_CRIT : LEVEL_WARN, 0);
    return problem_none(NO_GAP);
}

/* ---- in words ---- */

static void word(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    switch ((enum kind)p->kind) {
    case NO_GAP:
        strbuf_adds(&w->what, "no gap in 15 min");
        break;
    case CHECKED_TOGETHER:
        strbuf_adds(&w->what, "checked over all journals together");
        break;
    case NOT_READ:
        strbuf_adds(&w->what, f->event_age_ms < 0 ? "nothing read yet" : WORDS_PARTIAL);
        break;
    case GAPS:
        strbuf_addf(&w->what, "%" PRId64 " records of the last 15 min have no line in the journal",
                    f->gaps_15m);
        break;
    }
}

const struct health_rule rule_integrity = {.name = "integrity",
                                           .subject = "records are missing in the journal",
                                           .end = "All new records reach the journal again",

                                           .judge = judge,
                                           .word = word};
