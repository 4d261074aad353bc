#include <locale.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "base/rng.h"
#include "base/utf8.h"
#include "support/test.h"
#include "text/screen.h"

static void clear(struct screen *s)
{
    int width = s->width;
    int height = s->height;
    bool ascii = s->ascii;

    screen_release(s);
    screen_init(s, width, height, ascii);
}

static const char *put_into(struct screen *s, struct strbuf *out, int room, const char *text)
{
    clear(s);
    screen_put(s, 0, 0, room, STYLE_TEXT, text);
    strbuf_reset(out);
    screen_text(s, out);
    return strbuf_text(out);
}

TEST(a_line_break_is_a_blank)
{
    static const char *const breaks[] = {"\n", "\r", "\xc2\x85", "\xe2\x80\xa8", "\xe2\x80\xa9"};
    struct cell c;

    for (size_t i = 0; i < 2 * sizeof(breaks) / sizeof(*breaks); i++) {
        assert_int_equal(text_next(breaks[i / 2], strlen(breaks[i / 2]), i % 2, &c),
                         strlen(breaks[i / 2]));
        assert_int_equal(c.codes[0], ' ');
    }
}

TEST(what_a_terminal_would_act_upon_is_shown_instead)
{
    static const uint32_t hostile[] = {
        0x01,   0x07,   0x08,   0x1b,   0x7f,    0x80,    0x9b,    0x9d,     0x9f,   0xad,
        0x61c,  0x180e, 0x200b, 0x200c, 0x200d,  0x200e,  0x200f,  0x202a,   0x202e, 0x2060,
        0x2066, 0x2069, 0xfe0f, 0xfeff, 0xe0001, 0xe0100, 0xf0000, 0x10ffff,
    };

    for (size_t i = 0; i < sizeof(hostile) / sizeof(hostile[0]); i++) {
        uint32_t code = hostile[i];
        char behind[6] = "x";
        char *bytes = behind + 1;
        struct cell c;
        size_t len = code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;

        if (len == 1)
            bytes[0] = (char)code;
        else
            bytes[0] = (char)((0xf00 >> len & 0xff) | code >> 6 * (len - 1));
        for (size_t k = 1; k < len; k++)
            bytes[k] = (char)(0x80 | (code >> 6 * (len - 1 - k) & 0x3f));
        assert_int_equal(text_next(bytes, len, false, &c), len);
        assert_int_equal(c.codes[0], TEXT_REPLACEMENT);
        assert_int_equal(c.width, 1);
        text_next(bytes, len, true, &c);
        assert_int_equal(c.codes[0], '?');
        assert_int_equal(text_next(behind, len + 1, false, &c), 1); /* nor as a combining mark */
        assert_int_equal(c.codes[1], 0);
    }
}

TEST(broken_utf8_is_replaced_byte_by_byte)
{
    struct cell c;

    assert_int_equal(text_next("\xc0\xaf", 2, false, &c), 1); /* overlong */
    assert_int_equal(c.codes[0], TEXT_REPLACEMENT);
    assert_int_equal(text_next("\xed\xa0\x80", 3, false, &c), 1); /* surrogate */
    assert_int_equal(c.codes[0], TEXT_REPLACEMENT);
    assert_int_equal(text_next("\xe6\xb3", 2, false, &c), 1); /* cut off */
    assert_int_equal(c.codes[0], TEXT_REPLACEMENT);
}

TEST(at_most_two_marks_sit_on_a_character)
{
    char text[1 + 50 * 2 + 2] = "e";
    struct cell c;

    for (int i = 0; i < 50; i++)
        memcpy(text + 1 + (ptrdiff_t)i * 2, "\xcc\x81", 2);
    strcat(text, "x");
    assert_int_equal(text_next(text, strlen(text), false, &c), 101);
    assert_int_equal(c.codes[TEXT_MARKS], 0x301);
    assert_int_equal(c.width, 1);
    assert_int_equal(text_width(text, strlen(text), false), 2);
    text_next("\xcc\x81", 2, false, &c); /* a combining mark without a character before it */
    assert_int_equal(c.width, 1);
}

TEST(a_wide_character_that_does_not_fit_leaves_a_blank)
{
    struct screen s;
    struct strbuf out = {0};

    screen_init(&s, 5, 1, false);
    assert_string_equal(put_into(&s, &out, 5, "注文!"), "注文!\n");
    assert_string_equal(put_into(&s, &out, 3, "注文!"), "注\n");
    assert_string_equal(put_into(&s, &out, 5, "ab注文"), "ab注\n");
    clear(&s);
    screen_put(&s, 0, 0, 5, STYLE_TEXT, "注文");
    screen_put(&s, 1, 0, 1, STYLE_TEXT, "x"); /* replaces the right half of the first character */
    strbuf_reset(&out);
    screen_text(&s, &out);
    assert_string_equal(strbuf_text(&out), " x文\n");
    screen_release(&s);
    strbuf_release(&out);
}

