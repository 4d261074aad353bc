#pragma once

#include "monitor/health/figures.h"

/* The defaults of the monitor's settings. */
static const struct figures_settings usual_settings = {.success_warn = 95,
                                                       .success_crit = 80,
                                                       .latency_warn_ms = 1000,
                                                       .latency_crit_ms = 10000,
                                                       .dlq_crit = 1,
                                                       .silence_ms = 4000,
                                                       .stale_ms = 90000,
                                                       .topic = "orders",
                                                       .group = "order-tracker-group"};
