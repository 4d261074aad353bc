#pragma once

#include "actions/command.h"
#include "history/summary/deferred_events.h"

/* What previews and answers say about the deferred events that an action takes. The functions
 * append whole lines, which are safe to print. Pure. */

struct event_list {
    const struct deferred_event **items;
    size_t count, capacity;
};

/* The largest causes, each after its count. */
void event_words_causes(const struct event_list *events, struct strbuf *out);

/* The events that go to the handler when these are given up. */
void event_words_next(const struct event_list *events, struct strbuf *out);

/* Says that each event becomes an open refusal. With `commands`, it adds the command that
 * dismisses the refusals after `now_ms`. */
void event_words_redrive(const struct event_list *events, const struct invocation *commands,
                         int64_t now_ms, struct strbuf *out);

/* Appends "paid, shipped", without a newline. */
void event_words_statuses(const struct event_list *events, struct strbuf *out);
