#pragma once

#include <stddef.h>

#include "base/err.h"
#include "text/screen.h"

/* The terminal: shows a screen and reads keys. The only module that uses curses. */

/* Switches the terminal to the full screen. Returns 0, or -1 with `e` if it cannot show one. */
int term_open(bool color, struct err *e);

/* Restores the terminal. */
void term_close(void);

/* In columns and rows. */
struct rect term_size(void);

/* Shows the screen; sends only the cells that changed. With `sync` the terminal shows them all at
 * once, if it supports synchronized updates. */
void term_draw(const struct screen *s, bool sync);

/* Makes the next term_draw send all cells. */
void term_redraw(void);

#define TERM_NO_KEY (-1)
#define TERM_RESIZE (-2) /* the window has a new size */

/* Returns the next key: a character, an enum ui_key, TERM_RESIZE, 0 for a key without meaning, or
 * TERM_NO_KEY if none was pressed. Waits only for the rest of a key. Pasted text is between
 * UI_KEY_PASTE_BEGIN and UI_KEY_PASTE_END if the terminal can mark it. */
int term_key(void);

/* Makes the mouse wheel act as the arrow keys up and down, or gives it back to the terminal. */
void term_mouse(bool on);

/* Copies a text to the clipboard. tmux ignores the escape sequence OSC 52 unless it is set up
 * otherwise: it gets the text by its own command. Returns what was done, for people. */
const char *term_copy(const char *bytes, size_t len);
