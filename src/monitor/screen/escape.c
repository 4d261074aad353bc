#include "monitor/screen/escape.h"

#include <string.h>

#include "monitor/screen/ui.h"

#define SEQUENCE_SIZE 32

/* Each without its Escape. */
static const struct {
    const char *bytes;
    int key;
} sequences[] = {
    {"[200~", UI_KEY_PASTE_BEGIN},
    {"[201~", UI_KEY_PASTE_END},
    {"[A", UI_KEY_UP},
    {"OA", UI_KEY_UP},
    {"[B", UI_KEY_DOWN},
    {"OB", UI_KEY_DOWN},
    {"[5~", UI_KEY_PAGE_UP},
    {"[6~", UI_KEY_PAGE_DOWN},
    {"[1~", UI_KEY_HOME},
    {"[7~", UI_KEY_HOME},
    {"[H", UI_KEY_HOME},
    {"OH", UI_KEY_HOME},
    {"[4~", UI_KEY_END},
    {"[8~", UI_KEY_END},
    {"[F", UI_KEY_END},
    {"OF", UI_KEY_END},
    {"[Z", UI_KEY_BACK_TAB},
    {"OM", UI_KEY_ENTER}, /* of the keypad */
};

static int key_of(const char *bytes)
{
    if (bytes[0] == 'O' && bytes[1] >= ESCAPE_KEYPAD_FIRST && bytes[1] <= ESCAPE_KEYPAD_LAST)
        return "*+,-./0123456789"[bytes[1] - ESCAPE_KEYPAD_FIRST];
    for (size_t i = 0; i < sizeof(sequences) / sizeof(*sequences); i++)
        if (strcmp(sequences[i].bytes, bytes) == 0)
            return sequences[i].key;
    return 0;
}

static bool begins_sequence(int byte)
{
    return byte == '[' || byte == 'O';
}

/* As in ECMA-48, with two exceptions: rxvt ends some keys with $, and F1 to F5 of the Linux console
 * begin with two [. */
static bool is_complete(const char *bytes, size_t len)
{
    char last = bytes[len - 1];

    if (strcmp(bytes, "[[") == 0)
        return false;
    return last >= '@' || last == '$';
}

/* A byte that no sequence has belongs to the next key. It may begin the end of a paste. */
static int read_sequence(const struct escape_input *in, int first)
{
    char bytes[SEQUENCE_SIZE] = {(char)first};
    size_t len = 1;

    while (len + 1 < sizeof(bytes)) {
        int byte = in->next(in->self, true);

        if (byte == ESCAPE_NO_BYTE)
            return 0;
        if (byte < ' ' || byte > '~') {
            in->put_back(in->self, byte);
            return 0;
        }
        bytes[len++] = (char)byte;
        if (is_complete(bytes, len))
            return key_of(bytes);
    }
    return 0;
}

/* Some terminals send Alt with an arrow as Escape before the arrow's sequence. Anything else after
 * two Escapes means that somebody has pressed Escape twice. */
static int read_after_second_escape(const struct escape_input *in)
{
    int byte = in->next(in->self, false);
    int key;

    if (!begins_sequence(byte)) {
        if (byte != ESCAPE_NO_BYTE)
            in->put_back(in->self, byte);
        in->put_back(in->self, UI_KEY_ESCAPE);
        return UI_KEY_ESCAPE;
    }
    key = read_sequence(in, byte);
    return key == UI_KEY_PASTE_BEGIN || key == UI_KEY_PASTE_END ? key : 0;
}

/* Alt with a character such as é is followed by all bytes of that character. */
static void skip_rest_of_character(const struct escape_input *in)
{
    int byte = in->next(in->self, false);

    while (byte >= 0x80 && byte < 0xc0)
        byte = in->next(in->self, false);
    if (byte != ESCAPE_NO_BYTE)
        in->put_back(in->self, byte);
}

/* Alt+/ comes alone. With text right after it, these are Escape and a search that a script or a
 * slow connection has joined. Without the slash, that text would count as keys. */
static int read_after_slash(const struct escape_input *in)
{
    int byte = in->next(in->self, false);

    if (byte == ESCAPE_NO_BYTE)
        return 0;
    in->put_back(in->self, byte);
    if (byte == UI_KEY_ESCAPE)
        return 0;
    in->put_back(in->self, '/');
    return UI_KEY_ESCAPE;
}

int escape_read(const struct escape_input *in)
{
    int byte = in->next(in->self, false);

    if (byte == ESCAPE_NO_BYTE)
        return UI_KEY_ESCAPE;
    if (byte == UI_KEY_ESCAPE)
        return read_after_second_escape(in);
    if (begins_sequence(byte))
        return read_sequence(in, byte);
    if (byte == '/')
        return read_after_slash(in);
    skip_rest_of_character(in);
    return 0;
}
