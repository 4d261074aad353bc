#pragma once

/* Signals as flags. The handler sets a flag and writes to an eventfd, nothing else; loops check the
 * flags each turn. One set of flags per process. */

/* Begins a process. From then on SIGPIPE is ignored, and stop_take_hangup reports SIGHUP.
 * Exception: if the program was started at a terminal (standard input is one, and SIGHUP is not
 * ignored, as it is under nohup), and that was closed, SIGHUP stops the program like SIGTERM. Until
 * stop_install, a signal that stops the program ends it at once: it has nothing to lose yet, and
 * may be waiting for a pipe that brings its settings. At a terminal, SIGHUP is such a signal. */
void stop_begin(void);

/* Catches the signals that stop the program: from then on they only count in stop_count. */
void stop_install(void);

/* Signals wait for the next stop_install, also that of a program that replaces this one. If SIGHUP
 * was ignored at the start, that program finds it ignored, too. */
void stop_defer(void);

/* For a program that only displays, in place of the two above. SIGHUP stops it too, unless it was
 * ignored at the start. A signal interrupts a blocking call, such as write() to a full pipe. */
void stop_begin_viewer(void);

/* How often a stop was requested: 0 = continue, 1 = stop in good order, 2 and more = stop at once.
 * The signals that come within a quarter of a second after a counted one belong to its request.
 * SIGHUP counts only as the first request, because the shell and the system may both send it when a
 * terminal is closed. */
int stop_count(void);

/* The exit status of a program that a signal stopped: 128 plus its number, as in shells. */
int stop_early_status(void);

/* The same for one that never ends by itself: 0 without a signal, and for SIGINT, a way to quit. */
int stop_exit_status(void);

/* True if SIGHUP came since the last call and did not stop the program. */
bool stop_take_hangup(void);

/* Sleeps until `wake_fd` (base/wake.h) or `other_fd` (-1: none) is readable, or a signal comes.
 * Returns false if none of this happened in time. */
bool stop_wait(int wake_fd, int other_fd, int timeout_ms);
