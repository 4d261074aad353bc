#include "record/letters/cause_response.h"

#include <stdio.h>
#include <string.h>

#include "record/stored_words.h"

#define STATUS_DIGITS 3

static const char *skip(const char *text, const char *words)
{
    return strncmp(text, words, strlen(words)) == 0 ? text + strlen(words) : text;
}

/* Returns what follows the word before a status, or "". Only the first clause counts, since a body
 * may quote another server. */
static const char *find_status(const char *text)
{
    const char *own = skip(text, ACTION_BEFORE_CAUSE);
    const char *word =
        memmem(own, strcspn(own, ":"), BEFORE_HTTP_STATUS, strlen(BEFORE_HTTP_STATUS));

    return word ? word + strlen(BEFORE_HTTP_STATUS) : "";
}

static struct response status_at(const char *text)
{
    struct response r = {""};

    if (strspn(text, "0123456789") == STATUS_DIGITS)
        memcpy(r.text, text, STATUS_DIGITS);
    return r;
}

struct response cause_response_of(const char *error)
{
    return status_at(find_status(error ? error : ""));
}

bool cause_response_is(const char *error, const char *response)
{
    const struct response own = cause_response_of(error);

    return strcmp(*own.text ? own.text : RESPONSE_NONE, response) == 0;
}

struct response cause_response_read(const char *text)
{
    const char *status = skip(text, BEFORE_HTTP_STATUS);

    if (strcmp(text, RESPONSE_NONE) == 0)
        return (struct response){RESPONSE_NONE};
    return status_at(strlen(status) == STATUS_DIGITS ? status : "");
}

void cause_response_put(struct json_writer *w, const char *response)
{
    const struct response status = status_at(response ? response : "");
    char text[sizeof(BEFORE_HTTP_STATUS RESPONSE_NONE)];

    snprintf(text, sizeof(text), BEFORE_HTTP_STATUS "%s", status.text);
    json_text(w, "response", *status.text ? text : response && *response ? response : NULL);
}

const char *cause_response_fill(char out[CAUSE_WORDING_SIZE], const char *key, const char *response)
{
    const char *hidden = find_status(key);

    if (!response || !*status_at(response).text || *hidden != '#')
        return key;
    snprintf(out, CAUSE_WORDING_SIZE, "%.*s%s%s", (int)(hidden - key), key, response, hidden + 1);
    return out;
}
