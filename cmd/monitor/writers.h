#pragma once

#include "question.h"

/* The writers of the table of questions. Each joins the store's answer to a report. The command
 * line and the routes call the same ones, so they cannot disagree. */

writer_fn write_story, write_story_lines;
writer_fn write_orders, write_orders_json;
writer_fn write_overdue, write_overdue_json;
writer_fn write_refusals, write_refusals_json;
writer_fn write_causes, write_causes_json;
writer_fn write_retrying, write_retrying_json, write_retrying_csv;
writer_fn write_failures, write_failures_json, write_failures_csv;
writer_fn write_services, write_services_json;
writer_fn write_incidents, write_incidents_json;
writer_fn write_sql, write_sql_json, write_sql_csv;
writer_fn write_report, write_report_json;
writer_fn write_verdict;
writer_fn write_metrics;

/* The lists as the page downloads them. */
writer_fn write_orders_csv, write_overdue_csv, write_refusals_csv;
