#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/clock.h"
#include "base/err.h"
#include "base/line_reader.h"
#include "base/strbuf.h"
#include "settings/settings.h"
#include "tracker/processor/command/command_end.h"

/* A process that runs the user's command, in a process group of its own, with pipes as standard
 * input, output and error. When it has ended, the caller starts it again at `restart_ms`: after
 * 100 ms, then after twice the delay each time, up to 30 s. A process that ran for ten seconds
 * resets the delay. No function here waits. Times are monotonic. */

/* The lines that come from one pipe. */
struct worker_lines {
    int fd; /* -1: closed */
    size_t max_line;
    struct line_reader reader;
    bool is_too_long; /* the current line is longer than max_line */
};

enum worker_state {
    WORKER_DOWN, /* no process */
    WORKER_RUNNING,
    WORKER_ENDING, /* the process closed its input or output, or was killed, but still exists */
};

struct worker {
    const char *command; /* for /bin/sh -c */
    int epoll_fd;        /* watches the pipes of all workers */
    enum worker_state state;
    pid_t pid; /* unless WORKER_DOWN */
    int in_fd;
    struct strbuf out;    /* requests that are not written to the pipe yet */
    uint64_t written;     /* bytes that this process was given */
    bool has_begun;       /* it has read some of them */
    uint64_t read_at_end; /* WORKER_DOWN: how many of them it may have read */
    struct worker_lines answers;
    struct worker_lines errors;
    int64_t started_ms;
    bool was_killed;              /* by worker_kill */
    bool has_answered;            /* this process; set by the caller */
    bool has_finished;            /* the last process ended with status 0 after an answer */
    enum command_end_kind ending; /* WORKER_ENDING: why the tracker kills it */
    int64_t checked_ms;           /* when worker_has_ended last checked */
    int64_t ending_ms;            /* WORKER_ENDING: when it gets SIGKILL; 0 until the first check */
    int64_t restart_ms;           /* WORKER_DOWN: when to start it again */
    struct backoff delay;         /* before a restart */
    struct command_end end;  /* WORKER_DOWN: of the last process; the caller adds its guesses */
    int failed_starts;       /* in a row: the process failed early, before it had read anything */
    int64_t failed_after_ms; /* how long the last of them had run */
};

/* The settings are borrowed. Longer lines than max_answer_bytes are dropped. */
void worker_init(struct worker *w, const struct processor_settings *settings, int epoll_fd);
void worker_release(struct worker *w);

/* Starts the process. Returns 0, or -1 with `e`; `restart_ms` is then the time to try again. */
int worker_start(struct worker *w, int64_t now_ms, struct err *e);

/* Call it when a process has ended, and `end` is complete. */
void worker_count_start(struct worker *w, int64_t now_ms);

/* True after several failed starts, until a process reads a request or stays running. */
bool worker_cannot_start(const struct worker *w, int64_t now_ms);

/* True if the process runs and `out` has room for another request. */
bool worker_has_room(const struct worker *w);

/* Writes as much of `out` as the pipe takes. */
void worker_flush(struct worker *w);

/* True if the process has begun to read its input. Until then it is still starting. */
bool worker_has_begun(struct worker *w);

/* Reads a block from each pipe, and closes a pipe at its end. Returns true if it did any. */
bool worker_read(struct worker *w);

/* Takes the next whole line without its newline; it is borrowed until the next worker_read. Returns
 * 1, 0 if there is none, or -1 without a line if it was longer than max_line. */
int worker_next_line(struct worker_lines *l, const char **line, size_t *len);

/* Checks whether the process has ended, and if so kills the rest of its group. Returns true once
 * for each process. `end` then says how it ended, and `has_begun` whether it had read. Its last
 * output can still be read. */
bool worker_has_ended(struct worker *w, int64_t now_ms);

/* Kills the process group. worker_has_ended reports the end. The restart has no delay: that the
 * process was killed does not mean that the command cannot run. */
void worker_kill(struct worker *w);

/* Sends a signal to the process group, if there is one. */
void worker_signal(const struct worker *w, int signal);

/* Closes the standard input of the process. */
void worker_close_input(struct worker *w);

/* When worker_has_ended or worker_start is due; INT64_MAX while the process runs. */
int64_t worker_due_ms(const struct worker *w);
