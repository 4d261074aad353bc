#include "base/json_doc.h"

#include <math.h>
#include <string.h>

#define SPACE " \t\r\n"

struct cJSON *json_doc_read(const char *text, size_t len)
{
    const char *end = NULL;
    cJSON *doc = cJSON_ParseWithLengthOpts(text, len, &end, false);

    while (doc && end < text + len && *end && strchr(SPACE, *end))
        end++;
    if (doc && end == text + len)
        return doc;
    cJSON_Delete(doc);
    return NULL;
}

const struct cJSON *json_doc_get(const struct cJSON *object, const char *name)
{
    return cJSON_GetObjectItemCaseSensitive(object, name);
}

const char *json_doc_text(const struct cJSON *object, const char *name)
{
    return cJSON_GetStringValue(json_doc_get(object, name));
}

int64_t json_doc_integer(const struct cJSON *item, int64_t otherwise)
{
    double n = cJSON_IsNumber(item) ? item->valuedouble : NAN;

    return fabs(n) < 0x1p53 && trunc(n) == n ? (int64_t)n : otherwise;
}

bool json_doc_contains(const struct cJSON *whole, const struct cJSON *part)
{
    if (cJSON_IsObject(whole) && cJSON_IsObject(part)) {
        for (const struct cJSON *member = part->child; member; member = member->next)
            if (!json_doc_contains(json_doc_get(whole, member->string), member))
                return false;
        return true;
    }
    if (!cJSON_IsArray(whole) || !cJSON_IsArray(part))
        return cJSON_Compare(whole, part, true);
    for (whole = whole->child, part = part->child; whole && part;
         whole = whole->next, part = part->next)
        if (!json_doc_contains(whole, part))
            return false;
    return !whole && !part;
}
