/* The first row of the screen, and the marks of the levels. */

#include "monitor/screen/panel.h"

#include <stdio.h>
#include <string.h>

#include "monitor/health/retried.h"

static bool is_stopped(const struct figures *f)
{
    return f->state == FLOW_STOPPED && !f->has_failed;
}

static struct panel_mark mark_of(enum level level)
{
    static const enum style styles[] = {STYLE_OK, STYLE_UNKNOWN, STYLE_WARN, STYLE_CRIT};

    return (struct panel_mark){level_symbols[level], level_names[level], styles[level]};
}

struct panel_mark panel_mark(const struct figures *f, enum level level)
{
    return is_stopped(f) ? (struct panel_mark){"-", "STOPPED", STYLE_TITLE} : mark_of(level);
}

static const struct figures *concerned(const struct view *v, const struct alarm *found)
{
    return found->tracker ? found->tracker : v->figures;
}

struct panel_mark panel_mark_finding(const struct view *v, int rule)
{
    const struct alarm *found = &v->figures->health.alarms[rule];

    return found->problem.level == LEVEL_OK ? mark_of(LEVEL_OK)
                                            : panel_mark(concerned(v, found), found->problem.level);
}

int64_t panel_verdict_since_ms(const struct view *v)
{
    int64_t since_ms = v->verdict->shown_ms;

    for (int i = 0; v->verdict->shown >= LEVEL_WARN && i < HEALTH_RULES; i++) {
        const struct alarm *found = &v->figures->health.alarms[i];
        int64_t own_ms = found->sum_since_ms ? found->sum_since_ms : found->problem.since_ms;

        if (is_stopped(concerned(v, found))) /* the mark leaves it out, too */
            continue;
        if (found->problem.level == v->verdict->shown && own_ms > 0 && own_ms < since_ms)
            since_ms = own_ms;
    }
    return since_ms;
}

struct panel_mark panel_mark_verdict(const struct view *v)
{
    enum level others = LEVEL_OK; /* the worst alarm that is not about a stopped tracker */
    bool has_stopped = false;

    for (int i = 0; i < HEALTH_RULES; i++) {
        const struct alarm *found = &v->figures->health.alarms[i];

        if (found->problem.level >= LEVEL_WARN && is_stopped(concerned(v, found)))
            has_stopped = true;
        else if (found->problem.level >= LEVEL_WARN && found->problem.level > others)
            others = found->problem.level;
    }
    return panel_mark(v->figures,
                      has_stopped && others < v->verdict->shown ? others : v->verdict->shown);
}

static enum style badge_of(enum style style)
{
    return style == STYLE_OK     ? STYLE_BADGE_OK
           : style == STYLE_WARN ? STYLE_BADGE_WARN
           : style == STYLE_CRIT ? STYLE_BADGE_CRIT
                                 : STYLE_BADGE;
}

/* Puts verdict, state and time at the right edge, as far as they fit. Returns where they begin. */
static int put_verdict(struct screen *s, const struct view *v)
{
    const struct figures *f = v->figures;
    struct panel_mark mark = panel_mark_verdict(v);
    struct text_buffer badge =
        f->is_catching_up ? format_text("[? CATCHING UP %d %%]", (int)(f->read_share * 100))
                          : format_text("[%s %s]", mark.symbol, mark.name);
    const char *state = f->is_catching_up || is_stopped(f) ? "" : figures_state_word(f);
    struct text_buffer text = format_text("%s%s%s  %s", badge.text, *state ? "  " : "", state,
                                          figures_moment(f, f->now_ms, TO_SECONDS).text);
    int len = (int)text_parts(text.text, s->width, s->ascii);
    int x = s->width - len - (len < s->width); /* it ends where the frames do */

    if (len == 0) {
        screen_put(s, s->width - 1, 0, 1, badge_of(mark.style), mark.symbol);
        return s->width - 1;
    }
    screen_put(s, x, 0, len, STYLE_TEXT, text.text);
    screen_put(s, x, 0, len, badge_of(mark.style), badge.text);
    return x;
}

/* Puts the number of open refusals so that it ends before `end`. Returns where the next text to its
 * left may end. */
static int put_refused(struct screen *s, const struct figures *f, int end)
{
    const struct inbox *inbox = f->inbox;
    bool is_unknown =
        inbox->open == 0 && f->services && f->health.alarms[HEALTH_DLQ].problem.is_unjudged;
    bool says_open = !is_unknown && s->width >= 80; /* the other counts are those of a period */
    struct text_buffer text =
        format_text("%s%s refused%s", inbox->is_complete || is_unknown ? "" : ">= ",
                    is_unknown ? "?" : format_count(inbox->open).text, says_open ? " (open)" : "");
    int width = (int)strlen(text.text);

    if (f->state == FLOW_WAITING || inbox->is_at_watcher || width > end)
        return end;
    screen_put(s, end - width, 0, width, inbox->open ? STYLE_CRIT : STYLE_DIM, text.text);
    return end - width - 2;
}

/* Likewise, but only if there are any. Without it, "0 refused" would look like good news. */
static int put_retrying(struct screen *s, const struct figures *f, int end)
{
    struct text_buffer text = format_text("%s retrying", format_count(retried_count(f)).text);
    int width = (int)strlen(text.text);

    if (retried_count(f) == 0 || width > end)
        return end;
    screen_put(s, end - width, 0, width, STYLE_WARN, text.text);
    return end - width - 2;
}

static void put_source(struct screen *s, const struct figures *f, int end)
{
    const char *topic = *f->flow->topic ? f->flow->topic : f->settings->topic;
    const char *group = *f->flow->log.group ? f->flow->log.group : f->settings->group;
    char text[600];
    int x;

    if (end - 1 < (int)strlen("trace")) /* little but "…" would be left */
        return;
    x = 1 + screen_put_cut(s, 1, 0, end - 1, STYLE_TITLE, f->services ? "trace" : topic);
    if (f->is_simulated && x + 11 <= end)
        x += screen_put(s, x, 0, end - x, STYLE_NOTE, "  SIMULATED");
    snprintf(text, sizeof(text), "  group %s%s%s  %s  %s", group,
             !*f->flow->log.others ? ""
             : f->flow->is_watched ? ", in it: "
                                   : ", also in it: ",
             f->flow->log.others, f->events_reader.path, f->log_reader.path);
    if (f->services)
        snprintf(text, sizeof(text), "  %s  %s", f->events_reader.path, f->log_reader.path);
    else if (f->tracker_count > 1)
        snprintf(text, sizeof(text), "  %d trackers  group %s", f->tracker_count, group);
    screen_put_bytes(s, x, 0, end - x, STYLE_DIM, text, text_parts(text, end - x, s->ascii));
}

void panel_header(struct screen *s, const struct view *v)
{
    int end = put_verdict(s, v) - 2;

    end = put_refused(s, v->figures, end);
    end = put_retrying(s, v->figures, end);
    put_source(s, v->figures, end);
}
