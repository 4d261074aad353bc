#pragma once

#include "history/failure_list.h"
#include "history/summary/service_summary.h"
#include "monitor/report/csv.h"

/* What `monitor failures` prints. `inbox` is the store's, whose settings the commands need. */

void failures_report_text(const struct failure_list *l, const struct inbox *inbox,
                          const struct service_summary *services, bool knows_refusals,
                          int (*offset_at)(int64_t ms), struct strbuf *out);
void failures_report_json(const struct failure_list *l, const struct inbox *inbox,
                          struct strbuf *out);
void failures_report_csv(const struct failure_list *l, const struct inbox *inbox, struct csv *c);
