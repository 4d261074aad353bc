#pragma once

/* A few rows below the other output of a terminal, which stay there while that output scrolls. Each
 * write erases them, prints its text, and draws them again. A process has at most one such area.
 *
 * The thread of the terminal's outlet (outlet.h) does the drawing. A job in the background draws
 * nothing, and Ctrl+Z erases the area first. */

/* Chooses the terminal, and catches Ctrl+Z. Call it once, before the other functions have any
 * effect. */
void status_area_open(int fd);

/* Keeps these rows below all texts. Each row ends with a newline, and "" removes them. Call it a
 * few times a second even without a change, so that they return after a resize or Ctrl+Z. */
void status_area_set(int fd, const char *rows);

/* The area is off the terminal between these two calls, so that another process can write there.
 * The first waits a moment for a write in progress. Both are safe in a signal handler. */
void status_area_hide(void);
void status_area_unhide(void);
