#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "monitor/health/figures.h"

/* Sends the changes of the verdict to monitor.notify_url. No function waits for the network. */
struct notifier;

/* `url` is the value of the setting, which may have references. Returns 0 if messages can be sent
 * there, or -1 with ERR_USAGE. Sends nothing. */
int notifier_check(const char *url, struct err *e);

/* A change must last for `hold_ms`: see herald.h. */
struct notifier *notifier_new(const char *url, int64_t hold_ms);

/* Gives a message that is on its way a second to arrive. Accepts NULL. */
void notifier_free(struct notifier *n);

/* Call it about once a second with figures that have their health, and a monotonic time. Returns
 * true if the result of notifier_error has changed. */
bool notifier_turn(struct notifier *n, const struct figures *f, int64_t now_ms);

/* Why the last attempt has failed, or "" if it has not. The text belongs to `n`, and stays at this
 * address. */
const char *notifier_error(const struct notifier *n);
