#pragma once

#include "base/strbuf.h"
#include "history/sql_result.h"

/* The result of `monitor --sql`, in its three forms. Pure. */

void sql_report_table(const struct sql_result *r, struct strbuf *out);
void sql_report_json(const struct sql_result *r, struct strbuf *out); /* one object a line */
void sql_report_csv(const struct sql_result *r, struct strbuf *out);
