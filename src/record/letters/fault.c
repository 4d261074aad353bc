#include "record/letters/fault.h"

#include <stdlib.h>
#include <string.h>

#include "base/stable_hash.h"
#include "base/strbuf.h"
#include "record/letters/cause.h"
#include "record/stored_words.h"

/* A cause hides all numbers, but 401 and 503 are different faults even without a body. */
static uint64_t status_of(const char *error)
{
    const char *at = strstr(error, BEFORE_HTTP_STATUS);

    return at ? strtoul(at + strlen(BEFORE_HTTP_STATUS), NULL, 10) : 0;
}

uint64_t fault_of_error(const char *error)
{
    const char *remedy = strstr(error, BEFORE_OWN_REMARK);
    LOCAL_STRBUF own = {0};
    char cause[CAUSE_SIZE];

    if (!*error)
        return 0;
    strbuf_add(&own, error, remedy ? (size_t)(remedy - error) : strlen(error));
    cause_make(cause, NULL, strbuf_text(&own));
    return stable_hash(stable_hash_number(status_of(error)), cause, strlen(cause)) | 1;
}

uint64_t fault_of_kind(int kind)
{
    return stable_hash_number((uint64_t)kind) | 1;
}
