#include "monitor/screen/panel.h"

#include <string.h>

/* When the bar shows a key. */
enum {
    ON_LISTS = 1,
    ON_WAITING = 2, /* the page that waits for files */
    ON_DETAIL = 4,
    ON_HELP = 8,
    ON_STORY = 32768,
    ON_PAGE = ON_DETAIL | ON_STORY | ON_HELP,
    ON_FILTER = 16, /* the user is entering it */
    ON_WORK = 4096, /* a list that a key has opened */
    ON_ROWS = ON_LISTS | ON_WORK,

    /* on the lists, but only while */
    SEVERAL = 32,  /* there are several trackers */
    READING = 64,  /* the monitor reads history */
    RUNNING = 128, /* the lists are not paused */
    PAUSED = 256,
    CYCLE = 1024,        /* orders have a life cycle */
    TRACE = 2048,        /* the journal is that of a trace */
    SORTS = 8192,        /* the list can be sorted */
    DETAILS = 16384,     /* Enter leads to orders, so another key has the details */
    MARKS = 1 << 16,     /* refusals can be marked */
    ACTS = 1 << 17,      /* an order or refusals are shown, and the screen can act */
    READ_ONLY = 1 << 18, /* or it cannot */
    ONE_ORDER = 1 << 19, /* an order is shown, and the screen can act */
    IN_DIALOG = 1 << 20,
    CAN_GO_ON = 1 << 21,
    OUTDATED = 1 << 22,
    ARMED = 1 << 23,
    FINDS = 1 << 24,       /* the filter that is being entered also searches for orders */
    ONLY_FILTER = 1 << 25, /* or it does not */
    INCIDENT = 1 << 26,    /* on the lists, while one goes on */
    NO_INCIDENT = 1 << 27,
    REFUSALS = 1 << 28, /* on the lists, while some are open and another list is active */
    NO_REFUSALS = 1 << 29,
    HELD = 512, /* the active list is neither paused nor follows the newest row */
};

/* The bar shows as many keys as fit, the most important first. */
static const struct {
    const char *key;
    const char *label;
    unsigned when;    /* a sum of the values above; 0: only in the help */
    const char *help; /* NULL: another row has it */
} key_bar[] = {
    {"Ctrl+C", "Quit", ON_FILTER, NULL},
    {"Enter", "Find orders, and keep the filter", FINDS, NULL},
    {"Enter", "Keep the filter", ONLY_FILTER, NULL},
    {"Esc", "Clear it", ON_FILTER, NULL},
    {"y", "Yes", ARMED, NULL},
    {"Enter", "Go on", CAN_GO_ON, NULL},
    {"Esc", "Cancel", IN_DIALOG, NULL},
    {"Tab", "With or without the outdated records", OUTDATED, NULL},
    {"q", "Quit", ON_ROWS | ON_WAITING | ON_PAGE, "quit, as does Ctrl+C"},
    {"Esc", "Back", ON_PAGE, NULL},
    {"Esc", "Back", ON_WORK, "back to the row from which you came; or clear the filter"},
    {"r", "Retry now", ON_WAITING, NULL},
    {"?", "Help", ON_ROWS | ON_WAITING | ON_PAGE, "this page"},
    {"Space", "Mark", MARKS, NULL},
    {"S", "Send again", ACTS, NULL},
    {"D", "Dismiss", ACTS, NULL},
    {"C", "Close order", ONE_ORDER, NULL},
    {"+", "Note", ONE_ORDER, NULL},
    {"S", "Send (needs --act)", READ_ONLY, NULL},
    {"j k", "Scroll", ON_PAGE, NULL},
    {"b", "Skip history", READING, "stop reading older lines: totals stay minimums (>=)"},
    {"Space", "Resume", PAUSED, NULL},
    {"G", "Follow", HELD, NULL},
    {"/", "Search", ON_LISTS, "show only rows with this text; Enter finds orders in all history"},
    {"Enter", "Open", ON_ROWS, "the orders of this row, the story of this order, or the details"},
    {"d", "Details", DETAILS, "the details of a cause, with its commands, or of a service"},
    {"o", "Sort", SORTS, "sort the orders, the refusals or the partitions in another way"},
    {"/", "Search", ON_WORK, NULL},
    {"x", "Refused", REFUSALS, NULL},
    {"h", "This order", ON_LISTS | ON_DETAIL, "the story of this row's order"},
    {"i", "Incidents", INCIDENT, NULL},
    {"s", "Services", TRACE, "the services; Enter lists the orders that one holds up"},
    {"v", "Orders", CYCLE, "orders by status; Enter lists those of one, the oldest first"},
    {"x", "Refused", NO_REFUSALS | ON_WORK, "the open refusals by cause; Enter lists those of one"},
    {"a", "Verdict", ON_LISTS, "all alarms and notes in full, and what each rule has found"},
    {"i", "Incidents", NO_INCIDENT, "when orders stopped coming, failed or were refused"},
    {"f", "Only refused", ON_LISTS, "only refused events (log: WARN and ERROR); again: all"},
    {"Space", "Pause", RUNNING, "pause the lists; again: resume"},
    {"Tab", "List", ON_LISTS, "the next list; Shift+Tab: the previous one"},
    {"t", "Trackers", SEVERAL, "the trackers, each with its health"},
    {"j k", "", 0, "move down and up (also arrows, PgDn, PgUp)"},
    {"g G", "", 0, "the oldest row, and the newest; of orders the first and the last"},
    {"n N", "Next", ON_DETAIL | ON_STORY, "next and previous row, within the details too"},
    {"z", "Zoom", ON_LISTS, "show the list on the whole screen"},
    {"w", "Write", ON_LISTS | ON_PAGE, "write the screen into a file"},
    {"y", "Copy", ON_ROWS | ON_DETAIL | ON_STORY, "copy the row to the clipboard"},
    {"r", "Redraw", ON_LISTS, "look for the files again and redraw (also Ctrl+L)"},
    {"m", "Mouse", ON_LISTS, "turn the mouse wheel on or off"},
};

