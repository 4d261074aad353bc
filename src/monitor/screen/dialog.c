#include "monitor/screen/dialog.h"

#include <string.h>
#include <sys/param.h>

#include "base/time_units.h"
#include "base/utf8.h"
#include "monitor/screen/ui.h"
#include "text/format.h"
#include "text/plural.h"

#define NOTE_BYTES_MAX ((size_t)4 * ACTION_NOTE_MAX) /* action_check counts the characters */
#define KEY_CTRL_E     5

/* ---- the preview ---- */

static struct text_buffer plural(int64_t count, const char *noun)
{
    return format_text("%s %s%s", format_count(count).text, noun, PLURAL_S(count));
}

static void add_id(struct strbuf *out, const char *before, const char *id)
{
    strbuf_adds(out, before);
    printable_adds(out, id);
}

static void add_examples(struct dialog *d, const struct plan_preview *preview)
{
    ARRAY_EACH (id, &preview->examples)
        add_id(&d->text, id == preview->examples.items ? "\nOrders: " : ", ", *id);
    if (preview->more_examples > 0)
        strbuf_addf(&d->text, " and %s more", format_count(preview->more_examples).text);
    if (preview->examples.count > 0)
        strbuf_addc(&d->text, '\n');
}

static void describe_refusals(struct dialog *d, const struct plan_preview *preview)
{
    int64_t count = preview->refusals;

    if (d->kind == ACTION_SENT)
        strbuf_adds(&d->text, strbuf_text(&preview->text));
    else
        strbuf_addf(&d->text, "%s will be dismissed, and no redrive will send %s.\n",
                    plural(count, "refusal").text, ONE_OR_MANY(count, "it", "them"));
    add_examples(d, preview);
    if (preview->gone > 0)
        strbuf_addf(&d->text, "%s changed meanwhile, and will be left out.\n",
                    plural(preview->gone, "chosen refusal").text);
    if (preview->remarks.len > 0)
        strbuf_addf(&d->text, "\n%s", preview->remarks.data);
    if (count > 0 && d->kind == ACTION_SENT)
        strbuf_addf(&d->question, "Send %s again?", plural(preview->records, "record").text);
    else if (count > 0)
        strbuf_addf(&d->question, "Dismiss %s?", plural(count, "refusal").text);
}

static void describe_events(struct dialog *d, const struct plan_preview *preview)
{
    struct text_buffer events = plural(preview->events, "event");

    strbuf_adds(&d->text, strbuf_text(&preview->text));
    add_examples(d, preview);
    if (d->kind == ACTION_GIVEN_UP)
        strbuf_addf(&d->question, "Give up %s?", events.text);
    else
        strbuf_addf(&d->question, "Retry %s now?", events.text);
}

static void describe_pause(struct dialog *d, const struct plan_preview *preview)
{
    strbuf_adds(&d->text, strbuf_text(&preview->text));
    strbuf_adds(&d->question, dialog_title(d));
    if (d->kind == ACTION_PAUSED)
        strbuf_addf(&d->question, " for %s", format_wait(d->pause_ms).text);
    strbuf_addc(&d->question, '?');
}

static bool is_refund(const struct dialog *d)
{
    return d->has_unfinished && d->gives_up;
}

static void describe_order(struct dialog *d, const struct plan_preview *preview)
{
    int64_t refusals = preview->refusals;

    if (is_refund(d)) /* as in page/dialog.js */
        strbuf_adds(&d->text,
                    "This keeps the order's waiting events from the handler, and moves no money. "
                    "Do it before your shop sends \"refunded\", and not for a partial refund.\n");
    add_id(&d->text, "Order ", preview->examples.items[0]);
    if (d->kind == ACTION_NOTED)
        strbuf_adds(&d->text, " gets a note, which everybody who can see the order can read.\n");
    else if (d->kind == ACTION_UNCLOSED)
        strbuf_adds(&d->text, " will no longer count as closed by hand.\n");
    else
        strbuf_adds(&d->text, " will count as settled by hand until a newer event arrives. Your "
                              "services are not told.\n");
    if (refusals > 0)
        strbuf_addf(&d->text, "%s will be %s.\n", plural(refusals, "refusal").text,
                    d->kind == ACTION_CLOSED ? "dismissed" : "reopened");
    strbuf_adds(&d->text, strbuf_text(&preview->text));
    if (d->has_unfinished && !d->gives_up && preview->events == 0)
        strbuf_adds(&d->text,
                    "For a refund, press [Tab] to give up any event that waits in Kafka.\n");
    else if (d->has_unfinished && !d->gives_up)
        strbuf_addf(&d->text, "For a refund, press [Tab] to give %s up, too.\n",
                    ONE_OR_MANY(preview->events, "it", "them"));
    strbuf_adds(&d->question, dialog_title(d));
    if (is_refund(d))
        strbuf_addf(&d->question, ", and give up %s",
                    preview->events > 0 ? plural(preview->events, "event").text : "what waits");
    strbuf_addc(&d->question, '?');
}

