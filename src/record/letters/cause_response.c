#include "record/letters/cause_response.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "record/stored_words.h"

#define HIDDEN        BEFORE_HTTP_STATUS "#"
#define STATUS_DIGITS 3

static const char *skip(const char *text, const char *words)
{
    return strncmp(text, words, strlen(words)) == 0 ? text + strlen(words) : text;
}

/* Returns where the handler's error begins, also in that of a give-up. */
static const char *own_error(const char *text)
{
    return skip(text, ACTION_BEFORE_CAUSE);
}

int cause_response_status(const char *error)
{
    const char *response = own_error(error);
    const char *status = skip(response, BEFORE_HTTP_STATUS);

    if (status == response || strspn(status, "0123456789") != STATUS_DIGITS)
        return 0;
    return (int)strtol(status, NULL, 10);
}

const char *cause_response(char out[CAUSE_RESPONSE_SIZE], const char *key, const char *error)
{
    const char *response = own_error(error);
    const char *status = skip(response, BEFORE_HTTP_STATUS);
    const char *rest = skip(own_error(key), HIDDEN);
    size_t digits = strspn(status, "0123456789");

    if (rest == own_error(key) || status == response)
        return NULL;
    if (digits == 0 || digits > STATUS_DIGITS)
        return NULL;
    if (strstr(rest, HIDDEN)) /* --cause would find the status that the body quotes, too */
        return NULL;
    snprintf(out, CAUSE_RESPONSE_SIZE, "%.*s", (int)(status + digits - response), response);
    return out;
}

const char *cause_response_fill(char out[CAUSE_WORDING_SIZE], const char *key, const char *response)
{
    const char *hidden = own_error(key);

    if (!response)
        return key;
    snprintf(out, CAUSE_WORDING_SIZE, "%.*s%s%s", (int)(hidden - key), key, response,
             skip(hidden, HIDDEN));
    return out;
}
