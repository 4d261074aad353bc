#pragma once

#include "base/strbuf.h"
#include "monitor/notify/chat_message.h"
#include "settings/settings.h"

/* A message as the JSON that the incoming webhook of a chat takes. Pure. */

/* Returns `setting`, or for CHAT_AUTO the chat that the host of the URL belongs to. */
enum chat_format chat_body_format(enum chat_format setting, const char *url);

/* Appends the body for the webhook `url`. `format` must not be CHAT_AUTO. Lines that the chat has
 * no room for are left out. */
void chat_body_write(const struct chat_message *m, enum chat_format format, const char *url,
                     struct strbuf *out);
