#pragma once

#include "history/incidents/traffic.h"
#include "monitor/health/figures.h"

/* Up to when the journals have all that happened. After that time, a lack of orders may be the
 * tracker's fault, and not the shop's. Pure. */
struct known_until known_until_of(const struct figures *f);
