#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <pty.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/outlet.h"
#include "support/test.h"
#include "base/standard.h"

#define LINE_BYTES 10000 /* more than a pipe takes at once */
#define LINES      500

static int ends[2]; /* the reader's, and ours */

static int set_up(void **)
{
    alarm(100); /* ends a test that waits */
    return 0;
}

static int tear_down(void **)
{
    outlet_close(ends[1]);
    close(ends[0]);
    outlet_await(ends[1]); /* the next test may ask about all destinations */
    close(ends[1]);
    alarm(0);
    return 0;
}
EACH_TEST(set_up, tear_down)

static void open_terminal(void)
{
    struct termios raw = {0};

    cfmakeraw(&raw);
    assert_int_equal(openpty(&ends[0], &ends[1], NULL, &raw, NULL), 0);
}

static void write_line(int fd, int number)
{
    char line[LINE_BYTES + 1];

    snprintf(line, sizeof(line), "%*d\n", LINE_BYTES - 1, number);
    outlet_write(fd, line, LINE_BYTES);
}

static int read_line(int fd)
{
    char line[LINE_BYTES + 1] = "";

    for (size_t at = 0; at < LINE_BYTES;) {
        ssize_t len = read(fd, line + at, LINE_BYTES - at);

        assert_true(len > 0);
        at += (size_t)len;
    }
    assert_int_equal(strcspn(line, "\n"), LINE_BYTES - 1);
    return atoi(line);
}

/* Two descriptors take turns, like standard output and standard error after 2>&1. */
static void flood(void)
{
    int other = dup(ends[1]);

    for (int i = 0; i < LINES; i++)
        write_line(i % 2 ? other : ends[1], i);
    close(other);
}

static void expect_rising_lines(int64_t count)
{
    for (int last = -1; count > 0; count--) {
        int number = read_line(ends[0]);

        assert_true(number > last);
        last = number;
    }
}

static void stall_and_read(void)
{
    int flags = fcntl(ends[1], F_GETFL);
    int64_t dropped;

    flood();
    outlet_flush(clock_now_ms() + 10);
    assert_false(outlet_is_idle(ends[1]));
    assert_int_equal(fcntl(ends[1], F_GETFL), flags);
    assert_int_equal(outlet_take_dropped(ends[1], false), 0);
    dropped = outlet_take_dropped(ends[1], true);
    assert_in_range(dropped, 1, LINES - OUTLET_QUEUE_BYTES / LINE_BYTES);
    expect_rising_lines(LINES - dropped);
    write_line(ends[1], LINES);
    assert_int_equal(read_line(ends[0]), LINES);
    outlet_await(ends[1]);
    assert_int_equal(outlet_take_dropped(ends[1], true), 0);
}

TEST(a_stalled_pipe_gets_whole_lines_in_sequence_and_the_others_are_counted)
{
    assert_int_equal(pipe(ends), 0);
    stall_and_read();
}

TEST(so_does_a_pipe_that_does_not_block)
{
    assert_int_equal(pipe(ends), 0);
    assert_int_equal(fcntl(ends[1], F_SETFL, O_NONBLOCK), 0);
    stall_and_read();
}

TEST(so_does_a_socket)
{
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
    stall_and_read();
}

TEST(so_does_a_terminal)
{
    open_terminal();
    stall_and_read();
}

TEST(a_file_has_each_line_at_once)
{
    char path[] = "/tmp/test_outlet.XXXXXX";

    ends[1] = mkstemp(path);
    ends[0] = open(path, O_RDONLY);
    unlink(path);
    flood();
    assert_int_equal(lseek(ends[1], 0, SEEK_CUR), LINES * LINE_BYTES);
    expect_rising_lines(LINES);
}

TEST(a_stalled_destination_holds_up_no_other_and_a_closed_one_ends_after_its_lines)
{
    int other[2];
    char rest;

    assert_int_equal(pipe(ends), 0);
    assert_int_equal(pipe(other), 0);
    flood();
    write_line(other[1], 7);
    outlet_close(other[1]);
    close(other[1]);
    assert_int_equal(read_line(other[0]), 7);
    assert_int_equal(read(other[0], &rest, 1), 0);
    close(other[0]);
}

