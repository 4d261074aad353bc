#pragma once

#include "base/strbuf.h"
#include "monitor/screen/panel.h"

/* The services on the screen of a trace. The figures must have `services`. Pure. */

/* Appends the lines of the detail: the figures of the service, and where it is in each
 * partition. */
void panel_trace_describe(const struct view *v, const struct service *service, struct strbuf *out);
