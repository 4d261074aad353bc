#pragma once

#include "base/strbuf.h"
#include "monitor/health/figures.h"

/* The figures as metrics for Prometheus. Pure. */

/* The classic text format of Prometheus differs from OpenMetrics: the name of a counter's family
 * ends in "_total", and there are no units and no "# EOF". node_exporter's textfile collector,
 * Pushgateway and promtool read only the classic format. METRICS_BOTH suits all readers: it is
 * OpenMetrics without the type of counters, so that their families may have the classic name. */
enum metrics_format { METRICS_OPENMETRICS, METRICS_CLASSIC, METRICS_BOTH };

/* Appends all metrics whose value is known. With several trackers, the metrics of each have a label
 * `tracker`. Counters come from the journals: they survive a restart of tracker or monitor, and
 * begin at 0 with a new journal. */
void openmetrics_write(const struct figures *f, enum metrics_format format, struct strbuf *out);
