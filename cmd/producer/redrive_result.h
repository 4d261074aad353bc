#pragma once

#include "redrive_job.h"

/* Prints the result of a job that has run. `rc` and `e` are what redrive_job_run has returned.
 * Returns the exit status, or -1 with `e`. */
int redrive_result_print(struct redrive_job *job, int rc, struct err *e);

/* Returns true if a dead letter topic could not be read, or the run has been stopped. */
bool redrive_result_is_partial(const struct redrive_job *job);

/* Appends what a dry run would do, or the remarks about a real one. */
void redrive_result_add_preview(struct redrive_job *job, struct strbuf *out);
