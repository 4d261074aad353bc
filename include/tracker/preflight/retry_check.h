#pragma once

#include "config/config.h"
#include "kafka/onlooker/kafka_preflight.h"

/* Reports a note if an order that the user's handler fails on is given up within a minute. */
void retry_check_report(const struct config *cfg, struct preflight_report *r);
