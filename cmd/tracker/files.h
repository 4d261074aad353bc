#pragma once

#include <stdbool.h>

#include "base/err.h"
#include "base/log.h"
#include "config/config.h"
#include "console.h"
#include "journal/journal.h"
#include "journal/log_file.h"

/* The log and the journal of the tracker. Events of the journal are logged. */
struct files {
    const struct config *cfg;
    struct log_file *log_file;
    struct log log; /* writes to `log_file` */
    struct journal *journal;
};

/* Returns true if the log goes to standard error. Then the tracker prints nothing else. */
bool files_log_is_stderr(const struct config *cfg);

/* Opens the log, unless the path belongs to the journal. Returns 0, or -1 with `e`. */
int files_open_log(struct files *f, const struct config *cfg, struct err *e);

/* Opens the journal and logs what its recovery found. While the disk is full, waits for space and
 * says so on `console`. The journal writes to the eventfd `wake_fd` when it has something new.
 * Returns 1, 0 if a signal ended the wait, or -1 with `e`. */
int files_open_journal(struct files *f, int wake_fd, struct console *console, struct err *e);

/* In each turn: reopens the files after a SIGHUP, which it returns. */
bool files_check(struct files *f);
