/* What the screen says in sentences: the rows below the header, and the page of the verdict. The
 * last notice that has room is cut if it must be, at the end of a clause, and says that there are
 * more. */

#include "monitor/screen/panel.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "history/summary/overdue.h"
#include "monitor/health/concerns.h"
#include "monitor/health/rule.h"
#include "record/letters/explanation.h"

#define NOTICES_MAX (HEALTH_RULES + NOTE_KINDS + 5)
#define TEXT_X      3 /* after the symbol */
#define ALARM_ROWS  2
#define KEPT_MIN    16 /* bytes of a notice, before a hint */

struct notice {
    const char *symbol;
    enum style style;
    char text[800];
    const struct alarm *alarm; /* NULL for a note */
};

struct notices {
    struct notice items[NOTICES_MAX];
    int count;
};

[[gnu::format(printf, 4, 5)]] static void add(struct notices *all, const char *symbol,
                                              enum style style, const char *fmt, ...)
{
    struct notice *n = &all->items[all->count++];
    va_list ap;

    n->symbol = symbol;
    n->style = style;
    n->alarm = NULL;
    va_start(ap, fmt);
    vsnprintf(n->text, sizeof(n->text), fmt, ap);
    va_end(ap);
    utf8_trim(n->text);
}

static void add_history(struct notices *all, const struct view *v)
{
    const struct figures *f = v->figures;
    double left_s = v->read_rate > 0 ? (double)(f->read_size - f->read_bytes) / v->read_rate : 0;
    struct text_buffer left =
        format_text(", %s left", format_duration((int64_t)(left_s * 1000)).text);

    add(all, "i", STYLE_NOTE, "reading history, %s of %s%s",
        format_bytes((double)f->read_bytes).text, format_bytes((double)f->read_size).text,
        v->read_rate > 0 ? left.text : "");
}

/* True if the alarm of this rule explains the verdict that the header shows. */
static bool is_reason(const struct view *v, int rule)
{
    const struct health *h = &v->figures->health;
    enum level found = h->alarms[rule].problem.level;

    return v->verdict->shown >= LEVEL_WARN
               ? found >= LEVEL_WARN
               : v->verdict->shown == LEVEL_UNKNOWN && rule == h->reason &&
                     found == LEVEL_UNKNOWN && v->figures->state != FLOW_WAITING;
}

static void add_verdict(struct notices *all, const struct view *v)
{
    const struct figures *f = v->figures;
    int before = all->count;
    int rules[HEALTH_RULES];
    int count = concerns_rank_rules(f, rules);

    for (int i = 0; i < count; i++) {
        int rule = rules[i];
        struct panel_mark mark = panel_mark_finding(v, rule);

        if (!is_reason(v, rule))
            continue;
        add(all, mark.symbol, mark.style, "%s", f->health.alarms[rule].screen_text);
        all->items[all->count - 1].alarm = &f->health.alarms[rule];
    }
    if (all->count > before && f->settings->contact && f->health.level > LEVEL_UNKNOWN)
        add(all, "i", STYLE_NOTE, "Who helps: %s", f->settings->contact);
    for (int i = 0; i < f->health.notes.count; i++) {
        const struct alarm *note = &f->health.notes.items[i];
        const struct note_rule *rule = &note_rules[note->problem.kind];

        if (!rule->is_on_screen &&
            note->problem.kind != NOTE_OPEN_REFUSALS) /* the header has those */
            add(all, "i", rule->is_doubt ? STYLE_WARN : STYLE_NOTE, "%s", note->screen_text);
    }
}

