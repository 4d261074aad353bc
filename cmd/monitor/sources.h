#pragma once

#include "options.h"

/* Sets `sources`: the journals and logs to follow, from the arguments and the settings, or else
 * from where trackers usually keep them. Returns 0, or -1 with ERR_USAGE. */
int sources_choose(struct options *o, const struct config *cfg, struct err *e);