TEST(ascii_has_a_twin_for_what_we_draw)
{
    struct screen s;
    struct strbuf out = {0};

    screen_init(&s, 12, 3, true);
    screen_box(&s, (struct rect){0, 0, 12, 3}, STYLE_FRAME, "ab", "");
    screen_put(&s, 1, 1, 10, STYLE_TEXT, "café…■▲\t注");
    screen_text(&s, &out);
    assert_string_equal(strbuf_text(&out), "+- ab -----+\n"
                                           "|caf?.=! ? |\n"
                                           "+----------+\n");
    screen_release(&s);
    strbuf_release(&out);
}

TEST(anything_may_be_put_anywhere)
{
    struct rng rng;
    struct strbuf out = {0};

    rng_seed(&rng, 11);
    for (int round = 0; round < 20000; round++) {
        struct screen s;
        char text[40];
        int width = (int)rng_range(&rng, 1, 12);

        for (size_t i = 0; i + 1 < sizeof(text); i++)
            text[i] = (char)rng_range(&rng, 1, 255);
        text[sizeof(text) - 1] = '\0';
        if (round % 2)
            memcpy(text, "注e\xcc\x81\xf0\x9f\x98\x80", 9);
        screen_init(&s, width, 2, round % 3 == 0);
        screen_put(&s, (int)rng_range(&rng, -5, 15), (int)rng_range(&rng, -2, 4),
                   (int)rng_range(&rng, -2, 20), STYLE_TEXT, text);
        strbuf_reset(&out);
        screen_text(&s, &out);
        assert_true(utf8_valid(out.data, out.len, NULL));
        for (char *line = out.data, *end; (end = strchr(line, '\n')) != NULL; line = end + 1)
            assert_true(text_width(line, (size_t)(end - line), false) <= width);
        screen_release(&s);
    }
    strbuf_release(&out);
}

TEST(a_frame_has_a_style_of_its_own_at_any_place)
{
    const struct rect frames[] = {{1, 1, 8, 4}, {-3, -3, 30, 30}, {5, 2, 1, 1}, {20, 20, 4, 4}};
    struct screen s;
    int marked = 0;

    screen_init(&s, 10, 6, false);
    for (size_t i = sizeof(frames) / sizeof(frames[0]); i-- > 0;)
        screen_box(&s, frames[i], STYLE_CRIT, "a", "");
    for (int i = 0; i < s.width * s.height; i++)
        marked += s.cells[i].style == STYLE_CRIT;
    assert_int_equal(marked, 2 * 8 + 2 * 2 - 3); /* all but " a " */
    assert_int_equal(screen_at(&s, 8, 4)->style, STYLE_CRIT);
    assert_int_equal(screen_at(&s, 4, 1)->style, STYLE_TITLE);
    screen_release(&s);
}

TEST(a_text_loses_whole_parts)
{
    static const struct {
        const char *text, *left;
    } cases[] = {
        {"19/s, 37 waiting, 17/s in 60 s", "19/s, 37 waiting"},
        {"group a  ./tracker.events", "group a"},
        {"67 failed, 93 % fine", "67 failed, 93 % fine"},
        {"no part fits in here", ""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        size_t len = text_parts(cases[i].text, i == 3 ? 19 : 20, false);

        assert_int_equal(len, strlen(cases[i].left));
        assert_memory_equal(cases[i].text, cases[i].left, len);
    }
}

static void assert_aligned(const char *first, const char *second, const char *expected)
{
    LOCAL_STRBUF rows = {0};
    LOCAL_STRBUF out = {0};

    strbuf_addf(&rows, "%s\n%s\n", first, second);
    text_align_rows(&rows, 40, &out);
    assert_string_equal(out.data, expected);
}

TEST(cells_are_below_each_other)
{
    assert_aligned("a\t\tlong cell\tend", "注文\t\tb\tthe last one is free",
                   "a     long cell  end\n"
                   "注文  b          the last one is free\n");
}

TEST(a_very_long_cell_moves_only_its_own_row)
{
    assert_aligned("paid\t5.00\tann",
                   "waits for the answer of the warehouse in Rotterdam\t17.00\tbob",
                   "paid  5.00   ann\n"
                   "waits for the answer of the warehouse in Rotterdam  17.00  bob\n");
}

int main(void)
{
    setlocale(LC_ALL, "C.UTF-8");
    return run_all_tests();
}