void dialog_show(struct dialog *d, enum action_kind kind, const struct plan_preview *preview)
{
    d->step = DIALOG_NOTE;
    d->kind = kind;
    d->has_outdated = kind == ACTION_SENT && preview->outdated > 0;
    d->has_earlier = preview->earlier > 0;
    d->has_unfinished = kind == ACTION_CLOSED && (preview->events > 0 || preview->reaches_kafka);
    strbuf_reset(&d->text);
    strbuf_reset(&d->question);
    d->scroll = 0;
    d->doubts = 0;
    for (enum doubt_kind doubt = 0; doubt < DOUBTS; doubt++)
        d->doubts |= preview->doubts[doubt] > 0 ? DOUBT_BIT(doubt) : 0;
    d->doubts &= ~DOUBT_BIT(DOUBT_STALE);    /* it is about all records, so none would be left */
    d->doubts &= ~DOUBT_BIT(DOUBT_OUTDATED); /* it has a key of its own */
    if (kind == ACTION_SENT || kind == ACTION_DISMISSED)
        describe_refusals(d, preview);
    else if (kind == ACTION_GIVEN_UP || kind == ACTION_RETRIED)
        describe_events(d, preview);
    else if (action_is_about_pause(d->kind))
        describe_pause(d, preview);
    else
        describe_order(d, preview);
}

void dialog_close(struct dialog *d)
{
    strbuf_release(&d->text);
    strbuf_release(&d->question);
    strbuf_release(&d->note);
    strbuf_release(&d->error);
    *d = (struct dialog){0};
}

const char *dialog_title(const struct dialog *d)
{
    static const char *const titles[] = {
        [ACTION_SENT] = "Send again",           [ACTION_DISMISSED] = "Dismiss",
        [ACTION_CLOSED] = "Close the order",    [ACTION_UNCLOSED] = "Reopen the order",
        [ACTION_NOTED] = "Add a note",          [ACTION_GIVEN_UP] = "Give up",
        [ACTION_RETRIED] = "Retry now",         [ACTION_PAUSED] = "Pause the tracker",
        [ACTION_RESUMED] = "Resume the tracker"};

    return is_refund(d) ? "Refund the order" : titles[d->kind];
}

/* ---- keys ---- */

void dialog_arm(struct dialog *d)
{
    if (d->step == DIALOG_QUESTION)
        d->step = DIALOG_ARMED;
}

void dialog_return(struct dialog *d, const char *error)
{
    if (d->step == DIALOG_CLOSED)
        return;
    d->step = DIALOG_NOTE;
    strbuf_reset(&d->error);
    strbuf_adds(&d->error, error ? error : "");
}

/* A note does not begin with a blank, so one that is not empty says something. */
static void add_to_note(struct dialog *d, int byte)
{
    bool is_text = byte > ' ' && byte < 256 && byte != UI_KEY_BACKSPACE;

    if ((is_text || (byte == ' ' && d->note.len > 0)) && d->note.len < NOTE_BYTES_MAX)
        strbuf_addc(&d->note, (char)byte);
}

void dialog_paste(struct dialog *d, int byte)
{
    dialog_return(d, NULL);
    add_to_note(d, byte == UI_KEY_ENTER || byte == UI_KEY_TAB ? ' ' : byte);
}

static void erase_character(struct strbuf *text)
{
    size_t len = text->len;

    while (len > 0 && ((unsigned char)text->data[--len] & 0xc0) == 0x80)
        ;
    if (text->len > 0)
        strbuf_cut(text, len);
}

