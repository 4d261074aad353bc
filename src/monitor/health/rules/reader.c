/* Has the monitor itself read all that the other rules need? */

#include "monitor/health/rules/shared.h"

#include <string.h>

#define READ_LAG_MS 2000

enum kind {
    ALL_READ,
    FILE_UNREADABLE,
    JOURNAL_MISSING,
    READING_HISTORY,
    NO_STORE,
    OUTGROWN,
    BEHIND,
    HOLE,
    ONLY_A_HOLE,
};

/* A tracker creates its journal before it does anything else. */
static bool has_only_log(const struct figures *f)
{
    if (f->events_reader.state != READER_WAITING || f->log_reader.state != READER_OPEN)
        return false;
    return f->log_age_ms >= 0 && f->log_age_ms < f->settings->stale_ms;
}

static bool needs_store(const struct figures *f)
{
    if (f->services || f->settings->refused_warn_ms)
        return true;
    return f->order_summary && *f->order_summary->rules.overdue_after;
}

static struct problem judge_hole(const struct figures *f)
{
    if (f->completeness.level == COMPLETENESS_MISSING)
        return problem_blind(ONLY_A_HOLE);
    if (rule_hole_hides_services(f) || rule_hole_hides_refusals(f) || rule_hole_hides_overdue(f))
        return problem_blind(HOLE);
    return problem_unknown(HOLE);
}

static struct problem judge(const struct figures *f)
{
    if (rule_failed_reader(f))
        return problem_blind(FILE_UNREADABLE);
    if (has_only_log(f))
        return problem_alarm(JOURNAL_MISSING, LEVEL_WARN, 0);
    if (f->is_catching_up)
        return problem_blind(READING_HISTORY);
    if (f->completeness.lacks_store && needs_store(f))
        return problem_blind(NO_STORE);
    if (f->read_lag_ms > READ_LAG_MS)
        return problem_alarm(BEHIND, LEVEL_WARN, 0);
    if (f->completeness.is_outgrown && !f->is_part)
        return problem_blind(OUTGROWN);
    if (f->completeness.has_hole && !f->completeness.lacks_store && !f->is_part)
        return judge_hole(f);
    return problem_none(ALL_READ);
}

/* ---- in words ---- */

static void word(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    const struct reader *failed = rule_failed_reader(f);

    switch ((enum kind)p->kind) {
    case ALL_READ:
        strbuf_adds(&w->what, "the monitor has read everything");
        break;
    case FILE_UNREADABLE:
        strbuf_addf(&w->what, "cannot read %.400s: %s", failed->path, strerror(failed->error));
        break;
    case JOURNAL_MISSING:
        strbuf_addf(&w->what, "%.400s is missing, although the log is being written",
                    f->events_reader.path);
        break;
    case READING_HISTORY:
        strbuf_addf(&w->what, "reading history, %d %%", (int)(f->read_share * 100));
        break;
    case NO_STORE:
        strbuf_adds(&w->what, "some alarms cannot be checked without a store");
        w->chat.what = "The monitor cannot check the orders, because it has no store";
        break;
    case OUTGROWN:
        strbuf_adds(&w->what,
                    "the store has outgrown monitor.index_max_mb, so queries and redrives fail");
        w->chat.what = "The monitor cannot find orders, because its store has outgrown its limit";
        break;
    case BEHIND:
        strbuf_addf(&w->what, "The monitor is %.1f s behind the journal",
                    (double)f->read_lag_ms / 1000.0);
        break;
    case HOLE:
        strbuf_adds(&w->what, "a part of the journal is missing");
        w->chat.what = "The monitor may miss an alarm, because a part of the journal is missing";
        break;
    case ONLY_A_HOLE:
        strbuf_addf(&w->what, "cannot read %s", f->completeness.why);
        break;
    }
}

const struct health_rule rule_reader = {.name = "reader",
                                        .subject = "the monitor cannot read everything",
                                        .end = "The monitor can read everything again",

                                        .judge = judge,
                                        .word = word};
