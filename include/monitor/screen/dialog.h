#pragma once

#include "actions/plan.h"
#include "base/strbuf.h"
#include "record/actions/action.h"

/* The dialog of an action. It shows the preview that the page would show, and takes a note:
 *
 *   NOTE --Enter--> QUESTION --dialog_arm--> ARMED --y--> DIALOG_CONFIRM
 *
 * The caller arms it when the question has been on the screen for a moment without any input. Enter
 * then disarms it, and any other key leads back to the note, so text that is pasted or typed ahead
 * never gets to the end. Pure. */

enum dialog_step { DIALOG_CLOSED, DIALOG_NOTE, DIALOG_QUESTION, DIALOG_ARMED };

enum dialog_result {
    DIALOG_NOTHING,
    DIALOG_PREVIEW, /* one of the choices has changed: call dialog_show again */
    DIALOG_CONFIRM,
};

#define DIALOG_USUAL_PAUSE_MS INT64_C(1800000)

/* A zeroed one is closed. Its texts are not safe to print. */
struct dialog {
    enum dialog_step step;
    enum action_kind kind;
    struct strbuf text;     /* the lines of the preview */
    struct strbuf question; /* empty if there is nothing to confirm */
    struct strbuf note;
    struct strbuf error;
    bool has_outdated, with_outdated;
    bool has_earlier, without_earlier;
    unsigned doubts, without;      /* sets: whose records can be left out, and whose are */
    bool has_unfinished, gives_up; /* of a closing: events that the tracker may still try */
    int64_t pause_ms;              /* 0: the tracker is to resume */
    int scroll;
};

/* Shows the preview of a plan. It keeps the note. A send begins with its doubts and
 * the orders that are sent, since a small window shows no more. */
void dialog_show(struct dialog *d, enum action_kind kind, const struct plan_preview *preview);
void dialog_close(struct dialog *d);

const char *dialog_title(const struct dialog *d);

/* `key` is a character or an enum ui_key. */
enum dialog_result dialog_press(struct dialog *d, int key);

/* Takes a byte that the terminal has marked as pasted. It can only become part of the note. */
void dialog_paste(struct dialog *d, int byte);

void dialog_arm(struct dialog *d);

/* Takes the question back, as after a resize. `error` may be NULL. */
void dialog_return(struct dialog *d, const char *error);

/* Appends a line about a redrive. Returns true if the producer's
 * output is needed to understand it. */
bool dialog_add_progress(const struct redrive_progress *redrive, struct strbuf *out);
