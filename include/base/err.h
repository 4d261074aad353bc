#pragma once

/* An error as a value: its kind, and a text for people.
 *
 * The caller owns the struct and passes it down. The function that fails fills it with err_set; its
 * callers may add what they know with err_wrap. The error is printed once, at the top. err_set and
 * err_wrap accept NULL, for callers that do not need the text. */

enum err_kind {
    ERR_NONE = 0,
    ERR_USAGE,   /* wrong option or setting: exit status 2 */
    ERR_RUNTIME, /* everything else: exit status 1 */
    ERR_IN_USE,  /* another process uses the file: exit status 1 */
    ERR_FULL,    /* the disk has no room: it may work later */
};

struct err {
    enum err_kind kind;
    char text[1024];
};

/* Fills `e`; a text that does not fit is cut. Always returns -1, for `return err_set(...)`. */
[[gnu::format(printf, 3, 4)]] int err_set(struct err *e, enum err_kind kind, const char *fmt, ...);

/* Puts "<prefix>: " before the text of `e`; its kind stays. Always returns -1. */
[[gnu::format(printf, 2, 3)]] int err_wrap(struct err *e, const char *fmt, ...);

/* The exit status for an error that reached main: 2 for wrong usage or configuration, else 1. */
int err_exit_status(const struct err *e);
