#pragma once

#include <stddef.h>

#include "base/strbuf.h"

/* The cause of a refusal: a text that is the same for failures which differ only in ids and
 * numbers. Alarms, screen, page and redrive group refusals by it. All functions here are pure. */

#define CAUSE_SIZE         256
#define CAUSE_WORDING_SIZE 512
#define CAUSE_LEGEND       "# stands for a value that varies"

/* Makes the cause from the class of the exception and the error, which may both be NULL:
 *
 *     AddressException: no postcode in the address of order #
 *
 * Each word with a digit or an @ becomes #. The result is printable, and never empty. */
void cause_make(char out[CAUSE_SIZE], const char *exception, const char *error);

/* Makes the wording of one failure: its cause, but with all words as they are. */
void cause_word(char out[CAUSE_WORDING_SIZE], const char *exception, const char *error);

/* Reduces a wording to what it shares with another one of the same cause. Words that differ become
 * #, and so does each e-mail address. Given all wordings of a cause, this leaves a text for people:
 *
 *     unknown product LAMP-9 in order #
 *
 * It is shorter than CAUSE_SIZE, and cause_contains finds it in each of them. */
void cause_share(char shared[CAUSE_WORDING_SIZE], const char *wording);

/* True if the wording or the error, which may be NULL, contains the text. In the wording, a # of
 * the text also stands for a word with a digit or an @.
 *
 * WARNING: a redrive stores such texts in its progress. If a later version finds a text in more
 * dead letters, it takes them for sent. */
bool cause_contains(const char *wording, const char *error, const char *text);

/* Returns the error without the lines about the listener that Spring may put in front of it. */
const char *cause_skip_details(const char *error);

/* Returns the part of an error that people want to read, and its length: the first line, without
 * what a framework has put in front. `error` may be NULL. */
const char *cause_message(const char *error, size_t *len);

/* As cause_make, for a summary. The name of a field stays, even in "address2: is required". */
void cause_of_summary(char out[CAUSE_SIZE], const char *summary);

/* Returns the length of an error's first line. An endpoint's summary has its lines joined, so this
 * also knows how the second line of a PostgreSQL error begins, which quotes the row. */
size_t cause_first_line_len(const char *error);

/* Puts that line into `out`, and returns it. The log joins the lines of an error, so an event that
 * alarms quote must have only this one. NULL gives NULL. */
const char *cause_first_line(struct strbuf *out, const char *error);

/* Appends `len` bytes of an error, with # for each word that has an @. A position such as "@17"
 * stays. */
void cause_add_without_addresses(struct strbuf *out, const char *error, size_t len);
