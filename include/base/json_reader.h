#pragma once

#include <stddef.h>

#include "base/arena.h"
#include "base/err.h"
#include "base/json_path.h"
#include "base/strbuf.h"

/* A JSON reader for what must be fast: orders and journal lines. With cJSON, an order takes about
 * twice the instructions. See also json_writer.h. */

/* What it accepts. */
enum json_rules {
    JSON_STRICT, /* RFC 8259 without what other programs refuse or change: lone surrogate escapes,
                    \u0000, and numbers too large for a double */
    JSON_ANY,    /* RFC 8259 in valid UTF-8 */
    /* For journal lines, which scan.h reads: also any byte above 0x7f in a string, since a line
     * with a broken character is still worth reading. */
    JSON_LENIENT,
};

enum json_kind {
    JSON_NONE, /* no value, as in a zeroed node */
    JSON_NULL,
    JSON_FALSE,
    JSON_TRUE,
    JSON_NUMBER,
    JSON_STRING,
    JSON_ARRAY,
    JSON_OBJECT,
};

/* One value. `name` and `text` do not end in a NUL; they are unescaped only in a tree. */
struct json_node {
    enum json_kind kind;
    const char *name; /* of an object's member; else NULL */
    size_t name_len;
    const char *text; /* of a string: without quotes; else the JSON as it was read */
    size_t text_len;
    struct json_node *child; /* the first member or element, if there is a tree */
    struct json_node *next;  /* the next member or element of the same parent */
};

struct json_tree {
    const struct json_node *root;
    bool is_compact; /* no white space outside of strings, and no lone surrogate in them */
};

struct json_reader {
    const char *start;
    const char *end;
    int depth; /* of arrays and objects, now */
    int max_depth;
    enum json_rules rules;
    bool must_change;      /* the tree is not compact */
    bool has_infinite;     /* a number is too large; reported only if there is no other error */
    struct arena *arena;   /* of the tree; NULL: no tree, and strings stay escaped */
    struct err *e;         /* or NULL; its text does not say where the error is */
    const char *failed_at; /* there; `end` if the text is cut off */
};

/* Returns "a number", "an object" and so on, for messages. */
const char *json_kind_name(const struct json_node *n);

/* Each function takes a position and returns the one after what it read; NULL: invalid JSON. */
const char *json_read_space(struct json_reader *r, const char *p);

/* Reads a member of an object (name and value), or an element of an array. */
const char *json_read_child(struct json_reader *r, const char *p, struct json_node *n,
                            bool is_member);

/* Reads exactly one JSON value by JSON_STRICT or JSON_ANY, with nothing but white space around it.
 * A byte order mark is an error, and so are arrays and objects nested deeper than `max_depth` (the
 * outermost counts as 1). In the strings of the tree, a lone surrogate and \u0000 become U+FFFD.
 *
 * Returns true with the tree, whose nodes are in `arena` and point into `bytes`. Returns false with
 * `e`, in ASCII, usually with its byte offset. */
bool json_tree_read(struct json_tree *tree, const char *bytes, size_t len, enum json_rules rules,
                    int max_depth, struct arena *arena, struct err *e);

/* Returns the value at `path` below `root`, or NULL if there is none. If an object has several
 * members of that name, the last one counts, as in most JSON libraries. */
const struct json_node *json_tree_find(const struct json_node *root, const struct json_path *path);

/* The same for only the step of the path that has this index. */
const struct json_node *json_tree_step(const struct json_node *parent, const struct json_path *path,
                                       size_t step);

/* Appends a text that json_tree_read accepted, without the white space outside of strings. Half
 * a surrogate pair, as it remains of an emoji that was cut, becomes U+FFFD: many readers refuse
 * it. */
void json_minify(const char *bytes, size_t len, struct strbuf *out);

/* Copies a text into `out`: at most `cap` - 1 bytes, cut between characters, and a NUL. Replaces
 * the escapes of a string, which must be valid; \u0000 and lone surrogates become U+FFFD. Returns
 * how many bytes were written, without the NUL. */
size_t json_copy_text(const char *text, size_t len, bool is_string, char *out, size_t cap);