static void collect(struct notices *all, const struct view *v, bool only_answer)
{
    const struct figures *f = v->figures;
    char text[200];

    all->count = 0;
    if (v->ui->notice_until_ms > f->now_ms)
        add(all, "i", STYLE_NOTE, "%s", v->ui->notice);
    if (*v->ui->outcome && v->ui->outcome_until_ms > f->now_ms && !(only_answer && all->count > 0))
        add(all, v->ui->has_trouble ? "!" : "i", v->ui->has_trouble ? STYLE_WARN : STYLE_NOTE, "%s",
            v->ui->outcome);
    if (only_answer)
        return;
    if (f->is_catching_up || f->flow->history.is_reading)
        add_history(all, v);
    if (!f->is_catching_up)
        add_verdict(all, v);
    if (f->order_summary && f->order_summary->overdue > 0 && !*f->order_summary->lacks &&
        !is_reason(v, HEALTH_OVERDUE)) {
        overdue_sum_up(f->order_summary, f->now_ms, text, sizeof(text));
        add(all, "i", STYLE_NOTE, "%s; " KEYS_OF_OVERDUE, text);
    }
}

/* ---- below the header ---- */

static int rows_of(struct screen *s, const char *text)
{
    return panel_sentences(s, (struct rect){.width = s->width - TEXT_X - 1}, STYLE_TEXT, text);
}

/* The first clause says what is wrong. Only that has the colour, so that the rows stay calm. */
static size_t first_clause(const char *text)
{
    size_t len = 0;

    while (text[len] && !(strchr(",;:", text[len]) && text[len + 1] == ' '))
        len++;
    return len;
}

static int put_notice(struct screen *s, int y, int rows, const struct notice *n)
{
    struct rect r = {TEXT_X, y, s->width - TEXT_X - 1, rows};
    size_t lead = first_clause(n->text);
    bool has_lead = text_width(n->text, lead, s->ascii) < r.width;

    screen_put(s, 1, y, 1, n->style, n->symbol);
    rows = MIN(panel_sentences(s, r, has_lead ? STYLE_TEXT : n->style, n->text), rows);
    if (has_lead)
        screen_put_bytes(s, r.x, y, r.width, n->style, n->text, lead);
    panel_mark_keys(s, r.x, y, r.width);
    return rows;
}

/* True at the end of the text, and at one of the `stops` that ends a word. Without `stops`, true
 * between any two characters. */
static bool is_stop(const char *at, const char *stops)
{
    if (!*stops)
        return (*at & 0xc0) != 0x80;
    return !*at || (strchr(stops, *at) && (at[0] == ' ' || at[1] == ' '));
}

/* Returns how much of the text fits into the rows with the hint, if it is cut at one of `stops`. */
static size_t fitting_len(struct screen *s, const char *text, size_t len, int rows,
                          const char *stops, const char *hint)
{
    LOCAL_STRBUF cut = {0};

    for (; len > 0; len--) {
        if (!is_stop(text + len, stops))
            continue;
        strbuf_reset(&cut);
        strbuf_addf(&cut, "%.*s%s", (int)len, text, hint);
        if (rows_of(s, cut.data) <= rows)
            break;
    }
    return len;
}

/* Returns how much of the text to keep before the hint. It is cut after a clause or a word, unless
 * that would lose half of what has room. A colon ends no clause, since the error follows it. */
static size_t kept_len(struct screen *s, const char *text, size_t len, int rows, const char *hint)
{
    size_t max = fitting_len(s, text, len, rows, "", hint);
    size_t clause = fitting_len(s, text, max, rows, ".;,", hint);
    size_t word = fitting_len(s, text, max, rows, " ", hint);

    if (max == len)
        return len;
    return clause > max / 2 ? clause : word > max / 2 ? word : max;
}

/* Ends the text with a hint at all that is left out. A window that has no room for the hint gets
 * none. */
static void cut_with_hint(struct screen *s, struct notice *n, int rows, int more)
{
    const char *key = s->width < 50 ? "[a] for all" : "[a] shows all";
    struct text_buffer hint =
        more > 0 ? format_text(" … %d more: %s", more, key) : format_text(" … %s", key);
    size_t len = strnlen(n->text, sizeof(n->text) - strlen(hint.text) - 1);

    if (fitting_len(s, n->text, len, rows, "", hint.text) < MIN(len, KEPT_MIN))
        return;
    len = kept_len(s, n->text, len, rows, hint.text);
    memcpy(n->text + len, hint.text, strlen(hint.text) + 1);
}

