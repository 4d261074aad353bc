#pragma once

#include <stddef.h>

/* A text as a search compares it: small letters without accents, digits, and one blank between two
 * words. "Zoë O'Brien-Weiß" becomes "zoe obrien weiss". Pure. */

#define FOLDED_SIZE 260 /* a longer text is cut */

struct folded {
    size_t len;
    char text[FOLDED_SIZE];
};

void fold(struct folded *out, const char *text, size_t len);

/* Leaves out the blanks, and the zeros before a number, since people type both as they like: "so
 * 0118" becomes "so118". */
void fold_compact(struct folded *out, const struct folded *words);
