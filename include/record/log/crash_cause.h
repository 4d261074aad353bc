#pragma once

#include <stddef.h>
#include <stdint.h>

/* Guesses why the user's command ended, from the lines that it wrote before. Most languages print
 * the error and then a stack, so the last line is seldom the cause. The guess is only added to
 * messages for people: it decides nothing about an order. Pure. */

#define CRASH_LINE_SIZE 200

/* Begin with `= {0}`. */
struct crash_cause {
    char text[CRASH_LINE_SIZE]; /* the best line so far, safe to print; "": none */
    bool is_cut;                /* `text` is only the beginning of its line */
    int64_t error_ms;           /* when a line last named an error */
    int64_t line_ms;            /* when the last line came that counts */
};

/* Takes a line of standard error, or with `is_output` a line of standard output that is no answer.
 * The latter counts only if it names an error. */
void crash_cause_note(struct crash_cause *c, const char *line, size_t len, bool is_output,
                      int64_t now_ms);

/* Returns the cause of whole lines, each with its newline. If all are those of a stack, its `text`
 * is the first one. */
struct crash_cause crash_cause_of_lines(const char *lines);

/* True if the line has a word such as "error" or "failed", in any case. */
bool crash_cause_sounds_bad(const char *line);
