#pragma once

#include "edit.h"
#include "history.h"
#include "options.h"
#include "outlook.h"
#include "redrive_report.h"
#include "send_log.h"

/* One --redrive. redrive.c prepares it and prints its result:
 *
 *     selection ==> dead letters | the journal's copies ==> preview | Kafka ==> file of actions
 *                   from_letters.c  from_journal.c          outlook.c           send_log.c */
struct redrive_job {
    const struct config *cfg;
    const struct options *options;
    const struct log *log;
    int wake_fd;
    struct redrive_policy policy;
    struct history *history;
    struct send_log *sends;
    struct edit *edit; /* is offered the records that would be sent; or NULL */

    /* The result. */
    struct outlook outlook;
    struct strbuf tables, remarks; /* for standard output, before and after the preview */
    struct redrive_total total;
    bool has_total;         /* the job has got far enough to count something */
    struct strbuf searched; /* where */
    bool has_matches;
    bool has_other_groups; /* selected dead letters were left out for their group */
    bool was_denied;       /* a topic cannot be read, or its progress cannot be stored */
};

/* Each returns the exit status, or -1 with `e`. */
int redrive_job_send_letters(struct redrive_job *job, struct err *e);
int redrive_job_send_copies(struct redrive_job *job, struct err *e);
