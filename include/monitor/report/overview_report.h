#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "history/answers.h"
#include "monitor/health/figures.h"
#include "settings/field_list.h"

/* What the page's overview needs beyond --json: the steps between statuses with their usual times,
 * the new orders of the last days, the problems, and the causes of refusals, the most frequent
 * one of today first. Appends one JSON object and a newline. Pure. */
void overview_report(const struct answers *a, const struct figures *f,
                     const struct field_list *fields, int64_t midnight_ms, struct strbuf *out);

/* The same object with only the causes, for a list of refusals that is narrowed. */
void overview_report_causes(const struct inbox *inbox, int64_t midnight_ms, struct strbuf *out);
