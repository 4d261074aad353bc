#pragma once

#include "base/strbuf.h"
#include "discover/report.h"

/* Appends the story of one order that discovery has read, as the monitor will decide it with the
 * proposed settings. Appends nothing if no order was read. */
void example_order_tell(const struct discovery *d, struct strbuf *out);
