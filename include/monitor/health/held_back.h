#pragma once

#include "base/strbuf.h"
#include "monitor/health/figures.h"

/* An open transaction that hides records from a running tracker: see
 * record/commits/open_transaction.h. After a minute it is a note, and a doubt on each answer about
 * orders. After 15 minutes it is an alarm of the rule `progress`. Of several trackers, the oldest
 * transaction counts. Pure. */

/* Returns since when records have been hidden, or 0 if that has not lasted for a minute. */
int64_t held_back_since(const struct figures *f);
bool held_back_is_alarm(const struct figures *f);

/* Names the transaction, unless held_back_since is 0. */
void held_back_add_what(const struct figures *f, struct strbuf *out);

/* Also says what that means for an answer. If held_back_since is 0, it names a transaction behind
 * which a tracker has stopped, or else appends nothing. */
void held_back_add_doubt(const struct figures *f, struct strbuf *out);

#define HELD_BACK_RESTART "restart the producer that has left it open"
#define HELD_BACK_REMEDY  HELD_BACK_RESTART "; kafka-transactions find-hanging looks for it"
