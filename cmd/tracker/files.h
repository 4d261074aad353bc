#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/log.h"
#include "config/config.h"
#include "console.h"
#include "journal/journal.h"
#include "journal/keeper.h"
#include "journal/log_file.h"

/* The log and the journal of the tracker. Events of the journal are logged. */
struct files {
    struct view *view; /* the caller may set it; it gets the log's entries, and its turns */
    bool is_job;       /* the caller may set it: slow readers get each line */
    struct config *cfg;
    struct log_file *log_file;
    struct log log;           /* writes to `log_file` */
    struct keeper log_keeper; /* the journal has its own */
    int64_t log_check_ms;     /* monotonic, when the keeper is asked next */
    struct journal *journal;
    int64_t readers_until_ms; /* monotonic, when the end waits no longer for the output */
};

/* Opens the log and repairs its end, unless the path belongs to the journal.
 * Returns 0, or -1 with `e`. */
int files_open_log(struct files *f, struct config *cfg, struct err *e);

/* Opens the journal and logs what its recovery found. While the disk is full, waits for space and
 * says so on `console`. The journal writes to the eventfd `wake_fd` when it has something new.
 * Returns 1, 0 if a signal ended the wait, or -1 with `e`. */
int files_open_journal(struct files *f, int wake_fd, struct console *console, struct err *e);

/* Call it in each turn. It keeps the log within its limits. After a SIGHUP it reopens the files,
 * and reads the secrets of the librdkafka properties again. */
void files_check(struct files *f);

/* True while a job should read no new records, so that a reader of its output can catch up. */
bool files_is_reader_behind(const struct files *f);

/* True if files_log_stop writes a line for this failure. */
bool files_is_stop_logged(const struct files *f, const struct err *failure);

/* Logs that the tracker has stopped, and why if `failure` is an error. `metrics` is a JSON object,
 * or empty. `remaining` counts the records without a line, and is -1 if that is not known. Output
 * that a reader has not taken after a short wait is dropped first. For a job, that wait begins when
 * no reader keeps reading, or with a stop signal. */
void files_log_stop(struct files *f, const struct strbuf *metrics, bool was_drained,
                    int64_t remaining, const struct err *failure);

/* Gives the readers the rest of that wait for the last lines. Call it after the very last one. */
void files_await_readers(const struct files *f);
