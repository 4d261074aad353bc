#pragma once

#include "base/json_writer.h"
#include "base/strbuf.h"
#include "history/answers.h"
#include "monitor/report/csv.h"

/* A list of orders or refusals, for the page and for spreadsheets. Pure. */

/* Appends one JSON object and a newline. `ignored` names the filters that were asked for but do not
 * apply to such a list, or is NULL. */
void list_report_json(const struct order_list *list, const struct list_spec *q, const char *ignored,
                      const struct answers *a, struct strbuf *out);

/* Writes a refusal as lists and stories have it; null for NULL. */
void list_report_put_refusal(struct json_writer *w, const char *key, const struct refusal *r);

/* Writes the titles and the rows. */
void list_report_csv(const struct order_list *list, const struct list_spec *q, struct csv *c);