static void ask(struct dialog *d)
{
    if (d->question.len == 0)
        return;
    d->scroll = 0; /* the question is next to the warning and what it is about */
    if (action_needs_note(d->kind) && d->note.len == 0)
        strbuf_adds(&d->error, "this needs a note");
    else
        d->step = DIALOG_QUESTION;
}

/* The longest pause is followed by none, since a stopped tracker does not say that it has one. */
static int64_t next_pause_ms(int64_t pause_ms)
{
    static const int minutes[] = {10, 30, 60, 120, 240, 480, 1440}; /* as in page/dialog.js */

    for (size_t i = 0; i < sizeof(minutes) / sizeof(*minutes); i++)
        if (minutes[i] * MINUTE_MS > pause_ms)
            return minutes[i] * MINUTE_MS;
    return 0;
}

static enum dialog_result press_in_note(struct dialog *d, int key)
{
    strbuf_reset(&d->error);
    if (key == UI_KEY_TAB && d->has_outdated) {
        d->with_outdated = !d->with_outdated;
        return DIALOG_PREVIEW;
    }
    if (key == UI_KEY_TAB && d->has_unfinished) {
        d->gives_up = !d->gives_up;
        return DIALOG_PREVIEW;
    }
    if (key == UI_KEY_TAB && action_is_about_pause(d->kind)) {
        d->pause_ms = next_pause_ms(d->pause_ms);
        return DIALOG_PREVIEW;
    }
    if (key == KEY_CTRL_E && d->has_earlier) {
        d->without_earlier = !d->without_earlier;
        return DIALOG_PREVIEW;
    }
    if (key == UI_KEY_BACK_TAB && d->doubts) {
        unsigned next = ((d->without & d->doubts) - 1) & d->doubts; /* all, then each, then none */

        d->without = (d->without & ~d->doubts) | next;
        return DIALOG_PREVIEW;
    }
    if (key == UI_KEY_ENTER)
        ask(d);
    else if (key == UI_KEY_BACKSPACE || key == '\b')
        erase_character(&d->note);
    else if (key == UI_KEY_CLEAR_LINE)
        strbuf_reset(&d->note);
    else if (key == UI_KEY_UP || key == UI_KEY_DOWN)
        d->scroll = MAX(d->scroll + (key == UI_KEY_UP ? -1 : 1), 0);
    else
        add_to_note(d, key);
    return DIALOG_NOTHING;
}

enum dialog_result dialog_press(struct dialog *d, int key)
{
    if (key == UI_KEY_ESCAPE)
        dialog_close(d);
    else if (d->step == DIALOG_NOTE)
        return press_in_note(d, key);
    else if (key == UI_KEY_ENTER) /* back in the note, the y that follows would be lost in it */
        d->step = DIALOG_QUESTION;
    else if (key != 'y')
        dialog_return(d, NULL);
    else if (d->step == DIALOG_ARMED)
        return DIALOG_CONFIRM;
    return DIALOG_NOTHING;
}

/* ---- the outcome ---- */

bool dialog_add_progress(const struct redrive_progress *redrive, struct strbuf *out)
{
    static const struct {
        enum send_result result;
        const char *name;
    } results[] = {{SEND_PROCESSED, "processed"},
                   {SEND_REFUSED_AGAIN, "refused again"},
                   {SEND_WAITING, "waiting"}};
    bool has_unsent = redrive->counts.sent < redrive->records;
    const char *separator = ": ";

    if (redrive->is_running)
        strbuf_adds(out, "Sending. ");
    if (redrive->has_failed)
        strbuf_adds(out, "The redrive has failed. ");
    strbuf_adds(out, format_count(redrive->counts.sent).text);
    if (has_unsent)
        strbuf_addf(out, " of %s", format_count(redrive->records).text);
    strbuf_adds(out, " sent");
    for (size_t i = 0; i < sizeof(results) / sizeof(*results); i++) {
        int64_t count = redrive->counts.results[results[i].result];

        if (count == 0)
            continue;
        strbuf_addf(out, "%s%s %s", separator, format_count(count).text, results[i].name);
        separator = ", ";
    }
    if (*redrive->warning)
        strbuf_addf(out, "; %s", redrive->warning);
    return redrive->has_failed || *redrive->warning || (!redrive->is_running && has_unsent);
}
