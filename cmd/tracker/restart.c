#include "restart.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/stable_hash.h"
#include "base/standard.h"
#include "base/stop.h"
#include "base/time_units.h"
#include "text/format.h"

#define INHERITED_MAX  256
#define COUNT_VARIABLE "ORDER_TRACKER_RESTARTS"     /* in a row; only the tracker itself sets it */
#define NAME_VARIABLE  "ORDER_TRACKER_PROCESS_NAME" /* likewise */
#define CALM_MS        (2 * HOUR_MS)                /* so long a run ends such a row */

static bool is_inherited[INHERITED_MAX]; /* by descriptor */
static int64_t began_ms;
static int earlier_restarts;
static char name[16]; /* of the process, by which stop.sh and pkill find it */

/* The system names a new process after its path, which may be /proc/self/exe. */
static void keep_name(void)
{
    const char *former = getenv(NAME_VARIABLE);

    if (former)
        prctl(PR_SET_NAME, former);
    unsetenv(NAME_VARIABLE);
    prctl(PR_GET_NAME, name);
}

void restart_note_start(void)
{
    const char *count = getenv(COUNT_VARIABLE);

    began_ms = clock_now_ms();
    earlier_restarts = count ? (int)MIN(strtoul(count, NULL, 10), 100) : 0;
    unsetenv(COUNT_VARIABLE);
    keep_name();
    for (int fd = STDERR_FILENO + 1; fd < INHERITED_MAX; fd++)
        is_inherited[fd] = fcntl(fd, F_GETFD) == 0;
}

/* A file that cannot be read counts as empty, and so as changed. */
uint64_t restart_hash_settings(const struct config *cfg)
{
    const char *const paths[] = {cfg->file ? cfg->file : CONFIG_DEFAULT_FILE, cfg->properties_file};
    LOCAL_STRBUF text = {0};

    for (size_t i = 0; i < 2 && paths[i] && !cfg->is_read_once; i++)
        strbuf_add_file(&text, paths[i], CONFIG_FILE_LARGEST, "settings", NULL);
    return stable_hash(0, strbuf_text(&text), text.len);
}

int64_t restart_wait_ms(int restarts)
{
    return restarts == 0 ? 0 : MIN(MINUTE_MS << MIN(restarts - 1, 6), HOUR_MS);
}

bool restart_has_waited(void)
{
    return clock_now_ms() - began_ms >= restart_wait_ms(earlier_restarts);
}

/* Other threads may read the environment, so this does not call setenv. */
static void replace_process(const char *path, char **argv)
{
    int count = clock_now_ms() - began_ms < CALM_MS ? earlier_restarts + 1 : 1;
    struct text_buffer counted = format_text(COUNT_VARIABLE "=%d", count);
    struct text_buffer named = format_text(NAME_VARIABLE "=%s", name);
    ARRAY(char *) variables = {0};

    for (char **variable = environ; *variable; variable++)
        *array_add(&variables) = *variable;
    *array_add(&variables) = counted.text;
    *array_add(&variables) = named.text;
    *array_add(&variables) = NULL;
    execve(path, argv, variables.items);
    execve("/proc/self/exe", argv, variables.items); /* the file was replaced by an upgrade */
    free(variables.items);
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
    replace_process(path, argv);
    return err_set(e, ERR_RUNTIME, "cannot start again: %s", strerror(errno));
}
