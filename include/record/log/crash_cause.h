#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"

/* Guesses why the user's command ended, from the lines that it wrote before. Most languages print
 * the error and then a stack, so the last line is seldom the cause. The guess is only added to
 * messages for people: it decides nothing about an order. Pure. */

#define CRASH_LINE_SIZE 200
#define CRASH_LINES     8

struct crash_lines {
    char items[CRASH_LINES][CRASH_LINE_SIZE]; /* safe to print */
    size_t count;
};

/* Begin with `= {0}`. */
struct crash_cause {
    char text[CRASH_LINE_SIZE]; /* the best line so far, safe to print; "": none */
    int64_t error_ms;           /* when a line last named an error */
    int64_t line_ms;            /* when the last line came that counts */
    struct crash_lines last, around;
    size_t after; /* how many of `around` follow `text` */
};

/* Appends the lines around the cause, or without a cause the last ones, each with its newline. */
void crash_cause_add_lines(const struct crash_cause *c, struct strbuf *out);

/* Call it when the end of a process has been reported. */
void crash_cause_forget(struct crash_cause *c);

/* Takes a line of standard error, or with `is_output` a line of standard output that is no answer.
 * The latter counts only if it names an error. */
void crash_cause_note(struct crash_cause *c, const char *line, size_t len, bool is_output,
                      int64_t now_ms);
