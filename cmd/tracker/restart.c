#include "restart.h"

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <string.h>
#include <unistd.h>

#include "base/standard.h"
#include "base/stop.h"

#define INHERITED_MAX 256

static bool is_inherited[INHERITED_MAX]; /* by descriptor */

void restart_note_descriptors(void)
{
    for (int fd = STDERR_FILENO + 1; fd < INHERITED_MAX; fd++)
        is_inherited[fd] = fcntl(fd, F_GETFD) == 0;
}

int restart_run(const struct config *cfg, char **argv, struct err *e)
{
    char path[4096];
    ssize_t len = readlink("/proc/self/exe", path, sizeof(path) - 1);

    if (cfg->is_read_once)
        return err_set(e, ERR_RUNTIME,
                       "the topic was recreated, and this version of librdkafka cannot continue: "
                       "start the tracker again (it cannot do that itself, because its settings "
                       "came through a pipe)");
    stop_defer();
    if (stop_count() > 0)
        return 0;
    /* Threads of librdkafka still run, and some of its descriptors have no O_CLOEXEC. */
    standard_close_others_on_exec();
    for (int fd = STDERR_FILENO + 1; fd < INHERITED_MAX; fd++)
        if (is_inherited[fd])
            fcntl(fd, F_SETFD, 0);
    path[len > 0 ? len : 0] = '\0';
    execv(path, argv);
    execv("/proc/self/exe", argv); /* the file was replaced by an upgrade */
    return err_set(e, ERR_RUNTIME, "cannot start again: %s", strerror(errno));
}
