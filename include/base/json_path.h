#pragma once

#include <stddef.h>
#include <stdint.h>

/* Where a value is in a JSON document, as users write it: names with dots ("payload.order.id"), or
 * a JSON Pointer (RFC 6901, "/payload/order.id") for names that contain dots. A number selects an
 * array's element. The same as JSONPath is understood: "$.items[0]['order.id']". Blanks around it
 * do not count: see blank.h. */

#define JSON_PATH_MAX_STEPS 16
#define JSON_PATH_MAX_BYTES 255
#define JSON_STEP_EACH      (-2) /* the index of the name "*" */

/* One step down. Its name is at `names + at`. */
struct json_step {
    uint8_t at;
    uint8_t len;
    int32_t index; /* the element of an array, negative if the name is no number */
};

/* A plain value that can be copied. Without steps it is unset. */
struct json_path {
    struct json_step steps[JSON_PATH_MAX_STEPS];
    size_t count;
    char names[JSON_PATH_MAX_BYTES];
    bool had_rare_blank; /* around its text, and no ordinary space */
};

/* Returns true with the path, or false if the text is not one: empty, a name that is empty (with
 * dots only), a wrong escape, too long, or too many steps. Pure. */
bool json_path_parse(struct json_path *path, const char *text);

/* The same, but it also takes [*], for a reader that follows each element of an array. Pure. */
bool json_path_parse_each(struct json_path *path, const char *text);

/* A rare blank around a path was mostly pasted by accident. But the name of a member may really
 * have one, as when it comes from the titles of a CSV file. So a path that had such a blank
 * is followed with this: true if `name` is that of the step, except for blanks around it. Pure. */
bool json_path_has_padded_name(const struct json_path *path, size_t step, const char *name,
                               size_t len);

/* For a reader that compares names by their bytes: returns true if the text has such a blank, with
 * the path whose names keep it. Takes [*]. Pure. */
bool json_path_parse_padded(struct json_path *path, const char *text, size_t len);

/* Takes the next of several paths with commas between them, as in "order.id, orderId". `*rest`
 * begins as the list. Returns false at its end. `path` has no steps if the element is no path.
 * Pure. */
bool json_path_next(const char **rest, struct json_path *path);

#define JSON_PATH_MAX_ALTERNATIVES 16

/* True if each element of this list is a path, and there are not too many. Pure. */
bool json_path_is_list(const char *text);
