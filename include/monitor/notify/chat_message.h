#pragma once

#include "base/strbuf.h"
#include "monitor/health/figures.h"
#include "monitor/notify/herald.h"

/* A change of the verdict as the JSON that incoming webhooks of Slack and Mattermost take. Pure. */

/* Appends the message with the findings of `f`. `host` is the name of this machine. `missed` is the
 * number of earlier messages that could not be delivered, and that this one replaces. */
void chat_message_write(const struct announcement *a, const struct figures *f, const char *host,
                        int missed, struct strbuf *out);
