#include "monitor/screen/panel.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

struct text_buffer panel_name(const char *name, int columns)
{
    size_t len = strlen(name);
    size_t at = 0;
    struct cell c;

    if (text_width(name, len, false) <= columns)
        return format_text("%s", name);
    while (text_width(name + at, len - at, false) >= columns)
        at += text_next(name + at, len - at, false, &c);
    return format_text("…%s", name + at);
}

static bool has_frames(const struct screen *s)
{
    return s->width >= 40 && s->height >= 16;
}

struct rect panel_inside(const struct screen *s, struct rect r)
{
    int title = r.height > 2;

    if (has_frames(s))
        return (struct rect){r.x + 2, r.y + 1, r.width - 4, r.height - 2};
    return (struct rect){r.x + 1, r.y + title, r.width - 1, r.height - title};
}

struct rect panel_frame(struct screen *s, struct rect r, enum style frame, const char *title,
                        const char *note)
{
    if (has_frames(s)) {
        screen_box(s, r, frame, title, note);
    } else if (r.height > 2) {
        int used = 2 + screen_put(s, r.x + 1, r.y, r.width - 1, STYLE_TITLE, title);

        screen_put_right(s, r.x + r.width, r.y, r.width - used, STYLE_TEXT, note);
    }
    return panel_inside(s, r);
}

/* ---- long text ---- */

#define INDENT 4 /* of the rows in which a long line continues */

/* Where the row that starts at `at` ends: after a blank in its second half, if there is one. */
static size_t end_of_row(const char *line, size_t len, size_t at, int room, bool ascii)
{
    size_t blank = 0;
    int used = 0;
    struct cell c;

    for (size_t next; at < len; at = next) {
        next = at + text_next(line + at, len - at, ascii, &c);
        if (used + c.width > room && used > 0)
            return blank ? blank : at;
        used += c.width;
        if (line[at] == ' ' && used > room / 2)
            blank = next;
    }
    return len;
}

int panel_text(struct screen *s, struct rect r, enum style style, const char *lines, int skip)
{
    int row = 0;

    for (const char *line = lines; *line; line += line[0] == '\n') {
        size_t len = strcspn(line, "\n");
        size_t at = 0;

        do {
            int indent = at ? INDENT : 0;
            int room = r.width > indent ? r.width - indent : 1;
            size_t end = end_of_row(line, len, at, room, s->ascii);
            int y = row++ - skip;

            if (y >= 0 && y < r.height)
                screen_put_bytes(s, r.x + indent, r.y + y, room, style, line + at, end - at);
            at = end;
        } while (at < len);
        line += len;
    }
    return row;
}

/* ---- the header ---- */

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

static const struct figures *concerned(const struct view *v, const struct health_finding *found)
{
    return found->tracker ? found->tracker : v->figures;
}

struct panel_mark panel_mark_finding(const struct view *v, int rule)
{
    const struct health_finding *found = &v->figures->health.findings[rule];

    return found->level == LEVEL_OK ? mark_of(LEVEL_OK)
                                    : panel_mark(concerned(v, found), found->level);
}

struct panel_mark panel_mark_verdict(const struct view *v)
{
    enum level others = LEVEL_OK; /* the worst finding that is not about a stopped tracker */
    bool has_stopped = false;

    for (int i = 0; i < HEALTH_RULES; i++) {
        const struct health_finding *found = &v->figures->health.findings[i];

        if (found->level >= LEVEL_WARN && is_stopped(concerned(v, found)))
            has_stopped = true;
        else if (found->level >= LEVEL_WARN && found->level > others)
            others = found->level;
    }
    return panel_mark(v->figures,
                      has_stopped && others < v->verdict->shown ? others : v->verdict->shown);
}

void panel_header(struct screen *s, const struct view *v)
{
    const struct figures *f = v->figures;
    struct panel_mark mark = panel_mark_verdict(v);
    const char *state = is_stopped(f) ? "" : flow_state_names[f->state];
    struct text_buffer verdict =
        f->is_catching_up
            ? format_text("[? CATCHING UP %d %%]", (int)(f->read_share * 100))
            : format_text("[%s %s]%s%s", mark.symbol, mark.name, *state ? "  " : "", state);
    const char *group = *f->activity->log.group ? f->activity->log.group : f->settings->group;
    char text[600];
    int room;
    int x;

    snprintf(text, sizeof(text), "%s  %s", verdict.text,
             figures_moment(f, f->now_ms, TO_SECONDS).text);
    text[text_parts(text, s->width, s->ascii)] = '\0';
    if (!*text)
        snprintf(text, sizeof(text), "%s", mark.symbol);
    room = s->width - (int)strlen(text);
    screen_put(s, room, 0, s->width, mark.style, text);
    x = 1 + screen_put(s, 1, 0, room - 2, STYLE_TITLE,
                       f->services           ? "trace"
                       : *f->activity->topic ? f->activity->topic
                                             : f->settings->topic);
    if (f->is_simulated && x + 12 < room)
        x += screen_put(s, x, 0, room, STYLE_NOTE, "  SIMULATED");
    snprintf(text, sizeof(text), "  group %s%s%s  %s  %s", group,
             !*f->activity->log.others ? ""
             : f->activity->is_watched ? ", in it: "
                                       : ", also in it: ",
             f->activity->log.others, f->events_reader.path, f->log_reader.path);
    if (f->services)
        snprintf(text, sizeof(text), "  %s  %s", f->events_reader.path, f->log_reader.path);
    else if (f->tracker_count > 1)
        snprintf(text, sizeof(text), "  %d trackers  group %s", f->tracker_count, group);
    screen_put_bytes(s, x, 0, room, STYLE_TEXT, text, text_parts(text, room - x - 1, s->ascii));
}

