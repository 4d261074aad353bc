#pragma once

#include <sys/types.h>

#include "base/err.h"
#include "base/strbuf.h"

/* Returns 0 if this system has a shell, or -1 with `e`. Our container image has none, and a command
 * would only end with exit status 127 there. */
int shell_command_check(struct err *e);

/* Runs `command` with /bin/sh -c and fills `out`, an empty string, with its standard output. Its
 * standard input is empty, its standard error is that of this program unless that is full. Returns
 * 0, or -1 with `e` when it exits with another status than 0, writes more than 64 KiB, or runs
 * longer than 20 s; in the last two cases it is killed, with the processes that it started. */
int shell_command_output(const char *command, struct strbuf *out, struct err *e);

/* Starts a command with these descriptors as its standard files, in a process group of its own. It
 * gets SIGTERM when the calling thread ends. Returns its pid, or -1 with errno. */
pid_t shell_command_start(const char *command, int in, int out, int error);

/* The same for a program, without a shell. `variables` are added to its environment, as in
 * "NAME=value". Both arrays end with NULL. */
pid_t shell_command_start_program(const char *path, const char *const *argv,
                                  const char *const *variables, int in, int out, int error);

/* The same, but the program has only the variables of `environment`. */
pid_t shell_command_spawn(const char *path, const char *const *argv, const char *const *environment,
                          int in, int out, int error);
