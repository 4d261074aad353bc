#include <fcntl.h>
#include <pty.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/shell_command.h"
#include "base/strbuf.h"
#include "support/test.h"

TEST(what_a_command_writes_is_taken)
{
    struct strbuf out = {0};
    struct err e = {0};

    assert_int_equal(shell_command_output("printf 'a b\\n'; read x || printf c", &out, &e), 0);
    assert_string_equal(strbuf_text(&out), "a b\nc");
    strbuf_release(&out);
}

TEST(a_command_that_fails_or_writes_too_much_is_an_error)
{
    static const struct {
        const char *command, *message;
    } cases[] = {
        {"echo token; exit 3", "it ends with exit status 3"},
        {"no-such-command-here 2>/dev/null", "it ends with exit status 127"},
        {"kill -9 $$", "it is ended by signal 9"},
        {"yes", "it writes more than 65536 bytes"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct strbuf out = {0};
        struct err e = {0};

        assert_int_equal(shell_command_output(cases[i].command, &out, &e), -1);
        assert_string_equal(e.text, cases[i].message);
        strbuf_release(&out);
    }
}

/* It would be stopped at the first use, as a background process of the terminal: bash -i, sudo. */
TEST(a_command_has_no_terminal_even_if_the_program_has_one)
{
    int terminal, status;
    pid_t pid = forkpty(&terminal, NULL, NULL, NULL);

    if (pid == 0) {
        struct strbuf out = {0};
        struct err e = {0};

        shell_command_output("(: </dev/tty) 2>/dev/null && printf terminal || printf none", &out,
                             &e);
        _exit(strcmp(strbuf_text(&out), "none"));
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    close(terminal);
    assert_int_equal(status, 0);
}

TEST(a_command_that_warns_does_not_wait_for_a_full_standard_error)
{
    LOCAL_STRBUF out = {0};
    int saved = dup(STDERR_FILENO);
    int fds[2];
    int rc;

    assert_int_equal(pipe2(fds, O_NONBLOCK), 0);
    while (write(fds[1], "x", 1) == 1)
        ;
    fcntl(fds[1], F_SETFL, 0);
    dup2(fds[1], STDERR_FILENO);
    rc = shell_command_output("echo deprecated >&2 && printf token", &out, NULL);
    dup2(saved, STDERR_FILENO);
    close(saved);
    close(fds[0]);
    close(fds[1]);
    assert_int_equal(rc, 0);
    assert_string_equal(out.data, "token");
}
