#include "record/log/log_member.h"

#include <string.h>

#include "base/json_doc.h"
#include "base/rfc3339.h"
#include "base/utf8.h"

#define COUNT_MAX INT32_MAX /* so that a damaged line overflows no sum */

int64_t log_member_time(const cJSON *object, const char *name)
{
    const char *text = json_doc_text(object, name);
    int64_t ms;

    return text && rfc3339_parse(text, strlen(text), &ms) == 0 ? ms : 0;
}

int64_t log_member_count(const cJSON *object, const char *name)
{
    int64_t count = json_doc_integer(json_doc_get(object, name), 0);

    return count >= 0 && count <= COUNT_MAX ? count : 0;
}

bool log_member_is_true(const cJSON *object, const char *name)
{
    return cJSON_IsTrue(json_doc_get(object, name));
}

const char *log_member_text(const cJSON *object, const char *name)
{
    const char *text = json_doc_text(object, name);

    return text ? text : "";
}

void log_member_copy(const cJSON *object, const char *name, char *out, size_t size)
{
    utf8_copy(out, size, log_member_text(object, name));
}
