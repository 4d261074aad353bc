/* The dialog of an action: the preview, and below it the note and the question. */

#include "monitor/screen/panel.h"

#include <string.h>
#include <sys/param.h>

#define LOWER_ROWS 4 /* an empty one, the note, and two for the question or an error */

/* The end of a long note is shown, since that is where one types. */
static void put_note(struct screen *s, const struct dialog *d, struct rect r)
{
    int x = screen_put(s, r.x, r.y, r.width, STYLE_DIM,
                       action_needs_note(d->kind) ? "Note: " : "Note (optional): ");
    const char *text = strbuf_text(&d->note);
    size_t len = d->note.len;
    struct cell c;

    for (int width = text_width(text, len, s->ascii); len > 0 && width >= r.width - x;) {
        size_t used = text_next(text, len, s->ascii, &c);

        text += used;
        len -= used;
        width -= c.width;
    }
    x += screen_put(s, r.x + x, r.y, r.width - x, STYLE_TEXT, text);
    if (d->step == DIALOG_NOTE)
        screen_put(s, r.x + x, r.y, r.width - x, STYLE_KEY, "_");
}

static void put_lower_rows(struct screen *s, const struct dialog *d, struct rect r)
{
    struct rect below = {r.x, r.y + 1, r.width, r.height - 1};
    LOCAL_STRBUF question = {0};

    if (d->question.len == 0) {
        screen_put(s, r.x, r.y, r.width, STYLE_WARN, "There is nothing to confirm.");
        return;
    }
    put_note(s, d, r);
    strbuf_addf(&question, "%s%s", d->question.data, d->step == DIALOG_ARMED ? " Press [y]." : "");
    if (d->step == DIALOG_NOTE)
        panel_sentences(s, below, STYLE_ERROR, strbuf_text(&d->error));
    else
        panel_sentences(s, below, STYLE_WARN, question.data);
}

static struct line_look preview_look(const char *line, size_t)
{
    return (struct line_look){.style =
                                  strncmp(line, "warning: ", 9) == 0 ? STYLE_WARN : STYLE_TEXT};
}

void panel_dialog(struct screen *s, const struct view *v, struct rect r)
{
    const struct dialog *d = &v->ui->dialog;
    struct rect inside = panel_inside(s, r);
    const char *text = strbuf_text(&d->text);
    int rows = panel_text(s, (struct rect){.width = inside.width}, text, 0, NULL);
    int shown = MAX(MIN(rows, inside.height - LOWER_ROWS), 0);

    panel_frame(s, r, STYLE_TITLE, dialog_title(d), shown < rows ? "the arrows show more" : "");
    panel_text(s, (struct rect){inside.x, inside.y, inside.width, shown}, text,
               MIN(d->scroll, rows - shown), preview_look);
    if (inside.height >= LOWER_ROWS)
        put_lower_rows(
            s, d,
            (struct rect){inside.x, inside.y + shown + 1, inside.width, inside.height - shown - 1});
}
