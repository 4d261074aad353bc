#pragma once

#include <stddef.h>
#include <stdint.h>

/* A text as a search compares it: small letters without accents, digits, and one blank between two
 * words. "Zoë O'Brien-Weiß" becomes "zoe obrien weiss". Pure. */

#define FOLDED_SIZE 260 /* a longer text is cut */

struct folded {
    size_t len;
    char text[FOLDED_SIZE];
};

void fold(struct folded *out, const char *text, size_t len);

/* The same, with the letters that people write in place of ä, ö, ü, ø and å: "Jörg Müller" becomes
 * "joerg mueller". */
void fold_spelled_out(struct folded *out, const char *text, size_t len);

/* Returns '0' to '9' for an Arabic or Persian digit, and any other character as it is. */
static inline uint32_t fold_digit(uint32_t code)
{
    return code - 0x660 < 10 || code - 0x6f0 < 10 ? '0' + code % 16 : code;
}

/* Leaves out the blanks, and the zeros before a number, since people type both as they like: "so
 * 0118" becomes "so118". */
void fold_compact(struct folded *out, const struct folded *words);
