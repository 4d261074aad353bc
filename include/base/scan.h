#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/json_reader.h"

/* An iterator over the members of a JSON object or the elements of an array, which builds no tree.
 * It uses the lenient mode of json_reader.h. All values point into the text. Pure. */

#define SCAN_MAX_DEPTH 256 /* deeper nesting is an error */

/* A value as it is in the text. A string is without its quotes and still has its escapes. */
struct scan_value {
    enum json_kind kind;
    const char *text;
    size_t len;
};

struct scan {
    struct json_reader reader;
    const char *p;
    char close;
    bool is_first;
};

/* Starts with a text that consists of one object or array. Returns 0, or -1 for another text. */
int scan_begin(struct scan *s, const char *text, size_t len);

/* Reads the next member or element. Returns 1 with `value` and, in an object, `key`, whose kind is
 * JSON_NONE in an array. Returns 0 at the end of the text, or -1 if it is not valid JSON. */
int scan_next(struct scan *s, struct scan_value *key, struct scan_value *value);

/* A quicker scan_next, after the first member: reads the next one if it has this name, without
 * white space or escapes. Otherwise returns false, and scan_next may follow. */
bool scan_member(struct scan *s, const char *name, size_t len, struct scan_value *value);

/* True if the value is the string `name`, written without escapes. */
bool scan_is(const struct scan_value *v, const char *name);

/* The value of the first member `name`; of kind JSON_NONE if there is none, or no object. */
struct scan_value scan_find(const struct scan_value *object, const char *name);

/* Returns 0 with the integer, or -1: also for a fraction, an exponent, or too large a number. */
int scan_int(const struct scan_value *v, int64_t *out);

/* Returns 0 with the number, or -1 if it is not a number or does not fit into a double. */
int scan_number(const struct scan_value *v, double *out);

/* Writes a string unescaped into `out`: at most `cap` - 1 bytes, cut between characters, and a NUL.
 * Lone surrogates and \u0000 become U+FFFD. JSON_NONE and JSON_NULL give "", other kinds their
 * JSON. Returns how many bytes were written, without the NUL. */
size_t scan_text(const struct scan_value *v, char *out, size_t cap);
