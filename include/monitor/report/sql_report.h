#pragma once

#include "base/strbuf.h"
#include "history/sql_result.h"

/* The result of `monitor --sql`, in each form. Pure. */

void sql_report_table(const struct sql_result *r, struct strbuf *out);
void sql_report_list(const struct sql_result *r, struct strbuf *out); /* one cell a line */
void sql_report_json(const struct sql_result *r, struct strbuf *out); /* one object a line */
void sql_report_csv(const struct sql_result *r, struct strbuf *out);
