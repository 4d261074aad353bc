#include "record/letters/lead.h"

#include <string.h>

#include "record/letters/booked.h"
#include "record/stored_words.h"

static const struct {
    const char *name;
    const char *advice;
} leads[LEADS] = {
    [LEAD_TIMEOUT] = {"timeout", "the endpoint may have stored the order; if it is only slow, "
                                 "raise processor.timeout_ms or lower processor.max_in_flight"},
    [LEAD_NO_REASON] = {"no_reason", "look for the reason in the endpoint's own log"},
    [LEAD_REJECTS_ALL] = {"rejects_all", "the handler rejects every order: roll its deployment "
                                         "back, or, if the orders are invalid, end them with "
                                         "monitor --give-up and a filter such as --cause TEXT"},
    [LEAD_UNCONFIRMED] = {"unconfirmed", "repair the endpoint; " UNCONFIRMED_ADVICE},
};

/* Most frameworks fill the body of a 500 only with the name of that status. */
static bool is_bare_500(int status, const char *error)
{
    return status == 500 && (!strchr(error, ':') || strcasestr(error, "Internal Server Error"));
}

enum lead lead_of(enum record_reason reason, int status, const char *error)
{
    if (reason == RECORD_TIMEOUT)
        return strstr(error, STORED_CUT_OFF) ? LEAD_NONE : LEAD_TIMEOUT;
    return status == 0 || is_bare_500(status, error) ? LEAD_NO_REASON : LEAD_NONE;
}

const char *lead_advice(enum lead lead)
{
    return leads[lead].advice;
}

const char *lead_name(enum lead lead)
{
    return leads[lead].name;
}

enum lead lead_find(const char *name)
{
    for (int lead = LEAD_NONE + 1; name && lead < LEADS; lead++)
        if (strcmp(leads[lead].name, name) == 0)
            return (enum lead)lead;
    return LEAD_NONE;
}
