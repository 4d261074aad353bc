#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "history/incidents/incident.h"
#include "history/summary/inbox.h"

/* The incidents for people and for programs. docs/reference/http.md describes the JSON. Pure. */

/* A paragraph for each incident. `commands` knows how the monitor was started. */
void incidents_report_text(const struct incidents *all, const struct inbox *commands,
                           int64_t now_ms, int (*offset_at)(int64_t ms), struct strbuf *out);

/* A line of JSON for each incident. */
void incidents_report_json(const struct incidents *all, struct strbuf *out);

void incidents_report_chart(const struct traffic_chart *chart, struct strbuf *out);
