#pragma once

#include "monitor/control/operate.h"

/* The loop of the terminal screen: it takes keys, polls the files, and draws when that is due. */

struct screen_options {
    bool sync;      /* as in term_draw */
    int64_t frames; /* it ends after so many; 0: no limit */
};

/* Runs until the user quits, a signal comes or the terminal is gone. The terminal must be open.
 * With a `desk` of NULL, the screen is read-only. Returns the exit status. */
int screen_loop_run(struct monitor *m, struct operator_desk *desk,
                    const struct screen_options *options);
