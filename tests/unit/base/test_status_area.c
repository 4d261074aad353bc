/* The bytes that reach a terminal. e2e/processor/status_area.bats has a real one, with a shell. */

#include <fcntl.h>
#include <pty.h>
#include <string.h>
#include <unistd.h>

#include "base/outlet.h"
#include "base/shell_command.h"
#include "base/status_area.h"
#include "support/test.h"

#define ERASE      "\r\033[J"
#define AREA(rows) "\033[?7l" rows "\033[?7h\r"
#define END        "the end\n"

static int far, near;

static int set_up(void **)
{
    struct termios raw = {0};

    alarm(100); /* ends a test that waits */
    if (near > 0)
        return 0;
    cfmakeraw(&raw);
    assert_int_equal(openpty(&far, &near, NULL, &raw, NULL), 0);
    status_area_open(near);
    return 0;
}

static int tear_down(void **)
{
    status_area_set(near, "");
    outlet_await(near);
    tcflush(far, TCIFLUSH);
    alarm(0);
    return 0;
}
EACH_TEST(set_up, tear_down)

static void read_until(const char *end, struct strbuf *shown)
{
    char block[4096];

    while (shown->len < strlen(end) || strcmp(shown->data + shown->len - strlen(end), end) != 0) {
        ssize_t len = read(far, block, sizeof(block));

        assert_true(len > 0);
        strbuf_add(shown, block, (size_t)len);
    }
}

static void expect_bytes(const char *expected)
{
    LOCAL_STRBUF shown = {0};

    outlet_await(near);
    assert_int_equal(write(near, END, strlen(END)), strlen(END));
    read_until(END, &shown);
    strbuf_cut(&shown, shown.len - strlen(END));
    assert_string_equal(shown.data, expected);
}

TEST(a_text_of_any_descriptor_goes_above_the_area_and_the_cursor_returns_to_its_top)
{
    int other = dup(near);

    status_area_set(near, "one\ntwo\n");
    expect_bytes(AREA("one\ntwo") "\033[A");
    outlet_write(other, "text\n", 5);
    expect_bytes(ERASE "text\n" AREA("one\ntwo") "\033[A");
    status_area_set(near, "");
    expect_bytes(ERASE);
    outlet_write(near, "text\n", 5);
    expect_bytes("text\n");
    close(other);
}

TEST(the_same_rows_are_drawn_again_only_after_a_resize_or_a_command)
{
    LOCAL_STRBUF out = {0};

    status_area_set(near, "one\n");
    expect_bytes(AREA("one"));
    status_area_set(near, "one\n");
    expect_bytes("");
    ioctl(far, TIOCSWINSZ, &(struct winsize){.ws_row = 10, .ws_col = 40});
    status_area_set(near, "one\n");
    expect_bytes(ERASE AREA("one"));
    assert_int_equal(shell_command_output("true", &out, NULL), 0);
    expect_bytes(ERASE "\033[?7h");
    status_area_set(near, "one\n");
    expect_bytes(AREA("one"));
}

TEST(a_stalled_terminal_is_not_waited_for_and_gets_the_last_rows_although_texts_were_dropped)
{
    LOCAL_STRBUF line = {0}, shown = {0};

    strbuf_addf(&line, "%9999s\n", "");
    status_area_set(near, "old\n");
    for (size_t bytes = 0; bytes < 2 * OUTLET_QUEUE_BYTES; bytes += line.len)
        outlet_write(near, line.data, line.len);
    status_area_hide();
    status_area_unhide();
    status_area_set(near, "new\n");
    read_until("\n" AREA("new"), &shown);
    expect_bytes("");
    assert_true(outlet_take_dropped(near, false) > 0);
}
