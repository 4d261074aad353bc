#pragma once

#include "base/json_writer.h"
#include "tracker/consume/consume.h"

/* What the log says about deferred records. Nothing here changes the flow. */

/* Writes the member `deferred` of the metrics, if the tracker has retry.keep_trying or has
 * inherited such records. */
void deferred_report_write(const struct consume *c, struct json_writer *w);

/* Logs that the handler counts as down, or that the memory is full, when that begins and ends. */
void deferred_report_log(struct consume *c);
