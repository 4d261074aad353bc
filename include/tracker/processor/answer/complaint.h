#pragma once

#include "base/strbuf.h"
#include "tracker/processor/answer/order_echo.h"

/* Appends what the body of an answer complains about, as one line that is neither masked nor cut.
 * Appends nothing if the body is broken JSON, or has no complaint. Pure. */
void complaint_find(const struct strbuf *body, const struct order_echo *order, struct strbuf *out);
