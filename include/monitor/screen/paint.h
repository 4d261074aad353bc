#pragma once

#include "monitor/screen/panel.h"

/* The whole screen: which panel goes where in a terminal of a given size. Pure. */

/* Paints the whole screen in the largest layout that fits. Any size will do. */
void paint(struct screen *s, const struct view *v);

/* How many rows the active list has on a screen of this size: the `page` of ui_press. */
int paint_page(int width, int height, const struct ui *ui);

/* How many columns the text of a page has on a screen of this size. */
int paint_page_width(int width, int height);

/* Scrolls the page back to its end on a screen of this size if it is further down. `ui` is that of
 * the view. */
void paint_limit_detail(int width, int height, bool ascii, const struct view *v, struct ui *ui);
