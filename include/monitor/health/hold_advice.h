#pragma once

#include "base/strbuf.h"
#include "monitor/health/figures.h"

/* What an alarm adds to its cause when the tracker's report of a hold explains more than the
 * handler's error does. Pure. */

/* Appends a clause if hanging requests keep other orders waiting. Returns true if so. */
bool hold_advice_add_hanging(const struct figures *f, struct strbuf *cause);

/* Appends that clause, and the advice of the lead. */
void hold_advice_add(const struct figures *f, enum lead lead, struct strbuf *cause);

/* Returns the lead of the hold if its latest failure had this error, or else LEAD_NONE. */
enum lead hold_advice_lead(const struct figures *f, const char *error);
