#include "monitor/web/sender.h"

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/shell_command.h"
#include "journal/redrive_lock.h"

#define OUTPUT_MAX 16384 /* bytes that the page shows; the summary is at the end */

/* ---- the child ---- */

/* Its input and output are files in memory. With pipes, a child that outlives the monitor could
 * read half a list, in which the offset 17 has become 1. */
static int start(struct sender *s, const char *const *options, size_t count,
                 const struct strbuf *input, struct err *e)
{
    LOCAL_FD in = memfd_create("refusals", MFD_CLOEXEC);
    ARRAY(const char *) argv = {0};
    pid_t pid = -1;

    *array_add(&argv) = s->program;
    ARRAY_EACH (word, &s->settings)
        *array_add(&argv) = *word;
    for (size_t i = 0; i < count; i++)
        if (options[i])
            *array_add(&argv) = options[i];
    *array_add(&argv) = NULL;
    s->output_fd = memfd_create("output", MFD_CLOEXEC);
    if (in >= 0 && s->output_fd >= 0 &&
        disk_write(in, strbuf_text(input), input->len) == input->len && lseek(in, 0, SEEK_SET) == 0)
        pid = shell_command_start_program(s->program, argv.items, in, s->output_fd, s->output_fd);
    free(argv.items);
    if (pid < 0) {
        disk_close(&s->output_fd);
        return err_set(e, ERR_RUNTIME, "%s cannot be started: %s", s->program, strerror(errno));
    }
    s->pid = pid;
    strbuf_reset(&s->output);
    return 0;
}

/* Returns true if the child has just ended. */
static bool reap(struct sender *s, int flags)
{
    pid_t ended;
    off_t size;

    do
        ended = s->pid ? waitpid(s->pid, &s->status, flags) : 0;
    while (ended < 0 && errno == EINTR);
    if (ended == 0)
        return false;
    s->pid = 0;
    size = lseek(s->output_fd, 0, SEEK_END);
    if (disk_read_range(s->output_fd, size > OUTPUT_MAX ? size - OUTPUT_MAX : 0, size, &s->output) <
        0)
        strbuf_addf(&s->output, "the output of the producer cannot be read: %s\n", strerror(errno));
    close(s->output_fd);
    if (WIFSIGNALED(s->status))
        strbuf_addf(&s->output,
                    "the producer was ended by signal %d; Kafka may have more records than it has "
                    "recorded\n",
                    WTERMSIG(s->status));
    else if (s->status != 0 && s->output.len == 0)
        strbuf_addf(&s->output, "%s has ended with exit status %d\n", s->program,
                    WEXITSTATUS(s->status));
    return true;
}

bool sender_poll(struct sender *s)
{
    if (!reap(s, WNOHANG))
        return false;
    if (s->status != 0)
        fprintf(stderr, "monitor: a redrive from the page has failed:\n%s",
                strbuf_text(&s->output));
    return true;
}

/* ---- opening ---- */

/* Not by PATH: other packages have programs of that name, and it must be of this version. */
static int find_program(struct sender *s, struct err *e)
{
    char own[PATH_MAX] = "";
    const char *slash =
        readlink("/proc/self/exe", own, sizeof(own) - 1) > 0 ? strrchr(own, '/') : NULL;
    struct strbuf path = {0};

    if (!slash)
        return err_set(e, ERR_RUNTIME, "the producer cannot be found without /proc");
    strbuf_addf(&path, "%.*s/producer", (int)(slash - own), own);
    s->program = strbuf_take(&path);
    if (access(s->program, X_OK) < 0)
        return err_set(e, ERR_USAGE, "%s: %s; install the producer beside the monitor", s->program,
                       strerror(errno));
    return 0;
}

int sender_open(struct sender *s, const struct config *cfg, const struct arg_list *own_settings,
                const char *journal, struct err *e)
{
    static const char *const check[] = {"--print-config"};

    s->journal = journal;
    if (*cfg->monitor.producer_settings) {
        *array_add(&s->settings) = "-c";
        *array_add(&s->settings) = cfg->monitor.producer_settings;
    } else if (cfg->is_read_once) {
        return err_set(e, ERR_USAGE,
                       "the producer cannot read settings that came through a pipe; name a file in "
                       "monitor.producer_settings");
    } else {
        for (int i = 0; i < own_settings->count; i++)
            *array_add(&s->settings) = own_settings->items[i];
    }
    signal(SIGCHLD, SIG_DFL); /* if our parent has it ignored, the exit status would be lost */
    if (find_program(s, e) < 0 || start(s, check, 1, &(struct strbuf){0}, e) < 0)
        return -1;
    reap(s, 0);
    if (s->status != 0)
        return err_set(e, ERR_USAGE, "%.*s", (int)s->output.len - 1, s->output.data);
    return 0;
}

