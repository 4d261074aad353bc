#pragma once

#include <stddef.h>
#include <stdint.h>

/* Members of an object in a log line's metadata. Anybody may have written the line, so each
 * function gives 0 or "" for one that is missing or makes no sense. `object` may be NULL. Pure. */

struct cJSON;

/* Returns milliseconds since 1970. */
int64_t log_member_time(const struct cJSON *object, const char *name);

/* Returns a number that is small enough to be added to others. */
int64_t log_member_count(const struct cJSON *object, const char *name);

bool log_member_is_true(const struct cJSON *object, const char *name);
const char *log_member_text(const struct cJSON *object, const char *name);
void log_member_copy(const struct cJSON *object, const char *name, char *out, size_t size);
