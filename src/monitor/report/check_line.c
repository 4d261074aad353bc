/* The line of --check and of /health:
 *
 *     WARN dlq 8 orders ...: no stock. Note: ... See .../alarms.md#dlq. Who helps: ... | rate=3.0
 *
 * Scripts pass it through sed and cut, so it stays one line, however much there is to say. A line
 * that would be too long keeps the beginning of the worst alarm. Other alarms are
 * then only named, unless they fit whole. A note keeps its first clause, or is only counted. */

#include <inttypes.h>
#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "actions/command.h"
#include "base/utf8.h"
#include "monitor/health/health.h"
#include "monitor/report/report.h"
#include "text/format.h"
#include "text/plural.h"

#define TEXTS_MAX     240 /* bytes of alarms and notes in the line of --check */
#define RETRYING_MAX  100 /* of them, for the note on retrying orders after an alarm */
#define RETRYING_SIZE ((size_t)RETRYING_MAX * 2)
#define RETRYING_MIN  40
#define NOTE_LABEL    ". Note: "

struct line {
    struct strbuf text;
    size_t max;
    bool is_shortened;
};

/* ---- alarms and notes ---- */

static void add_text(struct line *l, const char *text)
{
    printable_adds(&l->text, text);
}

/* Appends `before` and the text if there is room for them. */
static bool add_if_room(struct line *l, const char *before, const char *text)
{
    if (l->text.len + strlen(before) + strlen(text) > l->max) {
        l->is_shortened = true;
        return false;
    }
    strbuf_adds(&l->text, before);
    add_text(l, text);
    return true;
}

/* Returns the last place in the second half of `room` bytes where one of `marks` is followed by a
 * space, or 0. An earlier cut would lose too much. The text is longer than `room`. */
static size_t find_clause_end(const char *text, size_t room, const char *marks)
{
    for (size_t at = room; at > room / 2; at--)
        if (strchr(marks, text[at]) && text[at + 1] == ' ')
            return at;
    return 0;
}

/* Cuts a text that is longer than `room` after a clause, or else after a word. Returns false if the
 * last clause is incomplete. */
static bool cut_text(char *text, size_t room)
{
    size_t end = find_clause_end(text, room, ";.");
    const char *space = memrchr(text + room / 2, ' ', room - room / 2 + 1);

    if (!end)
        end = find_clause_end(text, room, ",");
    text[end ? end : space ? (size_t)(space - text) : room] = '\0';
    utf8_trim(text);
    return end > 0;
}

/* The remedy is dropped first, and as a whole: half a command could do harm. */
static void add_shortened(struct line *l, const struct alarm *found)
{
    size_t room = l->max - l->text.len;
    char text[sizeof(found->text)];
    bool is_complete;

    utf8_copy(text, sizeof(text), found->text);
    if (found->remedy_at && found->remedy_at < sizeof(text))
        text[found->remedy_at] = '\0';
    is_complete = strlen(text) <= room || cut_text(text, room);
    add_text(l, text);
    if (!is_complete)
        strbuf_adds(&l->text, "..");
}

/* Returns the label of an alarm other than the verdict's reason, such as ". WARN dlq"; or "". */
static struct text_buffer other_alarm_label(const struct health *h, int rule)
{
    if (rule == h->reason || !health_is_cause(h, rule))
        return (struct text_buffer){0};
    return format_text(". %s %s", level_names[h->alarms[rule].problem.level],
                       health_rules[rule]->name);
}

static size_t length_of_other_labels(const struct health *h)
{
    size_t length = 0;

    for (int rule = 0; rule < HEALTH_RULES; rule++)
        length += strlen(other_alarm_label(h, rule).text);
    return length;
}

/* The reason of the verdict, and the other alarms. */
static void add_alarms(struct line *l, const struct health *h)
{
    strbuf_addf(&l->text, "%s ", health_rules[h->reason]->name);
    if (!add_if_room(l, "", h->alarms[h->reason].text))
        add_shortened(l, &h->alarms[h->reason]);
    for (int i = 0; i < HEALTH_RULES; i++) {
        int rule = h->ranking[i];
        struct text_buffer label = other_alarm_label(h, rule);

        if (!*label.text)
            continue;
        strbuf_adds(&l->text, label.text);
        add_if_room(l, " ", h->alarms[rule].text);
    }
}

