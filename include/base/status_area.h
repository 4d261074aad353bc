#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/strbuf.h"

/* A few rows below the other output of a terminal, which stay there while that output scrolls. Each
 * write erases them, prints its text, and draws them again. A process has at most one such area.
 *
 * The thread of the terminal's outlet does the drawing, so programs call outlet_set_status
 * (outlet.h). A job in the background draws nothing, and Ctrl+Z erases the area first. */

/* Chooses the terminal, and catches Ctrl+Z. Call it once, before the other functions have any
 * effect. */
void status_area_open(int fd);

/* The area is off the terminal between these two calls, so that another process can write there.
 * The first waits a moment for a write in progress. Both are safe in a signal handler. */
void status_area_hide(void);
void status_area_unhide(void);

/* ---- for outlet.c ---- */

/* True if the terminal has lost an area that it may have, or has changed its size since. */
bool status_area_is_outdated(void);

/* Appends the bytes that erase the area, print the text and draw `rows`, which may be "". Each row
 * ends with a newline. Write the bytes, and then call status_area_end_write. */
void status_area_begin_write(const char *text, size_t len, const char *rows, struct strbuf *out);
void status_area_end_write(void);
