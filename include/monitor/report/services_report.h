#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "base/strbuf.h"
#include "history/summary/service_summary.h"
#include "text/format.h"

/* The services of a trace, for people and for programs, after service_summary_judge. Pure. */

/* The figures of a service for people, which the screen and `monitor --services` share. */
struct service_cells {
    struct text_buffer members, waiting, orders, longest, retrying, refused;
};
struct service_cells services_report_cells(const struct service *v, int64_t now_ms);

/* Appends the topics that a service reads, with commas. They are not safe to print. */
void services_report_add_topics(const struct service *v, struct strbuf *out);

/* Appends what is special about a service, such as "no members; no postcode (35)", or nothing. It
 * has no time of day, and is not safe to print. */
void services_report_add_remark(const struct service *v, int64_t now_ms, struct strbuf *out);

/* Appends the whole table, or one JSON object. If the table is wider than `width`, which may be 0,
 * each service has its topics and its remark below its figures. */
void services_report(const struct service_summary *s, int64_t now_ms, bool as_json, int width,
                     struct strbuf *out);

/* Writes the members of that object. */
void services_report_put(struct json_writer *w, const struct service_summary *s, int64_t now_ms);
