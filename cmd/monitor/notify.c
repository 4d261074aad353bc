/* Joins the notifier to the loops of the screen, of --listen and of --watch. */

#include "monitor.h"

#include <stdio.h>

#define TURN_MS 1000

int monitor_begin_notify(struct monitor *m, struct err *e)
{
    const char *url = m->cfg->monitor.notify_url;

    if (!*url)
        return 0;
    /* Who opens the screen with the settings of a service may not be able to read its secrets. */
    if (!m->has_screen && notifier_check(url, e) < 0)
        return err_wrap(e, "monitor.notify_url");
    m->notifier = notifier_new(url, m->cfg->monitor.notify_after_seconds * 1000);
    m->settings.notify_error = notifier_error(m->notifier);
    return 0;
}

void monitor_notify(struct monitor *m)
{
    int64_t now_ms = clock_mono_ms(m->clock);
    const char *error;

    if (!m->notifier || now_ms - m->notified_ms < TURN_MS)
        return;
    m->notified_ms = now_ms;
    monitor_take(m);
    if (!notifier_turn(m->notifier, &m->figures, now_ms) || m->has_screen)
        return;
    error = notifier_error(m->notifier);
    if (*error)
        fprintf(stderr, "monitor: monitor.notify_url: %s; trying again\n", error);
    else
        fprintf(stderr, "monitor: monitor.notify_url: the message is delivered\n");
}
