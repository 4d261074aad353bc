#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Copies the lines of the log to a reader who may be slow or stall, such as a container engine. The
 * caller never waits for that reader: lines wait in memory, and those that find no room there are
 * left out and counted. Any thread may add lines. */
struct log_copy;

/* How much may wait behind the lines that are being written. */
#define LOG_COPY_WAITING_BYTES ((size_t)1 << 20)

/* Starts the thread that writes to `fd`, which is borrowed. Returns NULL if that fails. */
struct log_copy *log_copy_open(int fd);

/* Adds one line, which ends with its newline. */
void log_copy_add(struct log_copy *c, const char *line, size_t len);

/* True if no line waits, and the last one has reached the reader. */
bool log_copy_has_caught_up(struct log_copy *c);

/* Returns the number of lines that were left out since the last call. */
int64_t log_copy_take_omitted(struct log_copy *c);

/* Gives the reader two seconds for the remaining lines, and frees. If the reader needs longer, the
 * thread and its memory stay until the process ends. NULL is accepted. */
void log_copy_close(struct log_copy *c);
