#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "config/config.h"
#include "monitor/health/figures.h"

/* Sends the news about the problems to monitor.notify_url. Only delivery_test waits for the
 * network. */
struct delivery;

/* `url` is the value of the setting, which may have references. Returns 0 if messages can be sent
 * there, or -1 with ERR_USAGE. Sends nothing. */
int delivery_check(const char *url, struct err *e);

/* `cfg` must outlive the delivery. */
struct delivery *delivery_new(const struct config *cfg);

/* Gives a message that is on its way a second to arrive. Accepts NULL. */
void delivery_free(struct delivery *n);

/* Call it about once a second with figures that have their health, and a monotonic time. Returns
 * true if the result of delivery_error has changed. */
bool delivery_turn(struct delivery *n, const struct figures *f, int64_t now_ms);

/* Why the last attempt has failed, or "" if it has not. The text belongs to `n`, and stays at this
 * address. */
const char *delivery_error(const struct delivery *n);

/* Sends a test message once. If the chat answers, appends a line with that answer, without the
 * secrets of the URL. Returns 0 if the chat has accepted the message, or -1 with `e`. */
int delivery_test(const struct config *cfg, const struct figures *f, struct strbuf *out,
                  struct err *e);
