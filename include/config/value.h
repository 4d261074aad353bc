#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"

/* Parses and checks the values of settings, independent of the locale. The functions that have `e`
 * return 0, or -1 with ERR_USAGE, which shows what is allowed; then `*out` is unchanged. */

/* Accepts decimal digits, with a minus sign if negative. White space and leading zeros are errors:
 * some YAML readers take a leading zero for octal. */
int value_read_int(const char *text, int64_t min, int64_t max, int64_t *out, struct err *e);

/* Accepts 2, 0.25 and 1e-3, but not "nan" or "inf". */
int value_read_number(const char *text, int64_t min, int64_t max, double *out, struct err *e);

/* Accepts true, yes, on, 1 and false, no, off, 0. Case is ignored. */
int value_read_bool(const char *text, bool *out, struct err *e);

/* Sets `*out` to the index of `text` in `choices`, which ends with NULL. Case is ignored. */
int value_read_choice(const char *text, const char *const *choices, unsigned *out, struct err *e);

/* Accepts min..max bytes of UTF-8 without control characters. */
int value_check_text(const char *text, int64_t min, int64_t max, struct err *e);

/* The same for a text that may be empty, and may have a secret. The error does not quote it. */
int value_check_unquoted(const char *text, int64_t max, struct err *e);

/* Accepts one duration, such as 90m, or "". */
int value_check_duration(const char *text, struct err *e);

/* Accepts a valid name of a Kafka topic: 1 to 249 of a-z A-Z 0-9 . _ - but not "." or "..". */
int value_check_topic(const char *text, struct err *e);
int value_check_optional_topic(const char *text, struct err *e);

/* Accepts one or more of [protocol://]host[:port], comma-separated. */
int value_check_brokers(const char *text, struct err *e);

/* Accepts http://host..., https://host..., unix:/path/to/socket[:/url/path], an empty text, and a
 * text that begins with a reference (config/reference.h). */
int value_check_url(const char *text, struct err *e);

/* Accepts the address of the web page, without login and query, or an empty text. The error does
 * not quote the text, which may have the page's key. */
int value_check_page_url(const char *text, struct err *e);

/* Accepts a text for /bin/sh -c, which may have several lines. */
int value_check_command(const char *text, struct err *e);

/* The same for a jq filter, which may be longer. Its syntax is not checked. */
int value_check_filter(const char *text, struct err *e);

/* Accepts an empty text and a list for json_path_next. That of the status may have more than
 * paths: see order/status/status_path.h. */
int value_check_path(const char *text, struct err *e);
int value_check_status_path(const char *text, struct err *e);

/* Accepts a list for base/duration.h, or an empty text: of names, or of durations that may have a
 * name before them. */
int value_check_names(const char *text, struct err *e);
int value_check_durations(const char *text, struct err *e);

/* A list of NAME=PATH, see settings/field_list.h. */
int value_check_fields(const char *text, struct err *e);

/* Appends "1 to 100", or "0 or more" if `max` is INT64_MAX. */
void value_add_range(struct strbuf *out, int64_t min, int64_t max);

/* A text for a message: in quotes, on one line, cut if long, with masked passwords. */
struct value_quoted {
    char text[100];
};
struct value_quoted value_quote(const char *text);

/* Returns a name for a message: unchanged if it consists of a-z A-Z 0-9 . _ - only, else quoted. */
struct value_quoted value_name(const char *text);
