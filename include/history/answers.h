#pragma once

#include "history/files/completeness.h"
#include "history/incidents/incident.h"
#include "history/summary/field_gaps.h"
#include "history/summary/inbox.h"
#include "history/summary/order_list.h"
#include "history/summary/order_summary.h"
#include "history/summary/service_summary.h"
#include "story/story_retrying.h"

/* What the store knows of the orders, in the form in which verdict, screen and reports take it. The
 * store fills it (store_take), so those rooms know no SQL. */
struct answers {
    struct completeness completeness;
    struct order_summary orders;
    struct inbox inbox;
    struct failing_events failing; /* as far as these journals know: see inbox.is_at_watcher */
    struct service_summary services;
    struct field_gaps field_gaps;
    struct incidents incidents; /* see store_take_incidents */
    bool is_traced; /* a journal has a line of a trace; otherwise there are no services */

    /* Makes a list; the caller releases it. */
    void (*list)(void *self, const struct list_spec *q, struct order_list *out);
    void *self;
};
