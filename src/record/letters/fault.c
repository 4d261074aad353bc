#include "record/letters/fault.h"

#include <stdlib.h>
#include <string.h>

#include "base/stable_hash.h"
#include "base/strbuf.h"
#include "record/letters/cause_response.h"
#include "record/stored_words.h"

uint64_t fault_of_error(const char *error)
{
    const char *remedy = strstr(error, BEFORE_OWN_REMARK);
    const uint64_t status = strtoul(cause_response_of(error).text, NULL, 10); /* a cause hides it */
    LOCAL_STRBUF own = {0};
    char cause[CAUSE_SIZE];

    if (!*error)
        return 0;
    strbuf_add(&own, error, remedy ? (size_t)(remedy - error) : strlen(error));
    cause_make(cause, NULL, strbuf_text(&own));
    return stable_hash(stable_hash_number(status), cause, strlen(cause)) | 1;
}

uint64_t fault_of_kind(int kind)
{
    return stable_hash_number((uint64_t)kind) | 1;
}
