#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"

/* Writes without waiting for a reader, who may be slow or stall.
 *
 * Each terminal, pipe or socket has one queue and one thread, however many descriptors lead to it.
 * So standard output and standard error keep their sequence if they are one destination, and do not
 * hold each other up if they are two. A text that finds no room, or cannot be written, is dropped
 * whole, and its lines are counted. A file is written at once. Any thread may call these functions.
 */

#define OUTLET_QUEUE_BYTES ((size_t)2 << 20)
#define OUTLET_END_MS      2000 /* how long the end of a program waits for the readers */

/* True for a terminal, a pipe and a socket. */
bool outlet_has_reader(int fd);

/* Starts the thread now, and not with the first text, which may be about a lack of threads or
 * descriptors. Returns 0, or -1 with errno. */
int outlet_open(int fd);

/* Ends the thread once it has written all, so that the reader sees the end. Call it before close().
 * A later text starts the thread again. */
void outlet_close(int fd);

/* ---- writing ---- */

/* Writes the bytes as they are. An `fd` of -1 means nowhere. */
void outlet_write(int fd, const char *text, size_t len);

/* The same, but it gives a reader who has kept up so far one second, so that the text precedes what
 * stdio prints next. */
void outlet_write_first(int fd, const char *text, size_t len);

/* What is written around each text. The thread calls both functions, and holds no lock then. */
struct outlet_frame {
    /* Appends all bytes to write, with the text among them. `is_last`: no other text waits. */
    void (*begin)(const char *text, size_t len, bool is_last, struct strbuf *out);
    void (*end)(void); /* they are written */
};

/* From now on, this destination has the frame. It is written soon, even if no text comes. */
void outlet_write_frame(int fd, const struct outlet_frame *frame);

/* ---- what has become of the texts ---- */

/* True if no text waits for this destination. */
bool outlet_is_idle(int fd);

/* Returns the number of lines that this destination has lost since the last count. Unless
 * `is_last`, that is 0 until the reader has caught up, so that a stall gets one count. */
int64_t outlet_take_dropped(int fd, bool is_last);

/* Waits until all destinations are idle, at most until the monotonic time `until_ms`. */
void outlet_flush(int64_t until_ms);

/* Waits without a limit until this one is idle: for a result that must wait for it anyway. */
void outlet_await(int fd);

/* Drops all texts that are not being written yet, so that the next ones come first. */
void outlet_drop_waiting(void);

/* Enlarges each pipe and socket for which texts wait, if the system allows it. A program's last
 * lines then reach a reader who takes them only after the program has ended. */
void outlet_enlarge(void);

/* ---- for a job that lets slow readers keep up ----
 *
 * A reader keeps reading if it has taken something within OUTLET_PATIENCE_MS before the monotonic
 * time `now_ms`. Ask often, because only these calls notice a reader who takes a few bytes. */

#define OUTLET_PATIENCE_MS     10000
#define OUTLET_BEHIND_BYTES    ((size_t)256 << 10)
#define OUTLET_JOB_QUEUE_BYTES ((size_t)16 << 20)

/* Lets each queue hold OUTLET_JOB_QUEUE_BYTES, for what the job's begun work still prints. */
void outlet_begin_job(void);

/* True if texts wait for a reader who keeps reading. */
bool outlet_is_being_read(int64_t now_ms);

/* True if more than OUTLET_BEHIND_BYTES wait for such a reader, so that the job should begin no new
 * work. False from a loss until its count: output that does not come from that work could otherwise
 * hold up the job for ever. */
bool outlet_is_behind(int64_t now_ms);
