#include "monitor/screen/describe.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "actions/command.h"
#include "actions/inbox_commands.h"
#include "actions/offer.h"
#include "actions/preview.h"
#include "base/json_reader.h"
#include "base/mem.h"
#include "base/utf8.h"
#include "monitor/health/figures.h"
#include "monitor/report/report.h"
#include "monitor/screen/panel_trace.h"
#include "record/letters/cause.h"
#include "record/letters/explanation.h"
#include "text/format.h"
#include "text/json_layout.h"
#include "text/money.h"
#include "monitor/report/retrying_report.h"

static void add_time(const struct view *v, struct strbuf *out, const char *name, int64_t at_ms)
{
    strbuf_addf(out, "%s: %s, %s ago\n", name,
                figures_moment(v->figures, at_ms, TO_MILLISECONDS).text,
                format_duration(figures_age(v->figures->now_ms, at_ms)).text);
}

/* Before a total: it is a minimum while history is missing. */
static const char *at_least(const struct figures *f)
{
    return f->totals_complete ? "" : ">= ";
}

#define REFUSALS_MAX 200 /* in the detail of a cause */

/* A text of the journal stays in its line. */
static void add_line(struct strbuf *out, const char *name, const char *text)
{
    strbuf_adds(out, name);
    printable_adds(out, text);
    strbuf_addc(out, '\n');
}

static void describe_cause(const struct view *v, const struct inbox_cause *c, struct strbuf *out)
{
    const struct figures *f = v->figures;
    LOCAL_STRBUF command = {0};
    LOCAL_STRBUF error = {0};

    add_line(out, "cause: ", inbox_title(c));
    if (inbox_title_varies(c))
        strbuf_adds(out, "(" CAUSE_LEGEND ")\n");
    if (c->service)
        add_line(out, "service: ", c->service);
    strbuf_addf(out, "open: %s\n", format_count((int64_t)c->open).text);
    MONEY_EACH (m, &c->value)
        add_line(out, "value: ", money_text(money_total(m), m->currency).text);
    add_time(v, out, "first", c->first_ms);
    add_time(v, out, "latest", c->latest_ms);
    explanation_add_once(&error, c->refusals[0]->error);
    add_line(out, "latest error: ", strbuf_text(&error));
    if (inbox_add_redrive(f->inbox, c, &command))
        strbuf_addf(out, "\nto send them again:\n    %s", command.data);
    strbuf_addc(out, '\n');
    offer_write_remarks(c->refusals, c->open, "", out);
    preview_write_doubts(c->refusals, c->open, f->services, "", out);
    strbuf_adds(out, "to dismiss them:\n    ");
    inbox_add_dismiss(f->inbox, c, out);
    strbuf_adds(out, "\n\n");
    for (size_t i = 0; i < c->open && i < REFUSALS_MAX; i++) {
        const struct refusal *r = c->refusals[i];

        strbuf_addf(out, "%s  ", figures_moment(f, r->refused_ms, TO_SECONDS).text);
        printable_adds(out, r->id ? r->id : r->place);
        add_line(out, "  ", r->status);
    }
    if (c->open <= REFUSALS_MAX)
        return;
    strbuf_addf(out, "%zu more: ", c->open - REFUSALS_MAX);
    command_add_hint(f->inbox->commands.invocation, HINT("", "refused", " lists all\n"), out);
}

static void describe_refusal(const struct view *v, const struct refusal *r, struct strbuf *out)
{
    char place[DISMISSAL_PLACE_SIZE];

    strbuf_adds(out, "No order id could be read from this record.\n\n");
    add_line(out, "record: ", r->place);
    if (*refusal_refuser(r))
        add_line(out, "service: ", refusal_refuser(r));
    add_line(out, "state: ", worklist_state(r).text);
    add_time(v, out, "refused", r->refused_ms);
    add_line(out, "error: ", r->whole_error ? r->whole_error : refusal_error(r));
    if (record_place_text(place, r->dead_letter))
        add_line(out, "dead letter: ", place);
}

static void describe_partition(const struct view *v, const struct figure_partition *p,
                               struct strbuf *out)
{
    const struct figures *f = v->figures;
    const struct partition *of = p->partition;

    strbuf_addf(out, "topic: %s\npartition: %d\n", of->topic, of->number);
    if (!of->newest_ms) {
        strbuf_addf(out, "newest line: none yet\nlag: %s\n", format_count_or_na(p->lag).text);
        return;
    }
    if (f->tracker_count)
        strbuf_addf(out, "newest line written by: %s\n", f->trackers[of->newest_journal].name);
    strbuf_addf(
        out, "largest offset: %" PRId64 "\noffsets missing: %" PRId64 "\nduplicates: %" PRId64 "\n",
        p->offset, p->gaps, p->dups);
    strbuf_addf(out, "received: %s%" PRIu64 "\n", at_least(f), of->received);
    strbuf_addf(out, "refused: %s%" PRIu64 "\n", at_least(f), of->failed);
    strbuf_addf(out, "rewinds: %" PRIu64 "%s\n", of->rewinds,
                of->is_rewound ? ", one in progress" : "");
    add_time(v, out, "newest line", of->newest_ms);
}

