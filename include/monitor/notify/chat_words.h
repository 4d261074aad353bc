#pragma once

#include "base/strbuf.h"
#include "monitor/health/figures.h"
#include "monitor/notify/announcer.h"

/* One problem in words for somebody who has only a phone, and may be in another time zone. The
 * texts are not safe to print. Pure. */

/* Appends what has happened to `headline`: "The service mail has been stuck since 11:33 UTC+1, 15
 * orders wait for it; 300.00 EUR affected". Appends whole sentences with the rest to `details`, if
 * there is more to say. This asks the store. */
void chat_words_of_problem(const struct figures *f, const struct episode *e,
                           struct strbuf *headline, struct strbuf *details);

/* Append "the service mail does not keep up", and "The service mail keeps up again". */
void chat_words_add_name(const struct figures *f, const struct episode *e, struct strbuf *out);
void chat_words_add_end(const struct figures *f, const struct episode *e, struct strbuf *out);
