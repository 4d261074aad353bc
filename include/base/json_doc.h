#pragma once

#include <cjson/cJSON.h>
#include <stddef.h>
#include <stdint.h>

/* Reads JSON documents with cJSON. Orders and journal lines do not use this, because cJSON is too
 * slow for them: see base/json_reader.h. */

/* Parses exactly one JSON value. Returns a document for cJSON_Delete, or NULL if the text is not
 * valid or nested deeper than 1000 levels. Strings end at an escaped NUL; numbers are doubles. */
struct cJSON *json_doc_read(const char *text, size_t len);

/* The member `name`, and its text if it is a string; else NULL. `object` may be NULL. */
const struct cJSON *json_doc_get(const struct cJSON *object, const char *name);
const char *json_doc_text(const struct cJSON *object, const char *name);

/* The value of an integer. Returns `otherwise` if `item` is NULL, not a number or has a fraction,
 * and from 2^53 on, where doubles are no longer exact. */
int64_t json_doc_integer(const struct cJSON *item, int64_t otherwise);

/* True if the two are equal, apart from members that only the objects of `whole` have. */
bool json_doc_contains(const struct cJSON *whole, const struct cJSON *part);
