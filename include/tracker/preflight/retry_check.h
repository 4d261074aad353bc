#pragma once

#include "config/config.h"
#include "kafka/onlooker/kafka_preflight.h"

/* Reports what the retry settings cost with the user's handler: a note if a failing order is given
 * up within a minute, and a note if a stop can repeat finished orders. */
void retry_check_report(const struct config *cfg, struct preflight_report *r);
