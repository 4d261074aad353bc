#pragma once

#include "monitor/monitor.h"

/* Fills `m->invocation`: the commands that a monitor prints must find the same settings and
 * journals as it does, also in another shell. */
void commands_name_options(struct monitor *m);