TEST(waiting_lines_make_way_for_a_last_one_and_none_is_torn)
{
    int64_t kept;

    open_terminal();
    flood();
    outlet_drop_waiting();
    write_line(ends[1], LINES);
    kept = LINES - outlet_take_dropped(ends[1], true);
    assert_in_range(kept, 1, 20);
    expect_rising_lines(kept);
    assert_int_equal(read_line(ends[0]), LINES);
}

/* Writes lines until the destination is full, and one of them waits. Returns their number. */
static int fill(void)
{
    struct pollfd p = {.fd = ends[1], .events = POLLOUT};
    int count = 0;

    while (outlet_is_idle(ends[1]) || poll(&p, 1, 0) > 0) {
        if (outlet_is_idle(ends[1]))
            write_line(ends[1], count++);
        outlet_flush(clock_now_ms() + 100);
    }
    return count;
}

static void enlarge_for_last_line(void)
{
    int count = fill();

    write_line(ends[1], count);
    outlet_enlarge();
    outlet_await(ends[1]);
    expect_rising_lines(count + 1);
}

TEST(an_enlarged_pipe_takes_the_last_lines_although_nobody_reads)
{
    assert_int_equal(pipe(ends), 0);
    enlarge_for_last_line();
}

TEST(so_does_an_enlarged_socket)
{
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
    enlarge_for_last_line();
}

static int64_t after_patience(void)
{
    return clock_now_ms() + OUTLET_PATIENCE_MS;
}

TEST(a_reader_keeps_reading_as_long_as_it_takes_a_byte_now_and_then)
{
    int64_t now_ms;
    char byte;

    assert_int_equal(pipe(ends), 0);
    assert_false(outlet_is_being_read(clock_now_ms()));
    fill();
    assert_true(outlet_is_being_read(clock_now_ms()));
    now_ms = after_patience();
    assert_false(outlet_is_being_read(now_ms));
    assert_int_equal(read(ends[0], &byte, 1), 1);
    assert_true(outlet_is_being_read(now_ms));
    assert_true(outlet_is_being_read(now_ms + OUTLET_PATIENCE_MS - 1));
    assert_false(outlet_is_being_read(now_ms + OUTLET_PATIENCE_MS));
}

TEST(a_reader_is_behind_while_much_waits_unless_it_has_stopped_or_has_lost_lines)
{
    int64_t began_ms = clock_now_ms();

    assert_int_equal(pipe(ends), 0);
    fill();
    assert_false(outlet_is_behind(began_ms));
    for (size_t bytes = 0; bytes <= OUTLET_BEHIND_BYTES; bytes += LINE_BYTES)
        write_line(ends[1], 0);
    assert_true(outlet_is_behind(began_ms));
    assert_false(outlet_is_behind(after_patience()));
    flood();
    assert_false(outlet_is_behind(began_ms));
    assert_true(outlet_is_being_read(began_ms));
}

TEST(a_reader_who_has_gone_gets_only_the_last_count)
{
    assert_int_equal(pipe(ends), 0);
    close(ends[0]);
    ends[0] = -1;
    outlet_write(ends[1], "a\nb\n", 4);
    outlet_await(ends[1]);
    assert_int_equal(outlet_take_dropped(ends[1], false), 0);
    assert_int_equal(outlet_take_dropped(ends[1], true), 2);
}

TEST(what_is_said_cannot_control_a_terminal)
{
    int saved = dup(STDERR_FILENO);
    char shown[32] = "";

    open_terminal();
    dup2(ends[1], STDERR_FILENO);
    standard_say("%s\n", "\033[2J");
    dup2(saved, STDERR_FILENO);
    close(saved);
    assert_true(read(ends[0], shown, sizeof(shown) - 1) > 0);
    assert_string_equal(shown, "\\u001b[2J\n");
}

static void *write_and_close(void *first)
{
    for (int i = 0; i < 100; i++) {
        write_line(ends[1], *(const int *)first + i);
        outlet_close(ends[1]);
    }
    return NULL;
}

TEST(threads_that_write_and_close_at_once_lose_no_line)
{
    int firsts[] = {0, 100}, next[] = {0, 100};
    pthread_t threads[2];

    assert_int_equal(pipe(ends), 0);
    for (int i = 0; i < 2; i++)
        assert_int_equal(pthread_create(&threads[i], NULL, write_and_close, &firsts[i]), 0);
    for (int i = 0; i < 200; i++) {
        int number = read_line(ends[0]);

        assert_int_equal(number, next[number / 100]++);
    }
    for (int i = 0; i < 2; i++)
        pthread_join(threads[i], NULL);
}