/* With the level OK, each rule that has not passed had nothing to judge by. */
static void add_passed(struct line *l, const struct health *h, bool says_why)
{
    const char *separator = "; not judged: ";

    strbuf_adds(&l->text, health_passed(h).text);
    for (int rule = 0; rule < HEALTH_RULES; rule++) {
        const struct alarm *found = &h->alarms[rule];

        if (found->problem.level == LEVEL_OK && !found->problem.is_unjudged)
            continue;
        strbuf_addf(&l->text, "%s%s", separator, health_rules[rule]->name);
        separator = ", ";
        if (!says_why)
            continue;
        strbuf_adds(&l->text, " (");
        add_text(l, found->text);
        strbuf_addc(&l->text, ')');
    }
}

/* Returns the room that is left for notes if the verdict's reason has all but its remedy, and the
 * other alarms are only named. */
static size_t room_after_facts(const struct health *h)
{
    const struct alarm *found = &h->alarms[h->reason];
    size_t used = strlen("UNKNOWN processor " NOTE_LABEL);

    used += found->remedy_at ? found->remedy_at : strlen(found->text);
    used += length_of_other_labels(h);
    return used < TEXTS_MAX ? TEXTS_MAX - used : 0;
}

/* Writes the note on retrying orders as far as its error goes, or "". No alarm has that error, so
 * the note matters more than a remedy. */
static void shorten_retrying(const struct health *h, char text[RETRYING_SIZE])
{
    const struct alarm *note = notes_find(&h->notes, NOTE_RETRYING);
    size_t room = MIN(room_after_facts(h), RETRYING_MAX);

    utf8_copy(text, RETRYING_SIZE, note && room >= RETRYING_MIN ? note->short_text : "");
    if (strlen(text) > room && !cut_text(text, room - 2))
        memcpy(text + strlen(text), "..", 3);
}

static bool add_note(struct line *l, const struct alarm *note, const char *retrying)
{
    char clause[sizeof(note->text)];

    if (add_if_room(l, NOTE_LABEL, note->text))
        return true;
    if (*note->short_text && add_if_room(l, NOTE_LABEL, note->short_text))
        return true;
    if (note->problem.kind == NOTE_RETRYING && *retrying && add_if_room(l, NOTE_LABEL, retrying))
        return true;
    utf8_copy(clause, sizeof(clause), note->text);
    for (char *at = clause; *at; at++)
        if (strchr(":;", *at) && at[1] == ' ')
            *at = '\0';
    return add_if_room(l, NOTE_LABEL, clause);
}

/* An alarm goes to a pager, so it has only the notes that may explain it. The note on
 * progress, which only /health has, is always included. */
static void add_notes(struct line *l, const struct health *h, const char *retrying)
{
    int left_out = 0;

    for (int i = 0; i < h->notes.count; i++) {
        const struct alarm *note = &h->notes.items[i];

        if (h->level != LEVEL_OK && !note_rules[note->problem.kind].is_doubt &&
            note->problem.kind != NOTE_PROGRESS)
            continue;
        left_out += !add_note(l, note, retrying);
    }
    if (left_out > 0)
        strbuf_addf(&l->text, ". %d more note%s", left_out, PLURAL_S(left_out));
}

static void add_findings(struct line *l, const struct health *h, bool says_why_unjudged)
{
    char retrying[RETRYING_SIZE];
    size_t reserved;

    shorten_retrying(h, retrying);
    /* Labels are added even without room, so their length is reserved together with the note. */
    reserved = *retrying ? length_of_other_labels(h) + strlen(NOTE_LABEL) + strlen(retrying) : 0;
    strbuf_reset(&l->text);
    strbuf_addf(&l->text, "%s ", level_names[h->level]);
    l->max -= reserved;
    if (h->level == LEVEL_OK)
        add_passed(l, h, says_why_unjudged);
    else
        add_alarms(l, h);
    l->max += reserved;
    add_notes(l, h, retrying);
}

/* Where to read on, and who helps. */
static void add_pointers(struct line *l, const struct figures *f)
{
    if (l->is_shortened)
        command_add_hint(f->inbox->commands.invocation, HINT(". More: ", "report"), &l->text);
    if (f->health.level == LEVEL_OK)
        return;
    strbuf_adds(&l->text, ". See ");
    add_text(l, health_guide(f, f->health.reason).text);
    if (f->settings->contact) {
        strbuf_adds(&l->text, ". Who helps: ");
        add_text(l, f->settings->contact);
    }
}