/* Keeps what has happened, as much of the reason as fits, and the key. */
static void shorten_alarm(struct screen *s, struct notice *n)
{
    const char *text = n->alarm->screen_text;
    const char *hint = n->alarm->screen_hint ? n->alarm->screen_hint : "[a] shows all";
    size_t len = strnlen(text, MIN(n->alarm->screen_facts_len, sizeof(n->text) - 100));
    struct text_buffer first_key = format_text("%.3s shows more", hint);
    const char *last_clause = memrchr(text, ';', len); /* mostly advice, or other causes */
    struct text_buffer end;

    if (rows_of(s, n->text) > ALARM_ROWS)
        snprintf(n->text, sizeof(n->text), "%.*s; %s", (int)len, text, hint);
    if (rows_of(s, n->text) > ALARM_ROWS && last_clause && last_clause - text >= s->width)
        snprintf(n->text, sizeof(n->text), "%.*s" CUT_MARK "; %s", (int)(last_clause - text), text,
                 hint);
    if (hint[3] == ',') /* "[x], then [Enter] on a cause, lists them" */
        hint = first_key.text;
    if (rows_of(s, n->text) > ALARM_ROWS)
        snprintf(n->text, sizeof(n->text), "%.*s; %.80s", (int)len, text, hint);
    if (rows_of(s, n->text) <= ALARM_ROWS)
        return;
    end = format_text(CUT_MARK "; %.80s", hint);
    snprintf(n->text, sizeof(n->text), "%.*s%.90s",
             (int)kept_len(s, text, len, ALARM_ROWS, end.text), text, end.text);
}

int panel_notices(struct screen *s, const struct view *v, int max, bool only_answer)
{
    struct notices all;
    int rows = 0;

    collect(&all, v, only_answer);
    for (int i = 0; i < all.count && rows < max; i++) {
        struct notice *n = &all.items[i];
        int more = max > 1 ? all.count - 1 - i : 0; /* a single row has no room to count them */
        int room = max - rows;

        if (n->alarm && room >= ALARM_ROWS && max > ALARM_ROWS) /* otherwise it is cut below */
            shorten_alarm(s, n);
        if (rows_of(s, n->text) + (more > 0) > room) {
            cut_with_hint(s, n, room, more);
            return rows + put_notice(s, 1 + rows, room, n);
        }
        rows += put_notice(s, 1 + rows, room, n);
    }
    return rows;
}

/* ---- the page of the verdict ---- */

/* A text of the journal has no rows or columns of its own. */
static void add_row(struct strbuf *out, const char *symbol, const char *name, const char *text)
{
    strbuf_addf(out, "%s %-10s  ", symbol, name);
    for (; *text; text++)
        if (*text != ' ' || text[1] != ' ')
            strbuf_addc(out, *text == '\n' ? ' ' : *text);
    strbuf_addc(out, '\n');
}

void panel_verdict_text(const struct view *v, struct strbuf *out)
{
    const struct figures *f = v->figures;
    const struct health *h = &f->health;

    if (!f->settings) /* a key can come before the first figures */
        return;
    strbuf_addf(out, "%s since %s, %s\n\n", panel_mark_verdict(v).name,
                figures_moment(f, panel_verdict_since_ms(v), TO_SECONDS).text,
                health_passed(h).text);
    for (int i = 0; i < HEALTH_RULES; i++) {
        int rule = h->ranking[i];

        if (!h->alarms[rule].problem.is_repeat)
            add_row(out, panel_mark_finding(v, rule).symbol, health_rules[rule]->name,
                    h->alarms[rule].screen_text);
        if (health_is_cause(h, rule))
            add_row(out, "i", "see", health_guide(f, rule).text);
    }
    if (h->notes.count || f->settings->contact)
        strbuf_addc(out, '\n');
    for (int i = 0; i < h->notes.count; i++)
        add_row(out, "i", "note", h->notes.items[i].screen_text);
    if (f->settings->contact)
        add_row(out, "i", "who helps", f->settings->contact);
}
