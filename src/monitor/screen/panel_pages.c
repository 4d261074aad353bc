#include "monitor/screen/panel.h"

#include <string.h>

/* ---- the help and the detail ---- */

static const char acting_keys[] =
    "\n"
    "Keys that need monitor --act\n"
    "Space        mark a refusal in a list; * marks all, or none\n"
    "S            send the marked refusals again, or those of this order\n"
    "D            dismiss them: close them without sending them\n"
    "C            settle this order by hand, or take that back\n"
    "+            add a note to this order\n"
    "O            what the latest redrive has said\n";

static const char words[] =
    "\n"
    "The first row\n"
    "refused      orders that were given up, and that nobody has dealt with\n"
    "verdict      + OK, ! WARN: look at it, X CRIT: act now, ? UNKNOWN\n"
    "LIVE         events come. IDLE: none come, and none wait\n"
    "QUIET        none come; whether some wait is not known. STUCK: some wait\n"
    "STOPPED      somebody stopped the tracker. GONE: it ended without a word\n"
    "STALE        no sign of the tracker, and nobody knows why\n"
    "SIMULATED    no code of yours gets the orders; they count as done\n"
    "\n"
    "Flow\n"
    "messages     handled per second. Waiting: in Kafka, and not handled yet (lag)\n"
    "success rate  the share of the last minute's messages that were not refused\n"
    "handler      your code; its time for an order, without the wait in a queue\n"
    "done after   from the order's own time to its line in the journal: half of the orders "
    "within the first time, 99 % within the second one\n"
    "refused      given up: the order is invalid, your code rejects it, or all attempts have "
    "failed. The dead letter topic keeps it\n"
    "journal      the file that has a line for each event\n"
    "\n"
    "Orders\n"
    "open         in a status that is not final\n"
    "overdue      in its status for longer than the limit; ▲ in the bar\n"
    "REFUSED      the last event of the order was refused\n"
    "\n"
    "Lists\n"
    "following    new rows appear at the top; held: not while it has the cursor\n"
    "shop/3 @123  the record in Kafka: topic shop, partition 3, offset 123\n"
    "redelivered  Kafka sent it again. Reprocessed: again, on purpose\n"
    "EVENTS/S     of a partition: in the last 60 s, as is REFUSED\n"
    "BEHIND       age of the event done last, while others wait behind it\n"
    "LATEST       the newest event, or the newest refusal with this cause\n"
    "OFFSET       of the last record with a line in the journal\n";

static const char trace_words[] =
    "\n"
    "The first row\n"
    "verdict      + OK, ! WARN: look at it, X CRIT: act now, ? UNKNOWN\n"
    "LIVE         the trace reads records. IDLE, QUIET: none come\n"
    "STOPPED      somebody stopped the trace. GONE, STALE: it ended otherwise\n"
    "\n"
    "Services\n"
    "service      a consumer group that reads a topic with orders\n"
    "waiting      records that it has not committed, of so many orders\n"
    "longest      the age of the oldest of them\n"
    "retrying     records that wait on one of its retry topics\n"
    "refused      records that it gave up, and that nobody has dealt with. Unknown: it has "
    "no dead letter topic, so it may fail in silence\n"
    "stuck        records have waited for much longer than it usually needs\n"
    "behind       it commits, but records have waited for more than 15 minutes\n"
    "missed       Kafka deleted records before the service had committed them\n"
    "taken        committed. That does not say what the service did with it\n"
    "\n"
    "Orders\n"
    "open         in a status that is not final\n"
    "overdue      in its status for longer than the limit; ▲ in the bar\n"
    "\n"
    "Lists\n"
    "following    new rows appear at the top; held: not while it has the cursor\n"
    "shop/3 @123  the record in Kafka: topic shop, partition 3, offset 123\n";

static void add_help(const struct ui *ui, struct strbuf *out)
{
    strbuf_adds(out, "Keys\n");
    panel_key_bar_add_help(ui, out);
    strbuf_adds(out, acting_keys);
    strbuf_adds(out, ui->is_trace ? trace_words : words);
}

/* The bytes up to the first two blanks, or all if there are none. */
static size_t first_column(const char *line, size_t len)
{
    const char *gap = memmem(line, len, "  ", 2);

    return gap ? (size_t)(gap - line) : len;
}

static struct line_look help_look(const char *line, size_t len)
{
    size_t lead = first_column(line, len);

    return (struct line_look){lead, lead == len ? STYLE_TITLE : STYLE_KEY, STYLE_TEXT};
}

