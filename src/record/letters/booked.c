#include "record/letters/booked.h"

#include <string.h>

#include "base/utf8.h"

static const char *const remarks[] = {BOOKED_NO_ANSWER, BOOKED_NO_LAST_ANSWER,
                                      BOOKED_STILL_RUNNING};

/* Returns the remark of an error, or "". A handler may well answer "only 2 seats may be booked", so
 * only the whole remark counts. */
static const char *find_remark(const char *error)
{
    for (size_t i = 0; i < sizeof(remarks) / sizeof(*remarks); i++)
        if (strstr(error, remarks[i]))
            return remarks[i];
    return "";
}

bool booked_is_in(const char *text)
{
    if (!text)
        return false;
    return *find_remark(text) || strncmp(text, BOOKED_SUMMARY, strlen(BOOKED_SUMMARY)) == 0;
}

bool booked_is_remark(const char *text, size_t len)
{
    for (size_t i = 0; i < sizeof(remarks) / sizeof(*remarks); i++)
        if (len == strlen(remarks[i]) && memcmp(text, remarks[i], len) == 0)
            return true;
    return false;
}

void booked_copy_error(char *out, size_t size, const char *error)
{
    const char *remark = strlen(error) < size ? "" : find_remark(error);
    size_t len = utf8_copy(out, size - strlen(remark), error);

    memcpy(out + len, remark, strlen(remark) + 1);
}