/* ---- notices ---- */

/* Puts a notice into rows up to `max`, with the remedy if that fits too. Returns its rows. */
__attribute__((format(printf, 6, 7))) static int put_notice(struct screen *s, int y, int max,
                                                            enum style style, const char *remedy,
                                                            const char *fmt, ...)
{
    struct rect r = {1, y, s->width - 1, max - y + 1};
    char text[1024];
    va_list ap;
    size_t len;
    int rows;

    if (r.height <= 0)
        return 0;
    va_start(ap, fmt);
    vsnprintf(text, sizeof(text), fmt, ap);
    va_end(ap);
    len = strlen(text);
    if (remedy && text_width(text, len, s->ascii) + (int)strlen(remedy) <= r.width)
        snprintf(text + len, sizeof(text) - len, "%s", remedy);
    if (r.height == 1 && text_parts(text, r.width, s->ascii) > 0)
        text[text_parts(text, r.width, s->ascii)] = '\0';
    rows = panel_text(s, r, style, text, 0);
    return rows < r.height ? rows : r.height;
}

static int notice_history(struct screen *s, const struct view *v, int y, int max)
{
    const struct figures *f = v->figures;
    double left_s = v->read_rate > 0 ? (double)(f->read_size - f->read_bytes) / v->read_rate : 0;
    struct text_buffer left =
        format_text(", %s left", format_duration((int64_t)(left_s * 1000)).text);

    return put_notice(s, y, max, STYLE_NOTE, v->read_rate > 0 ? left.text : NULL,
                      "i reading history, %s of %s", format_bytes((double)f->read_bytes).text,
                      format_bytes((double)f->read_size).text);
}

/* True if the finding of this rule explains the verdict that the header shows. */
static bool is_reason(const struct view *v, int rule)
{
    const struct health *h = &v->figures->health;
    enum level found = h->findings[rule].level;

    return v->verdict->shown >= LEVEL_WARN
               ? found >= LEVEL_WARN
               : v->verdict->shown == LEVEL_UNKNOWN && rule == h->reason &&
                     found == LEVEL_UNKNOWN && v->figures->state != FLOW_WAITING;
}

static int notice_notes(struct screen *s, const struct notes *notes, int y, int max)
{
    int rows = 0;

    for (int i = 0; i < notes->count; i++) {
        const struct note_rule *rule = &note_rules[notes->items[i].kind];

        if (!rule->is_on_screen)
            rows += put_notice(s, y + rows, max, rule->is_doubt ? STYLE_WARN : STYLE_NOTE, NULL,
                               "i %s", notes->items[i].text);
    }
    return rows;
}

int panel_notices(struct screen *s, const struct view *v, int max)
{
    const struct figures *f = v->figures;
    int y = 1;

    if (v->ui->notice_until_ms > f->now_ms)
        y += put_notice(s, y, max, STYLE_NOTE, NULL, "i %s", v->ui->notice);
    if (f->is_catching_up || f->activity->history.is_reading)
        y += notice_history(s, v, y, max);
    for (int i = 0; i < HEALTH_RULES && !f->is_catching_up; i++) {
        int rule = f->health.ranking[i];
        struct panel_mark mark = panel_mark_finding(v, rule);

        if (is_reason(v, rule) && !f->health.findings[rule].is_repeat)
            y += put_notice(s, y, max, mark.style, NULL, "%s %s", mark.symbol,
                            f->health.findings[rule].text);
    }
    if (y > 1 && f->settings->contact && f->health.level > LEVEL_UNKNOWN)
        y += put_notice(s, y, max, STYLE_NOTE, NULL, "i Who helps: %s", f->settings->contact);
    if (!f->is_catching_up)
        y += notice_notes(s, &f->health.notes, y, max);
    if (f->order_table && f->order_table->overdue > 0 && !*f->order_table->lacks &&
        !is_reason(v, HEALTH_OVERDUE)) {
        char text[200];

        order_summary_first_overdue(f->order_table, f->now_ms, text, sizeof(text));
        y += put_notice(s, y, max, STYLE_NOTE, "; v lists them", "%s", text);
    }
    return y - 1;
}
