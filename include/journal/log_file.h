#pragma once

#include "base/clock.h"
#include "base/err.h"
#include "base/log.h"

/* The technical log as a file of JSON lines. A repeated warning or error is written once and then
 * counted: one line with the count every ten seconds. Refusals and retries are counted only in a
 * flood, and even then each different error of a retry is written. Any thread may write to its
 * port; the other functions are for one thread. */
struct log_file;

struct log_file_options {
    const char *path;     /* NULL: standard error */
    bool is_plain;        /* lines for people instead of JSON */
    bool clears_line;     /* a plain line first clears the terminal's current row */
    const char *service;  /* the program's name in every line */
    const char *env;      /* goes into the metadata of every line */
    enum log_level level; /* entries below it are not written */
    const struct clock *clock;
    /* Unless this is NULL, an entry with the field "remedy" also goes to standard error, for
     * whoever started the program: as a plain line that begins with this name. */
    const char *echo_name;
    /* Unless it is zeroed, this gets every entry in place of the echo, whatever `level` is. */
    struct log observer;
    /* Every line also goes to standard error, in place of the echo. */
    bool copies_to_stderr;
    /* No line waits for a reader, so the caller must flush at its end (base/outlet.h). Otherwise a
     * line may wait for a second, in order to precede what stdio prints next. */
    bool never_waits;
};

/* Returns NULL with `e` when the file cannot be opened. The texts of `options` are borrowed. */
struct log_file *log_file_open(const struct log_file_options *options, struct err *e);

/* Repairs a torn end of the file (log_repair.h) and logs that, unless another tracker has the file
 * open. Call it before the first entry. */
void log_file_repair(struct log_file *l);

/* The port that writes to this file; valid until log_file_close. */
struct log log_file_port(struct log_file *l);

/* Writes the counts that are due, and opens the path again when the file was deleted, or renamed
 * and no SIGHUP followed. Call it about once a second. */
void log_file_tick(struct log_file *l);

/* Opens the path again, after a rotation. Returns -1 if that fails: the old file gets the error. */
int log_file_reopen(struct log_file *l);

/* Writes all counts now, so that the next entry can be the last line of the log. */
void log_file_settle(struct log_file *l);

/* Writes all counts, closes and frees. NULL is accepted. */
void log_file_close(struct log_file *l);
