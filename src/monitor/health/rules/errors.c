/* Has the tracker logged errors in the last minute? */

#include "monitor/health/rules/shared.h"

#define IN_A_ROW_CRIT 3

enum kind {
    NO_ERROR,
    OUTAGE_IS_OVER,
    ALL_OUTAGES_ARE_OVER,
    NO_LOG,
    ONE_ERROR,
    ERRORS_IN_A_ROW,
    FATAL
};

static struct problem judge(const struct figures *f)
{
    const struct tracker_log *log = &f->flow->log;
    bool is_down = f->liveness.hold.is_down && !hold_is_in_grace(&f->liveness.hold, f->now_ms);

    if (f->errors_60s < 0)
        return problem_unknown(NO_LOG);
    if (log->fatal_ms && f->now_ms - log->fatal_ms < MINUTE_MS)
        return problem_alarm(FATAL, LEVEL_CRIT, 0); /* only another program's log has this level */
    if (f->errors_60s == 0)
        return problem_none(NO_ERROR);
    if (f->tracker_count) /* the alarm of any tracker replaces this: see joint_alarm.h */
        return problem_none(ALL_OUTAGES_ARE_OVER);
    if (liveness_is_error_over(&f->liveness, log))
        return problem_none(OUTAGE_IS_OVER);
    if (liveness_is_error_of_outage(log) && !is_down) /* a line for each partition */
        return problem_alarm(ONE_ERROR, LEVEL_WARN, 0);
    if (f->is_excused && log->is_error_of_handler)
        return problem_alarm(ONE_ERROR, LEVEL_WARN, 0);
    if (log->errors_in_a_row >= IN_A_ROW_CRIT)
        return problem_alarm(ERRORS_IN_A_ROW, LEVEL_CRIT, 0);
    return problem_alarm(ONE_ERROR, LEVEL_WARN, 0);
}

/* ---- in words ---- */

static void word(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    switch ((enum kind)p->kind) {
    case NO_ERROR:
        strbuf_adds(&w->what, "no ERROR line in 60 s");
        break;
    case OUTAGE_IS_OVER:
        strbuf_adds(&w->what, "the outage that caused the last error is over");
        break;
    case ALL_OUTAGES_ARE_OVER:
        strbuf_adds(&w->what, "the outages that caused the last errors are over");
        break;
    case NO_LOG:
        strbuf_adds(&w->what,
                    f->log_reader.state == READER_NONE ? "no log to read" : "no log read");
        break;
    case ONE_ERROR:
        strbuf_adds(&w->what, "The tracker reports an error");
        rule_blame_logged(&f->flow->log, w);
        w->fault = 0; /* one error is no outage */
        break;
    case ERRORS_IN_A_ROW:
        strbuf_adds(&w->what, "The tracker reports errors");
        rule_blame_logged(&f->flow->log, w);
        break;
    case FATAL:
        strbuf_adds(&w->what, "FATAL in the log");
        w->chat.what = "The tracker reports a fatal error";
        break;
    }
}

const struct health_rule rule_errors = {.name = "errors",
                                        .subject = "the log has errors",
                                        .end = "The tracker runs without errors again",
                                        .judge = judge,
                                        .word = word};
