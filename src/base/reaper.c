#include "base/reaper.h"

#include <signal.h>
#include <stddef.h>
#include <sys/wait.h>
#include <unistd.h>

/* The work of process 1, with all signals blocked: waits for all processes that have ended, and
 * ends the program with the status of `child`. */
[[noreturn]] static void attend(pid_t child, const sigset_t *all)
{
    for (;;) {
        siginfo_t info;
        int status;
        pid_t pid;

        if (sigwaitinfo(all, &info) < 0)
            continue;
        while (info.si_signo == SIGCHLD && (pid = waitpid(-1, &status, WNOHANG)) > 0)
            if (pid == child)
                _exit(WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status));
        /* The terminal sends its signals to the child as well, except SIGHUP. */
        if (info.si_signo != SIGCHLD && (info.si_code != SI_KERNEL || info.si_signo == SIGHUP))
            kill(child, info.si_signo);
    }
}

void reaper_begin(void)
{
    sigset_t all;
    sigset_t before;
    pid_t child;

    if (getpid() != 1)
        return;
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before);
    signal(SIGCHLD, SIG_DFL);
    child = fork();
    if (child > 0)
        attend(child, &all);
    sigprocmask(SIG_SETMASK, &before, NULL);
}
