#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"

/* Appends one JSON document to a strbuf, value by value, and adds the commas.
 *
 *     struct json_writer w = json_writer_on(&line);
 *     json_begin_object(&w, NULL);
 *     json_string(&w, "outcome", "processed");
 *     json_end_object(&w);
 *
 * `key` is the member's name inside an object and NULL elsewhere; it is not escaped. Texts must be
 * valid UTF-8 (RFC 8259); for bytes that may not be, use json_bytes. */
struct json_writer {
    struct strbuf *out;
    bool needs_comma;
};

struct json_writer json_writer_on(struct strbuf *out);

/* Returns a text as a `key`: with escapes. It is in `out`, whose earlier content is dropped. */
const char *json_name(const char *text, struct strbuf *out);

void json_begin(struct json_writer *w, const char *key, char bracket);
void json_end(struct json_writer *w, char bracket);
#define json_begin_object(w, key) json_begin((w), (key), '{')
#define json_end_object(w)        json_end((w), '}')
#define json_begin_array(w, key)  json_begin((w), (key), '[')
#define json_end_array(w)         json_end((w), ']')

void json_string(struct json_writer *w, const char *key, const char *text);
void json_string_n(struct json_writer *w, const char *key, const char *text, size_t len);
void json_int(struct json_writer *w, const char *key, int64_t value);
void json_bool(struct json_writer *w, const char *key, bool value);
void json_null(struct json_writer *w, const char *key);

/* A text that need not be valid UTF-8: other bytes become U+FFFD. NULL becomes null. */
void json_text(struct json_writer *w, const char *key, const char *text);
void json_text_n(struct json_writer *w, const char *key, const char *text, size_t len);

/* Returns the text of `n` / 10^decimals: 1250 cents are 12.50. It is in `out`. */
#define JSON_DECIMAL_SIZE 24
const char *json_decimal(int64_t n, int decimals, char out[JSON_DECIMAL_SIZE]);

/* A number that is unknown if it is negative: null. */
void json_known(struct json_writer *w, const char *key, int64_t value);

/* Milliseconds since 1970 as RFC 3339. json_known_time writes null for 0. */
void json_time(struct json_writer *w, const char *key, int64_t wall_ms);
void json_known_time(struct json_writer *w, const char *key, int64_t wall_ms);

/* Appends a text as YAML: as it is if no reader can take it for something else, otherwise as a JSON
 * string, which is YAML too. */
void yaml_string(struct strbuf *out, const char *text);

/* A number with `decimals` digits after the point. Infinity and NaN become null. */
void json_number(struct json_writer *w, const char *key, double value, int decimals);

/* Appends a finite number with the fewest digits that give the same float or double again. */
void json_add_real(struct strbuf *out, double number, bool is_float);

/* Bytes that are JSON already: a value, or with `key` NULL several values or members. */
void json_raw(struct json_writer *w, const char *key, const char *json, size_t len);

/* Any bytes: as text if they are valid UTF-8, else as base64, with `encoding_key`: "base64". */
void json_bytes(struct json_writer *w, const char *key, const char *encoding_key, const char *bytes,
                size_t len);

/* The same for bytes that are no text, whatever they look like. `encoding_key` may be NULL. */
void json_base64(struct json_writer *w, const char *key, const char *encoding_key,
                 const char *bytes, size_t len);
