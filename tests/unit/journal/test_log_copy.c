#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "journal/log_copy.h"
#include "support/test.h"

#define LINE_BYTES 10000 /* more than a pipe takes at once */
#define LINES      1000

static void stall_and_read(int flags)
{
    static char line[LINE_BYTES];
    struct log_copy *copy;
    int64_t omitted;
    int fds[2];

    assert_int_equal(pipe(fds), 0);
    assert_int_equal(fcntl(fds[1], F_SETFL, flags), 0);
    copy = log_copy_open(fds[1]);
    memset(line, 'x', LINE_BYTES);
    line[LINE_BYTES - 1] = '\n';
    alarm(100); /* ends a test that waits */
    for (int i = 0; i < LINES; i++)
        log_copy_add(copy, line, LINE_BYTES);
    assert_false(log_copy_has_caught_up(copy));
    omitted = log_copy_take_omitted(copy);
    assert_in_range(omitted, 1, LINES - LOG_COPY_WAITING_BYTES / LINE_BYTES);
    for (int64_t at = 0; at < (LINES - omitted) * LINE_BYTES;) {
        char block[4096];
        ssize_t len = read(fds[0], block, sizeof(block));

        for (ssize_t i = 0; i < len; i++, at++)
            assert_int_equal(block[i], line[at % LINE_BYTES]);
    }
    while (!log_copy_has_caught_up(copy))
        poll(NULL, 0, 1);
    alarm(0);
    assert_int_equal(log_copy_take_omitted(copy), 0);
    log_copy_close(copy);
    close(fds[1]);
    assert_int_equal(read(fds[0], line, 1), 0);
    close(fds[0]);
}

TEST(a_reader_who_has_stalled_gets_whole_lines_and_the_others_are_counted)
{
    stall_and_read(0);
}

TEST(a_descriptor_that_does_not_block_gets_whole_lines_too)
{
    stall_and_read(O_NONBLOCK);
}

TEST(a_reader_who_has_gone_never_catches_up)
{
    struct log_copy *copy;
    int fds[2];

    signal(SIGPIPE, SIG_IGN);
    assert_int_equal(pipe(fds), 0);
    close(fds[0]);
    copy = log_copy_open(fds[1]);
    log_copy_add(copy, "{}\n", 3);
    alarm(100);
    while (log_copy_take_omitted(copy) == 0)
        poll(NULL, 0, 1);
    alarm(0);
    assert_false(log_copy_has_caught_up(copy));
    log_copy_close(copy);
    close(fds[1]);
}
