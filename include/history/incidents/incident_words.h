#pragma once

#include "base/strbuf.h"
#include "history/incidents/incident.h"
#include "record/filters/selection.h"

/* How all outputs name an incident and its list. The texts are not safe to print. Pure. */

/* Append "31 of 40 new orders were declined", "usually 4 %", and both with a comma. */
void incident_add_what(const struct incident *i, struct strbuf *out);
void incident_add_usual(const struct incident *i, struct strbuf *out);
void incident_add_text(const struct incident *i, struct strbuf *out);

/* The text for a row that may be cut. A group comes first, as in "Provider Sunpay: declined". */
void incident_add_title(const struct incident *i, struct strbuf *out);

/* The same as incident_add_what for a chat and for /health, which get no value of a customer. */
void incident_add_what_for_all(const struct incident *i, struct strbuf *out);

/* The filters of the incident's list. That is a list of refusals if the incident is one, so that
 * they can be sent again. The selection borrows from this struct and from the incident. */
struct incident_selection {
    struct selection selection;
    const char *values[SELECT_KEYS];
    char after[RFC3339_SIZE], before[RFC3339_SIZE];
    struct incident_id_text id;
};
void incident_select(const struct incident *i, struct incident_selection *out);

/* Appends the same as arguments of the page and of /list. Returns false if there is no list. */
bool incident_add_address(const struct incident *i, struct strbuf *out);
