#pragma once

#include "base/err.h"

/* The beginning and the end of each program. */

enum process_kind {
    PROCESS_WORKER, /* has work to finish after a signal, and calls stop_install before that work */
    PROCESS_VIEWER, /* only displays, so a signal may interrupt it anywhere */
};

/* Makes the process safe to run under a shell, cron, systemd or a container. Call it before
 * anything is opened or printed. */
void process_begin(enum process_kind kind);

/* Returns what `main` returns. A `status` of -1 means that `e` has the failure, which is then
 * printed after the program's name. */
int process_end(const char *name, int status, const struct err *e);
