#pragma once

#include "base/strbuf.h"
#include "tracker/discover/report.h"

/* Appends what the monitor will say with the settings of discovery: the story of one order, and the
 * table of routes. Appends nothing if no order was read. */
void found_orders_tell(const struct discovery *d, struct strbuf *out);
