/* The life of a thread that waits for jq. */

#include "tracker/processor/http/http_internal.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "base/wake.h"
#include "record/log/log_event.h"

void filter_thread_wait(const struct filter_thread *t, int timeout_ms)
{
    struct pollfd wake = {.fd = t->wake_fd, .events = POLLIN};

    if (poll(&wake, 1, timeout_ms) > 0)
        wake_drain(t->wake_fd);
}

int filter_thread_start(struct filter_thread *t, struct http *h, void *(*run)(void *http),
                        struct err *e)
{
    int rc;

    t->filter.process.is_cancelled = &h->is_closing;
    log_with(h->o.log, EVENT_PROCESSOR_FILTER, NULL, LOG_TEXT("program", t->filter.program.data));
    pthread_mutex_init(&t->waiting.lock, NULL);
    t->wake_fd = wake_open();
    rc = t->wake_fd < 0 ? errno : pthread_create(&t->thread, NULL, run, h);
    t->is_running = rc == 0;
    if (t->is_running)
        return 0;
    close(t->wake_fd);
    pthread_mutex_destroy(&t->waiting.lock);
    return err_set(e, ERR_RUNTIME, "its thread cannot be started: %s", strerror(rc));
}

void filter_thread_close(struct filter_thread *t, struct http *h)
{
    if (t->is_running) {
        h->is_closing = true;
        wake_up(t->wake_fd);
        pthread_join(t->thread, NULL);
        close(t->wake_fd);
        pthread_mutex_destroy(&t->waiting.lock);
    }
    jq_filter_release(&t->filter);
}
