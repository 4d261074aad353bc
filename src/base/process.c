#include "base/process.h"

#include <stdio.h>

#include "base/async_call.h"
#include "base/reaper.h"
#include "base/standard.h"
#include "base/stop.h"
#include "base/terminal.h"

void process_begin(enum process_kind kind)
{
    /* Process 1 of a container inherits the orphans of the commands that a worker runs. This may
     * fork, so it comes first. */
    if (kind == PROCESS_WORKER)
        reaper_begin();

    /* If standard output is closed, a journal must not get its descriptor. */
    standard_hold();

    /* Orders come from strangers, and their texts must not control a terminal. */
    terminal_guard();

    /* A closed pipe becomes an error of write(), and SIGHUP a flag that the loops check. So do the
     * signals that stop a program, but for a worker only after stop_install. */
    if (kind == PROCESS_WORKER)
        stop_begin();
    else
        stop_begin_viewer();
}

int process_end(const char *name, int status, const struct err *e)
{
    if (status < 0) {
        fprintf(stderr, "%s: %s\n", name, e->text);
        status = err_exit_status(e);
    }
    return async_call_exit(status);
}