/* ---- the figures ---- */

/* Adds "name=value[unit];warn;crit;min;max"; `bounds` is all after the value. */
static void check_number(struct strbuf *out, const char *name, double n, int decimals,
                         const char *bounds)
{
    if (isfinite(n) && n >= 0)
        strbuf_addf(out, " %s=%.*f%s", name, decimals, n, bounds);
    else
        strbuf_addf(out, " %s=U", name);
}

static void check_services(const struct figures *f, struct strbuf *out)
{
    int64_t waiting = 0;
    int64_t retrying = 0;

    for (size_t i = 0; i < f->services->all.count; i++) {
        waiting += f->services->all.items[i].waiting;
        retrying += f->services->all.items[i].retrying;
    }
    check_number(out, "lag", (double)f->lag.messages, 0, ";;;0");
    check_number(out, "waiting", (double)completeness_count(&f->completeness, waiting), 0, ";;;0");
    check_number(out, "retrying", (double)completeness_count(&f->completeness, retrying), 0,
                 ";;;0");
    check_number(out, "refused", (double)completeness_count(&f->completeness, f->services->refused),
                 0, ";;;0");
}

static void add_figures(const struct figures *f, struct strbuf *out)
{
    const struct figures_settings *limits = f->settings;
    struct text_buffer success =
        format_text("%%;%g:;%g:;0;100", limits->success_warn, limits->success_crit);
    struct text_buffer latency = format_text("ms;%" PRId64 ";%" PRId64 ";0",
                                             limits->latency_warn_ms, limits->latency_crit_ms);

    strbuf_adds(out, " |");
    check_number(out, "rate", f->rate_10s, 1, ";;;0");
    if (f->services) {
        check_services(f, out);
        return;
    }
    check_number(out, "success", f->minute.success * 100, 2, success.text);
    check_number(out, "lag", (double)f->lag.messages, 0, ";;;0");
    check_number(out, "dlq", (double)f->minute.dlq, 0, ";;;0");
    check_number(out, "p99", (double)f->latency.p99, 0, latency.text);
}

/* ---- the line ---- */

static void write_line(const struct figures *f, struct line l, struct strbuf *out)
{
    add_findings(&l, &f->health, true);
    l.is_shortened |= l.text.len > l.max;
    if (l.is_shortened) /* a note matters more than why a rule was not judged */
        add_findings(&l, &f->health, false);
    add_pointers(&l, f);
    for (const char *p = l.text.data; *p; p++) /* "|" starts the figures */
        strbuf_addc(out, *p == '|' ? '/' : *p);
    add_figures(f, out);
    strbuf_addc(out, '\n');
    strbuf_release(&l.text);
}

void report_check(const struct figures *f, struct strbuf *out)
{
    write_line(f, (struct line){.max = SIZE_MAX}, out);
}

void report_short_check(const struct figures *f, struct strbuf *out)
{
    write_line(f, (struct line){.max = TEXTS_MAX}, out);
}

/* Any text of an alarm or a note may quote a handler, an order or a person, so this has none. */
void report_open_check(const struct figures *f, struct strbuf *out)
{
    const struct health *h = &f->health;
    struct line l = {0};

    strbuf_addf(&l.text, "%s ", level_names[h->level]);
    if (h->level == LEVEL_OK)
        add_passed(&l, h, false);
    else
        strbuf_adds(&l.text, health_rules[h->reason]->name);
    for (int i = 0; h->level != LEVEL_OK && i < HEALTH_RULES; i++)
        strbuf_adds(&l.text, other_alarm_label(h, h->ranking[i]).text);
    if (f->inbox->open > 0)
        strbuf_addf(&l.text, ". Open refusals: %" PRId64, f->inbox->open);
    if (f->inbox->retrying.sum.orders > 0)
        strbuf_addf(&l.text, ". Retrying orders: %" PRId64, f->inbox->retrying.sum.orders);
    for (int i = 0; i < h->notes.count; i++)
        strbuf_addf(&l.text, "%s%s", i == 0 ? NOTE_LABEL : ", ",
                    note_rules[h->notes.items[i].problem.kind].name);
    if (h->level != LEVEL_OK)
        strbuf_addf(&l.text, ". See %s", health_guide(f, h->reason).text);
    strbuf_adds(out, l.text.data);
    add_figures(f, out);
    strbuf_addc(out, '\n');
    strbuf_release(&l.text);
}
