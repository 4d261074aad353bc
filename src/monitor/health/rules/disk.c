/* Is there room for the journal? The rule warns while there is time to make room: when the disk has
 * none for another journal like this, unless tracker.keep_mb ends the growth before. */

#include "monitor/health/rules/shared.h"

enum kind { ENOUGH_ROOM, NO_FIGURE, NEARLY_FULL, RETRYING_DELETED, JOURNAL_BLOCKED };

static struct problem judge(const struct figures *f)
{
    int64_t blocked_ms = f->flow->log.journal.first_ms;
    bool can_grow = f->disk_free >= f->journal_bytes || f->events_reader.fits_by_limit;

    if (!blocked_ms && f->liveness.hold.reason == HOLD_JOURNAL) /* the log has lost the error */
        blocked_ms = f->liveness.hold.since_ms;
    if (blocked_ms && f->state < FLOW_STOPPED)
        return problem_halt(f, JOURNAL_BLOCKED, LEVEL_CRIT, f->now_ms - blocked_ms);
    if (f->disk_free < 0)
        return problem_none(NO_FIGURE);
    if (f->events_reader.lacks_retrying && f->disk_free > 0)
        return problem_alarm(RETRYING_DELETED, LEVEL_WARN, 0);
    if (can_grow && f->disk_free >= f->events_reader.disk_size / 50)
        return problem_none(ENOUGH_ROOM);
    return problem_alarm(NEARLY_FULL, f->disk_free > 0 ? LEVEL_WARN : LEVEL_CRIT, 0);
}

/* ---- in words ---- */

/* Orders that the handler has processed are committed only after their journal lines. */
static void warn_of_stop(const struct figures *f, struct strbuf *remedy)
{
    if (f->services || f->flow->is_watched || f->state == FLOW_STOPPED || f->state == FLOW_GONE)
        return;
    strbuf_addf(remedy, "%sstopping the tracker now would repeat orders", remedy->len ? "; " : "");
}

static void word(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    struct text_buffer left = format_bytes((double)f->disk_free);

    switch ((enum kind)p->kind) {
    case ENOUGH_ROOM:
        strbuf_addf(&w->what, "%s free for the journal", left.text);
        break;
    case NO_FIGURE:
        strbuf_adds(&w->what, "checked for each tracker, once it has a journal");
        break;
    case NEARLY_FULL:
        strbuf_adds(&w->what, "The disk is nearly full");
        strbuf_addf(&w->cause, "%s free for %.400s, which has %s", left.text, f->events_reader.path,
                    format_bytes((double)f->journal_bytes).text);
        strbuf_adds(&w->remedy, "move or delete old files");
        break;
    case RETRYING_DELETED:
        strbuf_adds(&w->what, "The lists may lack some retrying orders");
        strbuf_adds(&w->cause, "the disk was nearly full, so their journal files were deleted");
        strbuf_adds(&w->remedy, "restart the tracker, which records them again");
        break;
    case JOURNAL_BLOCKED:
        strbuf_adds(&w->what,
                    f->services ? "The trace can record nothing" : "No order can be handled");
        rule_blame(f->flow->log.journal.why, w);
        break;
    }
    if (p->level == LEVEL_CRIT)
        warn_of_stop(f, &w->remedy);
}

const struct health_rule rule_disk = {.name = "disk",
                                      .subject = "the disk has too little room",
                                      .end = "The disk has enough room again",
                                      .judge = judge,
                                      .word = word};