static struct line_look verdict_look(const char *line, size_t len)
{
    size_t lead = first_column(line, len);

    if (lead == len)
        return (struct line_look){.style = STYLE_STRONG};
    if (*line == 'X' || *line == '!')
        return (struct line_look){.style = *line == 'X' ? STYLE_CRIT : STYLE_WARN};
    return (struct line_look){lead, *line == '+' ? STYLE_OK : STYLE_NOTE, STYLE_TEXT};
}

/* An event begins with its time, and a title with a word. */
static struct line_look story_look(const char *line, size_t len)
{
    bool is_refused = memmem(line, len, "  refused ", 10) != NULL;

    if (*line >= '0' && *line <= '9')
        return (struct line_look){first_column(line, len), STYLE_DIM,
                                  is_refused ? STYLE_ERROR : STYLE_TEXT};
    if (strncmp(line, "order ", 6) == 0 || strncmp(line, "customer ", 9) == 0)
        return (struct line_look){.style = STYLE_STRONG};
    return (struct line_look){.style = is_refused ? STYLE_ERROR : STYLE_TEXT};
}

/* "name: value". A time of day, or a quoted text in a command, has no name. */
static struct line_look detail_look(const char *line, size_t len)
{
    size_t name = strcspn(line, ":'\n");
    bool has_name = name < len && line[name] == ':' && (name + 1 == len || line[name + 1] == ' ');

    return (struct line_look){has_name ? name + 1 : 0, STYLE_DIM, STYLE_TEXT};
}

struct page {
    const char *title;
    const char *text;
    panel_look *look;
    int scroll;
};

/* The text may be in `buffer`, which must be released. */
static struct page page_of(const struct view *v, struct strbuf *buffer)
{
    const struct ui *ui = v->ui;

    if (ui->sheet == UI_SHEET_HELP) {
        add_help(ui, buffer);
        return (struct page){"Help", strbuf_text(buffer), help_look, ui->sheet_scroll};
    }
    if (ui->sheet == UI_SHEET_VERDICT) {
        panel_verdict_text(v, buffer);
        return (struct page){"Verdict", strbuf_text(buffer), verdict_look, ui->sheet_scroll};
    }
    return (struct page){ui->shows_story ? "Order" : "Detail", strbuf_text(&ui->detail),
                         ui->shows_story ? story_look : detail_look, ui->detail_scroll};
}

int panel_page_end(struct screen *s, const struct view *v, struct rect r)
{
    LOCAL_STRBUF buffer = {0};
    struct rect inside = panel_inside(s, r);
    int rows =
        panel_text(s, (struct rect){.width = inside.width}, page_of(v, &buffer).text, 0, NULL);

    return rows > inside.height ? rows - inside.height : 0;
}

void panel_page(struct screen *s, const struct view *v, struct rect r)
{
    LOCAL_STRBUF buffer = {0};
    struct page page = page_of(v, &buffer);
    int end = panel_page_end(s, v, r);
    int first = page.scroll < end ? page.scroll : end;
    struct text_buffer note = {""};

    if (end)
        note = format_text("%d-%d of %d", first + 1, first + panel_inside(s, r).height,
                           end + panel_inside(s, r).height);
    panel_text(s, panel_frame(s, r, STYLE_TITLE, page.title, note.text), page.text, first,
               page.look);
}

/* ---- no data yet ---- */

static void add_file(struct strbuf *out, const struct reader *r)
{
    static const char *const symbols[] = {"?", "+", "X", "-"};

    strbuf_addf(out, "%s %s   %s\n", symbols[r->state], r->path,
                r->state == READER_OPEN     ? format_bytes((double)r->size).text
                : r->state == READER_FAILED ? strerror(r->error)
                : r->state == READER_NONE   ? "no log: it goes to standard error"
                : strpbrk(r->path, "*?")    ? "no file matches yet"
                : r->has_no_directory       ? "not found, and neither is its directory"
                                            : "not found; its directory exists");
}

void panel_waiting(struct screen *s, const struct view *v, struct rect r)
{
    LOCAL_STRBUF text = {0};
    struct text_buffer note = format_text("for %s", format_duration(v->waited_ms).text);
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(v->figures, i)); i++) {
        add_file(&text, &t->events_reader);
        add_file(&text, &t->log_reader);
    }
    strbuf_adds(&text, "\nThe journal has no line yet. Start the tracker, or name other files:\n"
                       "    monitor --events PATH --log PATH");
    r = panel_frame(s, r, STYLE_FRAME, "Waiting for files", note.text);
    panel_text(s, r, strbuf_text(&text), 0, NULL);
}
