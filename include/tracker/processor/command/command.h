#pragma once

#include <stdint.h>

#include "port/processor.h"
#include "tracker/processor/command/command_end.h"

/* A processor that sends each order to the user's own program. It runs several workers, that is,
 * processes of the same command. A worker reads requests from its standard input and writes answers
 * to its standard output, one JSON object per line (tracker/processor/command/exchange.h). All
 * records with the same key go to the same worker.
 *
 * The time limit of an attempt starts when its worker has answered all earlier requests. So if the
 * worker handles one order at a time, the orders that wait do not time out. */

struct command;

/* What the tracker's terminal learns of the workers. All is borrowed during the call. */
struct command_observer {
    void *self;
    /* `line` has the bytes as they came, and is NULL if it exceeds processor.max_answer_bytes. */
    void (*error_line)(void *self, size_t worker, const char *line, size_t len);
    /* The line is on standard output, and answers no open request. */
    void (*ignored_line)(void *self, size_t worker, const struct ignored_line *line);
    /* A process has ended, and not because its work was done. `error` says why the tracker could
     * make no process, or is NULL. */
    void (*end)(void *self, size_t worker, const struct command_end *end, const char *error);
};

/* Starts the workers, and later those that cannot be started now. Fills `port`, which is valid
 * until command_close. Returns NULL with `e` without epoll. */
struct command *command_open(const struct processor_options *options, struct processor *port,
                             struct err *e);

/* A descriptor that is readable when next_result should be called. It belongs to `c`. */
int command_wake_fd(const struct command *c);

/* Closes the standard input of all workers, if `c` is not NULL. No attempt may be started after
 * this. */
void command_close_input(struct command *c);

/* Closes the input and waits for all workers to exit, at most until `deadline_ms` (monotonic) or
 * another stop signal. The rest get SIGTERM, and SIGKILL two seconds later. Frees `c`, if any. */
void command_close(struct command *c, int64_t deadline_ms);