#define KEYS (sizeof(key_bar) / sizeof(key_bar[0]))

static unsigned in_dialog(const struct dialog *d)
{
    if (d->step != DIALOG_NOTE)
        return IN_DIALOG | (d->step == DIALOG_ARMED ? ARMED : 0);
    return IN_DIALOG | (d->question.len > 0 ? CAN_GO_ON : 0) | (d->has_outdated ? OUTDATED : 0);
}

static unsigned in_worklist(const struct ui *ui)
{
    const struct list_row *row = worklist_row(ui->work);
    unsigned now = ON_WORK | (*worklist_sort_name(ui->work) ? SORTS : 0);

    if (ui->work->kind == WORKLIST_REFUSALS)
        return now | (ui->can_act ? MARKS | ACTS : READ_ONLY);
    if (row && row->refusal)
        return now | (ui->can_act ? ACTS : READ_ONLY);
    return now;
}

static unsigned in_story(const struct ui *ui)
{
    unsigned now = ON_STORY | (ui->can_act ? ONE_ORDER : 0);

    if (ui->story_is_refused)
        return now | (ui->can_act ? ACTS : READ_ONLY);
    return now;
}

static bool leads_to_refusals(const struct view *v)
{
    return v->ui->panel != PANEL_REFUSED && v->figures->inbox && v->figures->inbox->entry_count > 0;
}

static bool has_incident(const struct figures *f)
{
    for (size_t i = 0; f->incidents && i < f->incidents->all.count; i++)
        if (f->incidents->all.items[i].state == INCIDENT_ONGOING)
            return true;
    return false;
}

static unsigned current(const struct view *v)
{
    const struct ui *ui = v->ui;
    const struct order_summary *order_table = v->figures->order_summary;

    if (ui->dialog.step != DIALOG_CLOSED)
        return in_dialog(&ui->dialog);
    if (ui->is_typing)
        return ON_FILTER | (ui->panel == PANEL_LOGS ? ONLY_FILTER : FINDS);
    if (ui->sheet)
        return ON_HELP;
    if (ui->shows_story)
        return in_story(ui);
    if (ui->shows_detail)
        return ON_DETAIL;
    if (v->figures->state == FLOW_WAITING)
        return ON_WAITING;
    if (ui->work)
        return in_worklist(ui);
    return ON_LISTS | (has_incident(v->figures) ? INCIDENT : NO_INCIDENT) |
           (leads_to_refusals(v) ? REFUSALS : NO_REFUSALS) |
           (ui->panel == PANEL_PARTITIONS ? SORTS : 0) |
           (ui->panel == PANEL_REFUSED || ui->panel == PANEL_SERVICES ? DETAILS : 0) |
           (ui->is_trace ? TRACE : 0) | (v->figures->tracker_count > 1 ? SEVERAL : 0) |
           (order_table && order_table->shown_count > 1 ? CYCLE : 0) |
           (v->figures->flow->history.is_reading ? READING : 0) |
           (ui->is_paused ? PAUSED : RUNNING | (ui->lists[ui->panel].held ? HELD : 0));
}

void panel_keys(struct screen *s, const struct view *v)
{
    unsigned now = current(v);
    int y = s->height - 1;
    int x = 1;

    for (size_t i = 0; i < KEYS; i++) {
        const char *label = key_bar[i].label;
        int width = (int)(strlen(key_bar[i].key) + 1 + strlen(label));

        if (!(key_bar[i].when & now))
            continue;
        if (x + width > s->width)
            break;
        screen_put(s, x, y, s->width - x, STYLE_KEY, key_bar[i].key);
        screen_put(s, x + width - (int)strlen(label), y, s->width - x, STYLE_DIM, label);
        x += width + 2;
    }
    if (x == 1)
        screen_put(s, 0, y, s->width, STYLE_KEY, "q");
}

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
    for (size_t i = 0; i < KEYS; i++) {
        if (key_bar[i].help && (key_bar[i].when != TRACE || ui->is_trace))
            strbuf_addf(out, "%-11s  %s\n", key_bar[i].key, key_bar[i].help);
    }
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
