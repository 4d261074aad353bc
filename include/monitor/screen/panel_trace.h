#pragma once

#include "base/strbuf.h"
#include "monitor/screen/panel.h"

/* The table of services on the screen of a trace. The figures must have `services`. Pure. */

/* Puts a struct service into the first row of `r`; with NULL, the titles. */
void panel_trace_put_service(struct screen *s, const struct view *v, struct rect r,
                             const void *row);

/* Appends the lines of the detail: the figures of the service, and where it is in each
 * partition. */
void panel_trace_describe(const struct view *v, const struct service *service, struct strbuf *out);
