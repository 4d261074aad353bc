#include "base/shell_command.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/standard.h"
#include "base/status_area.h"

#define SHELL       "/bin/sh"
#define DEADLINE_MS 20000
#define POLL_MS     10  /* between two checks for its end, once its output is closed */
#define READER_MS   200 /* a terminal is not ready while another thread writes to it */
#define MAX_BYTES   65536

/* ---- starting ---- */

static bool is_set_in(const char *const *variables, const char *entry)
{
    size_t len = strcspn(entry, "=") + 1;

    for (; *variables; variables++)
        if (strncmp(*variables, entry, len) == 0)
            return true;
    return false;
}

/* Of two entries with one name, the later one stays. The caller frees the array. */
static const char **environment_with(const char *const *variables)
{
    ARRAY(const char *) all = {0};

    for (char **entry = environ; *entry; entry++)
        if (!is_set_in(variables, *entry))
            *array_add(&all) = *entry;
    for (; *variables; variables++)
        if (!is_set_in(variables + 1, *variables))
            *array_add(&all) = *variables;
    *array_add(&all) = NULL;
    return all.items;
}

/* The program has threads, so the child may only make async-signal-safe calls. */
pid_t shell_command_spawn(const char *path, const char *const *argv, const char *const *environment,
                          int in, int out, int error)
{
    pid_t pid = fork();
    sigset_t none;
    int terminal;

    if (pid > 0)
        setpgid(pid, pid); /* the child does the same: whichever runs first */
    if (pid != 0)
        return pid;
    setpgid(0, 0);
    /* A terminal stops a background process that uses it, such as sudo or an interactive shell. */
    terminal = open("/dev/tty", O_RDWR | O_CLOEXEC);
    ioctl(terminal, TIOCNOTTY);
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    signal(SIGPIPE, SIG_DFL);
    signal(SIGXFSZ, SIG_DFL);
    signal(SIGHUP, SIG_DFL);
    if (dup2(in, 0) < 0 || dup2(out, 1) < 0 || dup2(error, 2) < 0)
        _exit(126);
    standard_close_others_on_exec();
    execve(path, (char *const *)(uintptr_t)argv, (char *const *)(uintptr_t)environment);
    _exit(127);
}

pid_t shell_command_start_program(const char *path, const char *const *argv,
                                  const char *const *variables, int in, int out, int error)
{
    const char **environment = environment_with(variables);
    pid_t pid = shell_command_spawn(path, argv, environment, in, out, error);

    free(environment);
    return pid;
}

int shell_command_check(struct err *e)
{
    if (access(SHELL, X_OK) == 0)
        return 0;
    return err_set(e, ERR_RUNTIME,
                   "there is no shell (" SHELL ": %s); in a container, use an image that has one, "
                   "as deploy/Dockerfile shows",
                   strerror(errno));
}

pid_t shell_command_start(const char *command, int in, int out, int error)
{
    const char *const argv[] = {"sh", "-c", command, NULL};

    return shell_command_spawn(SHELL, argv, (const char *const *)environ, in, out, error);
}

/* ---- reading ---- */

static void read_output(int fd, int64_t deadline, struct strbuf *out)
{
    struct pollfd p = {.fd = fd, .events = POLLIN};
    char block[4096];
    int64_t left;
    ssize_t n;

    while (out->len <= MAX_BYTES && (left = deadline - clock_now_ms()) > 0 &&
           poll(&p, 1, (int)left) > 0 && (n = read(fd, block, sizeof(block))) > 0)
        strbuf_add(out, block, (size_t)n);
}

/* A command that prints a warning would wait for a reader who has stalled, and so would we. */
static bool is_stderr_stalled(void)
{
    struct pollfd p = {.fd = STDERR_FILENO, .events = POLLOUT};

    return poll(&p, 1, READER_MS) == 0;
}

static int run_for_output(const char *command, struct strbuf *out, struct err *e)
{
    int64_t deadline = clock_now_ms() + DEADLINE_MS;
    int nothing;
    int fds[2] = {-1, -1};
    int status = 0;
    pid_t pid = -1, ended = 0;

    if (shell_command_check(e) < 0)
        return -1;
    nothing = open("/dev/null", O_RDWR | O_CLOEXEC);
    if (nothing >= 0 && pipe2(fds, O_CLOEXEC) == 0)
        pid = shell_command_start(command, nothing, fds[1],
                                  is_stderr_stalled() ? nothing : STDERR_FILENO);
    if (pid < 0)
        err_set(e, ERR_RUNTIME, SHELL ": %s", strerror(errno));
    close(nothing);
    close(fds[1]);
    if (pid > 0)
        read_output(fds[0], deadline, out);
    close(fds[0]);
    if (pid < 0)
        return -1;
    while (out->len <= MAX_BYTES && (ended = waitpid(pid, &status, WNOHANG)) == 0 &&
           clock_now_ms() < deadline)
        poll(NULL, 0, POLL_MS);
    if (ended != 0) {
        if (WIFSIGNALED(status))
            return err_set(e, ERR_RUNTIME, "it is ended by signal %d", WTERMSIG(status));
        if (WEXITSTATUS(status) != 0)
            return err_set(e, ERR_RUNTIME, "it ends with exit status %d", WEXITSTATUS(status));
        return 0;
    }
    kill(-pid, SIGKILL);
    waitpid(pid, &status, 0);
    if (out->len > MAX_BYTES)
        return err_set(e, ERR_RUNTIME, "it writes more than %d bytes", MAX_BYTES);
    return err_set(e, ERR_RUNTIME, "it does not end within %d s", DEADLINE_MS / 1000);
}

/* The command writes to our standard error. */
int shell_command_output(const char *command, struct strbuf *out, struct err *e)
{
    int rc;

    status_area_hide();
    rc = run_for_output(command, out, e);
    status_area_unhide();
    return rc;
}
