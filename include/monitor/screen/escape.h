#pragma once

/* The keys that begin with the byte of Escape, and that terminfo does not know. A terminal sends
 * Alt+x as Escape and x, and PuTTY calls itself xterm but has other sequences. No byte of such a
 * key may count as a key of its own. Pure. */

/* In application mode, the keypad sends its characters as Escape, O and one of these letters. */
#define ESCAPE_KEYPAD_FIRST 'j'
#define ESCAPE_KEYPAD_LAST  'y'

#define ESCAPE_NO_BYTE (-1)

struct escape_input {
    /* Returns the next byte, a larger number for a whole key that terminfo knows, or
     * ESCAPE_NO_BYTE. With `is_expected`, a sequence has begun, so it may wait a moment. */
    int (*next)(void *self, bool is_expected);
    void (*put_back)(void *self, int byte);
    void *self;
};

/* Call it after the byte of Escape. It reads the rest of the key, and returns an enum ui_key, or 0
 * for a key without meaning. */
int escape_read(const struct escape_input *in);