void sender_close(struct sender *s)
{
    if (s->pid)
        kill(s->pid, SIGTERM);
    reap(s, 0);
    free(s->program);
    free(s->settings.items);
    free(s->letters.items);
    strbuf_release(&s->output);
    arena_release(&s->arena);
}

/* ---- a redrive ---- */

static int by_text(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Name and value are one word, so no value can pass for an option. NULL without a value. */
static const char *option(struct sender *s, const char *name, const char *value)
{
    LOCAL_STRBUF word = {0};

    if (value)
        strbuf_addf(&word, "%s=%s", name, value);
    return arena_strdup(&s->arena, word.data);
}

static int start_redrive(struct sender *s, const struct sender_task *task,
                         const struct strbuf *list, struct err *e)
{
    /* A watcher may have had its dead letter topic as a variable. */
    const struct refusal *r = task->refusals[0];
    const char *watched = r->is_foreign && !r->refused_by ? r->dead_letter.topic : NULL;
    const char *const options[] = {
        "--redrive",
        "--refusals=/dev/stdin",
        option(s, "--events", s->journal),
        option(s, "--set=dlq.topic", watched),
        option(s, "--note", task->request->note),
        option(s, "--by", task->request->by),
        task->request->is_name_typed ? "--by-typed" : NULL,
        task->skips_outdated ? "--skip-outdated" : NULL,
    };

    return start(s, options, sizeof(options) / sizeof(*options), list, e);
}

/* The child takes the lock itself, and would wait for it. But the operator is to know at once. */
static bool is_other_running(const char *journal)
{
    LOCAL_FD lock = -1;

    return !redrive_lock_take(journal, &lock);
}

int sender_start(struct sender *s, const struct sender_task *task, const struct actions *known,
                 struct err *e)
{
    LOCAL_STRBUF list = {0};

    if (is_other_running(s->journal))
        return err_set(e, ERR_IN_USE, "another redrive is still running; wait for its end");
    arena_reset(&s->arena);
    s->request = NULL;
    s->letters.count = 0;
    for (size_t i = 0; i < task->count; i++) {
        char place[DISMISSAL_PLACE_SIZE] = "";

        record_place_text(place, task->refusals[i]->dead_letter);
        *array_add(&s->letters) = arena_strdup(&s->arena, place);
        strbuf_addf(&list, "%s\n", place);
    }
    array_sort(&s->letters, by_text);
    if (start_redrive(s, task, &list, e) < 0)
        return -1;
    s->request = action_copy(task->request, &s->arena);
    s->records = task->records;
    s->known_ms = known->newest_ms;
    return 0;
}

bool sender_has(const struct sender *s, const struct refusal *r)
{
    char text[DISMISSAL_PLACE_SIZE];
    const char *place = record_place_text(text, r->dead_letter);

    return s->pid && place &&
           bsearch(&place, s->letters.items, s->letters.count, sizeof(place), by_text);
}

/* Several dead letters may have become one record. */
static int64_t count_sent(const struct sender *s, const struct actions *known)
{
    struct hash_table records = {0};
    size_t count;

    ARRAY_EACH (place, &s->letters) {
        const struct action *send = actions_sent(known, *place, INT64_MAX);

        if (send && send->at_ms > s->known_ms && send->sent_to)
            hash_table_get(&records, send->sent_to, strlen(send->sent_to), 1);
    }
    count = records.count;
    hash_table_release(&records);
    return (int64_t)count;
}

void sender_put(struct json_writer *w, const char *key, const struct sender *s,
                const struct actions *known)
{
    if (!s->request) {
        json_null(w, key);
        return;
    }
    json_begin_object(w, key);
    json_string(w, "state", s->pid ? "running" : s->status == 0 ? "done" : "failed");
    json_time(w, "started", s->request->at_ms);
    json_text(w, "by", s->request->by);
    json_text(w, "note", s->request->note);
    json_int(w, "records", (int64_t)s->records);
    json_int(w, "sent", count_sent(s, known));
    json_text(w, "output", strbuf_text(&s->output));
    json_end_object(w);
}
