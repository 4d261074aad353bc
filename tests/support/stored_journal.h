#pragma once

#include "base/strbuf.h"
#include "history/store/store.h"

/* A journal in a temporary file, and a temporary store that reads it. */
struct stored_journal {
    char path[256];
    struct store *store;
    bool is_buffered;
    struct strbuf unwritten;
};

/* Of `options`, which may be NULL, the settings for orders count; those left out have their
 * defaults. */
void stored_journal_open(struct stored_journal *j, const struct store_options *options);
void stored_journal_close(struct stored_journal *j);

/* From now on, lines reach the file only in stored_journal_take. This is for long histories, in
 * which a write for each line takes a quarter of the time. */
void stored_journal_buffer(struct stored_journal *j);

/* Appends whole lines. */
void stored_journal_add(struct stored_journal *j, const char *lines);

/* Appends one line and its newline. */
void stored_journal_add_line(struct stored_journal *j, const char *text, size_t len);

/* Dismisses a refusal in the name of anna, or takes that back. */
void stored_journal_dismiss(struct stored_journal *j, const struct refusal *r, int64_t at_ms,
                            bool is_taken_back);

/* Appends a line to the file of actions. */
void stored_journal_act(struct stored_journal *j, struct action a);

/* Reads all that is new, and sums up. The day begins at midnight UTC. */
struct answers *stored_journal_take(struct stored_journal *j, int64_t now_ms);
