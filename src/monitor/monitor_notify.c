/* Joins the delivery to the loops of the screen, of --listen and of --watch, and runs
 * --test-message. */

#include "monitor/monitor.h"

#include "base/standard.h"
#include "base/stop.h"

#define TURN_MS 1000

int monitor_begin_notify(struct monitor *m, struct err *e)
{
    const char *url = m->cfg->monitor.notify_url;

    if (!*url)
        return 0;
    /* Who opens the screen with the settings of a service may not be able to read its secrets. */
    if (!m->has_screen && delivery_check(url, e) < 0)
        return err_wrap(e, "monitor.notify_url");
    m->delivery = delivery_new(m->cfg);
    m->settings.notify_error = delivery_error(m->delivery);
    return 0;
}

void monitor_notify(struct monitor *m)
{
    int64_t now_ms = clock_mono_ms(m->clock);
    const char *error;

    if (!m->delivery || now_ms - m->notified_ms < TURN_MS)
        return;
    m->notified_ms = now_ms;
    monitor_catch_up(m);
    monitor_take(m);
    if (!delivery_turn(m->delivery, &m->figures, now_ms) || m->has_screen)
        return;
    error = delivery_error(m->delivery);
    if (*error)
        standard_say("monitor: monitor.notify_url: %s; trying again\n", error);
    else
        standard_say("monitor: monitor.notify_url: the message is delivered\n");
}

/* The message has the real verdict, because a script behind the webhook may act on it. */
int monitor_test_message(struct monitor *m, struct err *e)
{
    LOCAL_STRBUF answer = {0};
    struct err refusal = {0};
    int status;

    if (!*m->cfg->monitor.notify_url)
        return err_set(e, ERR_USAGE,
                       "--test-message: set monitor.notify_url to the webhook of your chat");
    if (!monitor_read_all(m, MONITOR_QUICK_MS))
        return stop_early_status();
    if (delivery_test(m->cfg, &m->figures, &answer, &refusal) == 0)
        return standard_print(&answer, e);
    status = standard_print(&answer, e);
    if (status != 0)
        return status;
    *e = refusal;
    return err_wrap(e, "monitor.notify_url");
}
