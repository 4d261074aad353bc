#pragma once

#include <stdatomic.h>
#include <sys/types.h>

#include "base/err.h"
#include "base/strbuf.h"

/* A process of jq or gojq, with limits for its time and memory. It replies to each line with the
 * length of a text, a line break, and that text. The functions wait, so the flow thread must not
 * call them. The process ends with the thread that has started it.
 *
 * libjq would spare the process. But it aborts its program when memory runs out, cannot be
 * interrupted, and would show the tracker's secrets in $ENV. */

#define JQ_CPU_MS     1000 /* for one line */
#define JQ_MEMORY_MIB 256
#define JQ_REPLY_MIB  16

/* Begin with `= {0}`. */
struct jq_process {
    const atomic_bool *is_cancelled; /* another thread can end a wait with it; may be NULL */
    pid_t pid;                       /* 0: none runs */
    int fd;                          /* its standard input and output */
    int error_fd;
    struct strbuf unsent, unread;
    struct strbuf errors; /* the beginning of its standard error */
};

enum jq_end {
    JQ_REPLIED,
    JQ_ENDED, /* or it has done nothing for five seconds, or the wait was cancelled */
    JQ_TOO_SLOW,
    JQ_TOO_LONG,
};

/* Returns 0, or -1 with `e`. A program that cannot be run shows only later, as JQ_ENDED. */
int jq_process_start(struct jq_process *p, const char *path, const char *script, struct err *e);

/* Queues whole lines, which are sent during the next wait. */
void jq_process_send(struct jq_process *p, const char *lines);
void jq_process_end_input(const struct jq_process *p);

/* Waits for the next reply. After any result but JQ_REPLIED, the process is stopped. */
enum jq_end jq_process_wait(struct jq_process *p, struct strbuf *reply);

/* Stops the process, if one runs. Another one can be started afterwards. */
void jq_process_release(struct jq_process *p);
