#pragma once

#include "producer/redrive/value_edit.h"

/* The rules for a series: several events of one order, which a person corrects in one file. Each
 * event is one line, without any mark, so that sed and jq can be the editor, too. Those of
 * value_edit.h apply to each line. The functions that can fail return 0, or -1 with `e`. Pure. */

struct series_event {
    struct order_format format;
    const struct message *original; /* its value is not NULL */
    struct strbuf *value;           /* gets the new value; stays empty if the line is unchanged */
};

struct series_edit {
    const struct series_event *events;
    size_t count;
};

/* True if a line can stand for the event. Line ends mean nothing only in JSON. */
bool series_edit_fits_line(const struct series_event *event);

/* Appends the text for the editor. */
int series_edit_begin(const struct series_edit *s, struct strbuf *text, struct err *e);

/* Removes a byte order mark from what the editor has saved. Fails if that text is empty, or if no
 * line has changed. White space between the tokens of JSON is no change, nor is a blank line. */
int series_edit_find_change(const struct series_edit *s, struct strbuf *saved, struct err *e);

/* Then makes the new values, and appends the differences, safe to print. Fails if a line is
 * missing, added, moved or invalid. */
int series_edit_take(const struct series_edit *s, const struct strbuf *saved,
                     struct strbuf *differences, struct err *e);
