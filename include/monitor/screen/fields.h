#pragma once

#include "text/screen.h"

/* The rows of a tile: a label, and a value. The value has parts, the most important first, which
 * ", " separates. Where there is no room, parts are left out from the end on, and the rows with the
 * least weight. Pure. */

#define FIELDS_MAX 80

struct field {
    char label[100];
    char value[720];
    enum style label_style;
    enum style style; /* with STYLE_TEXT, the first part stands out */
    int weight;
};

struct fields {
    struct field items[FIELDS_MAX];
    int count;
};

/* Adds a row. Beyond FIELDS_MAX it replaces the last one. */
struct field *fields_add(struct fields *t, int weight, const char *label);

/* Adds a part to the value. */
[[gnu::format(printf, 2, 3)]] void field_add(struct field *f, const char *fmt, ...);

/* Puts the rows that fit, and removes the others from `t`. */
void fields_put(struct fields *t, struct screen *s, struct rect r);
