#include "monitor/screen/panel.h"

#include <string.h>

#include "monitor/screen/describe.h"

/* ---- the help, the verdict and the detail ---- */

static struct line_look verdict_look(const char *line, size_t len)
{
    size_t lead = panel_first_column(line, len);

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
        return (struct line_look){panel_first_column(line, len), STYLE_DIM,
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

    if (strncmp(line, DESCRIBE_QUOTE, strlen(DESCRIBE_QUOTE)) == 0)
        return (struct line_look){1, STYLE_DIM, STYLE_TEXT};
    return (struct line_look){has_name ? name + 1 : 0, STYLE_DIM, STYLE_TEXT};
}

/* Puts the text of the page, as panel_text does. */
static int put_text(struct screen *s, const struct view *v, struct rect r, int skip)
{
    const struct ui *ui = v->ui;
    LOCAL_STRBUF verdict = {0};

    if (ui->sheet == UI_SHEET_HELP)
        return panel_help(s, ui, r, skip);
    if (ui->sheet == UI_SHEET_VERDICT) {
        panel_verdict_text(v, &verdict);
        return panel_text(s, r, strbuf_text(&verdict), skip, verdict_look);
    }
    return panel_text(s, r, strbuf_text(&ui->detail), skip,
                      ui->shows_story ? story_look : detail_look);
}

static const char *title_of(const struct ui *ui)
{
    if (ui->sheet)
        return ui->sheet == UI_SHEET_HELP ? "Help" : "Verdict";
    return ui->shows_story ? "Order" : "Detail";
}

int panel_page_end(struct screen *s, const struct view *v, struct rect r)
{
    struct rect inside = panel_inside(s, r);
    int rows = put_text(s, v, (struct rect){.width = inside.width}, 0);

    return rows > inside.height ? rows - inside.height : 0;
}

void panel_page(struct screen *s, const struct view *v, struct rect r)
{
    int scroll = v->ui->sheet ? v->ui->sheet_scroll : v->ui->detail_scroll;
    int end = panel_page_end(s, v, r);
    int first = scroll < end ? scroll : end;
    struct text_buffer note = {""};

    if (end)
        note = format_text("%d-%d of %d", first + 1, first + panel_inside(s, r).height,
                           end + panel_inside(s, r).height);
    put_text(s, v, panel_frame(s, r, STYLE_TITLE, title_of(v->ui), note.text), first);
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