/* The tracker's report, with the screen's words for its alarms and notes. */
static void describe_tracker(const struct figures *tracker, struct strbuf *out)
{
    struct figures *copy = memcpy(mem_alloc(sizeof(*copy)), tracker, sizeof(*copy));
    struct health *h = &copy->health;

    for (int i = 0; i < HEALTH_RULES; i++)
        utf8_copy(h->alarms[i].text, sizeof(h->alarms[i].text), h->alarms[i].screen_text);
    for (struct alarm *note = h->notes.items; note < h->notes.items + h->notes.count; note++)
        utf8_copy(note->text, sizeof(note->text), note->screen_text);
    strbuf_addf(out, "tracker: %s\n", tracker->name);
    report_text(copy, 0, out);
    free(copy);
}

/* A passage is described. Any other line is read from its place. */
static const struct place *describe_line(const struct view *v, const struct row *row,
                                         struct strbuf *out)
{
    if (!row || row->passage.lines == 0)
        return row ? &row->place : NULL;
    strbuf_addf(out, "standard error of worker: %d\n", row->passage.worker);
    add_time(v, out, "written", row->at_ms);
    strbuf_addc(out, '\n');
    for (const char *line = row->passage.text.data; *line; line = strchr(line, '\n') + 1)
        strbuf_addf(out, DESCRIBE_QUOTE "%.*s\n", (int)strcspn(line, "\n"), line);
    return NULL;
}

const struct place *describe_chosen(const struct view *v, struct strbuf *out)
{
    enum panel panel = v->ui->panel;
    struct ui_table t;
    const void *row;

    if (v->ui->work) {
        const struct refusal *refusal = worklist_refusal_without_id(v->ui->work);

        if (refusal)
            describe_refusal(v, refusal, out);
        return NULL;
    }
    if (panel <= PANEL_LOGS || panel == PANEL_ORDERS)
        return describe_line(v, ui_chosen_line(v->ui, v->figures->flow), out);
    t = ui_table(v->ui, v->figures, panel);
    row = ui_table_chosen(v->ui, &t);
    ui_table_release(&t);
    if (!row)
        return NULL;
    if (panel == PANEL_REFUSED && retrying_cause_at(&v->figures->inbox->retrying, row)) {
        retrying_report_cause(v->figures->inbox, row, v->figures->settings->offset_at, out);
    } else if (panel == PANEL_REFUSED) {
        describe_cause(v, row, out);
    } else if (panel == PANEL_PARTITIONS) {
        describe_partition(v, row, out);
    } else if (panel == PANEL_SERVICES) {
        panel_trace_describe(v, row, out);
    } else {
        describe_tracker(row, out);
    }
    return NULL;
}

/* ---- a line of JSON ---- */

#define TEXT_MAX     2000
#define INDENT       2
#define MAX_INDENT   64
#define MAX_DEPTH    1000
#define MAX_DOCUMENT ((size_t)4 << 20) /* the tree may take 40 times as much memory */

static void add_text(struct strbuf *out, const char *text, size_t len)
{
    size_t shown = len > TEXT_MAX ? TEXT_MAX : len;

    while (shown < len && shown > 0 && ((unsigned char)text[shown] & 0xc0) == 0x80)
        shown--;
    for (size_t i = 0; i < shown; i++)
        strbuf_addc(out, text[i] == '\n' || text[i] == '\r' ? ' ' : text[i]);
    if (shown < len)
        strbuf_adds(out, "…");
}

/* The journal has a record as it came in a string, which is mostly JSON again. */
static void add_value(struct strbuf *out, const struct json_node *n, int indent)
{
    strbuf_addc(out, ' ');
    if (n->kind != JSON_STRING || !json_layout_add(out, n->text, n->text_len, indent))
        add_text(out, n->text, n->text_len);
}

static void add_members(struct strbuf *out, const struct json_node *parent, int depth)
{
    int indent = depth * INDENT < MAX_INDENT ? depth * INDENT : MAX_INDENT;

    for (const struct json_node *n = parent->child; n; n = n->next) {
        strbuf_addf(out, "%*s", indent, "");
        if (n->name)
            add_text(out, n->name, n->name_len);
        strbuf_addc(out, n->name ? ':' : '-');
        if (!n->child)
            add_value(out, n, indent);
        strbuf_addc(out, '\n');
        add_members(out, n, depth + 1);
    }
}

void detail_lines(const char *json, size_t len, struct strbuf *out)
{
    struct arena arena = {0};
    struct json_tree tree;
    size_t before = out->len;

    if (len <= MAX_DOCUMENT && json_tree_read(&tree, json, len, JSON_ANY, MAX_DEPTH, &arena, NULL))
        add_members(out, tree.root, 0);
    if (out->len == before)
        strbuf_add(out, json, len);
    arena_release(&arena);
}
