#include <string.h>

#include "monitor/screen/escape.h"
#include "monitor/screen/ui.h"
#include "support/test.h"

#define KEYS_MAX 4

static int next(void *self, bool)
{
    const char **rest = self;

    return **rest ? (unsigned char)*(*rest)++ : ESCAPE_NO_BYTE;
}

static void put_back(void *self, int byte)
{
    const char **rest = self;

    assert_int_equal((unsigned char)*--*rest, byte);
}

/* Keys without meaning are left out. */
static void assert_keys(const char *bytes, const int wanted[KEYS_MAX])
{
    const char *rest = bytes;
    const struct escape_input in = {next, put_back, &rest};
    int keys[KEYS_MAX] = {0};

    for (int count = 0; *rest && count < KEYS_MAX;) {
        int byte = next(&rest, false);

        keys[count] = byte == UI_KEY_ESCAPE ? escape_read(&in) : byte;
        count += keys[count] != 0;
    }
    if (memcmp(keys, wanted, sizeof(keys)) != 0)
        fail_msg("Escape and \"%s\" give %d, %d, %d", bytes + 1, keys[0], keys[1], keys[2]);
}

#define KEYS(...) ((const int[KEYS_MAX]){__VA_ARGS__})

TEST(no_byte_of_an_unknown_key_is_a_key_and_the_next_key_is_not_lost)
{
    static const char *const typed[] = {
        "\033qj",    "\033\177j", "\033\rj",  "\033éj",  "\033\033[Dj", "\033\033OAj", "\033[1;9Dj",
        "\033[11~j", "\033[[Aj",  "\033[2$j", "\033OPj", "\033O5Sj",    "\033[113;3uj"};

    for (size_t i = 0; i < sizeof(typed) / sizeof(*typed); i++)
        assert_keys(typed[i], KEYS('j'));
    assert_keys("\033[", KEYS(0));
}

TEST(the_keys_of_putty_and_rxvt_have_their_meaning)
{
    assert_keys("\033[1~\033[4~", KEYS(UI_KEY_HOME, UI_KEY_END));
    assert_keys("\033[7~\033[8~", KEYS(UI_KEY_HOME, UI_KEY_END));
    assert_keys("\033[A\033OM", KEYS(UI_KEY_UP, UI_KEY_ENTER));
    assert_keys("\033Op\033Om\033Oy", KEYS('0', '-', '9'));
}

TEST(escape_alone_is_escape_however_often_it_is_pressed)
{
    assert_keys("\033", KEYS(UI_KEY_ESCAPE));
    assert_keys("\033\033\033", KEYS(UI_KEY_ESCAPE, UI_KEY_ESCAPE, UI_KEY_ESCAPE));
}

TEST(a_search_that_comes_together_with_an_escape_is_still_a_search)
{
    assert_keys("\033/q", KEYS(UI_KEY_ESCAPE, '/', 'q'));
    assert_keys("\033/\033/", KEYS(0));
}

TEST(a_paste_ends_even_if_its_text_ends_within_a_sequence)
{
    assert_keys("\033[200~a\033\033[201~", KEYS(UI_KEY_PASTE_BEGIN, 'a', UI_KEY_PASTE_END));
    assert_keys("\033[200~\033[3\033[201~", KEYS(UI_KEY_PASTE_BEGIN, UI_KEY_PASTE_END));
}
