#pragma once

#include "base/err.h"
#include "base/strbuf.h"

/* The HTTP headers of processor.headers, as one line of text:
 *
 *     x-api-key: ${file:/run/secrets/key}, accept: application/json, text/plain
 *
 * Values often have commas, so a comma begins the next header only if a name and a colon follow it.
 * A backslash before such a comma keeps it in the value. The values are secrets, so no error shows
 * one, nor any text that may be a part of one. Pure. */

#define HEADER_LIST_MAX       32
#define HEADER_LIST_MAX_BYTES 32768

/* Begin with `= {0}`. */
struct listed_header {
    struct strbuf name; /* empty if the element does not begin with a name and a colon */
    struct strbuf value;
};

#define LOCAL_LISTED_HEADER [[gnu::cleanup(header_list_release_one)]] struct listed_header

void header_list_release_one(struct listed_header *h);

/* Takes the next header, without the blanks around its name and value. `*rest` begins as the list.
 * Returns false at its end. */
bool header_list_next(const char **rest, struct listed_header *h);

/* Returns true if the list has a header of this name, in any case. */
bool header_list_has(const char *list, const char *name);

/* True for the few names whose value is never a secret. */
bool header_list_is_public(const char *name);

/* Appends a header so that header_list_next gives this value, whatever commas it has. Returns 0, or
 * -1 with ERR_USAGE if the tracker cannot send the header, or the list has no room for it. */
int header_list_add(struct strbuf *list, const char *name, const char *value, struct err *e);

/* The same without a check, for other lists of names and values. Returns false, and appends
 * nothing, if header_list_next would not find the name. */
bool header_list_add_pair(struct strbuf *list, const char *name, const char *value);

/* Like header_list_add, for one header that is written as "Name: value". */
int header_list_add_line(struct strbuf *list, const char *line, struct err *e);

/* Returns 0, or -1 with ERR_USAGE if header_list_add would refuse one of the headers. */
int header_list_check(const char *list, struct err *e);
