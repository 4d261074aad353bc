#pragma once

#include "options.h"

/* Sets `sources`: the journals and logs to follow, from the arguments and the settings, or else
 * from where trackers usually keep them. Returns 0, or -1 with ERR_USAGE. */
int sources_choose(struct options *o, const struct config *cfg, struct err *e);

/* Returns the settings of the installed instance that the user means without naming anything: the
 * one of the current folder, or the only one. Otherwise returns NULL. `options` is the struct
 * options, before words_choose. */
struct found_settings *sources_find_settings(void *options, const struct config *cfg);
