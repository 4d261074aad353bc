/* --order and --refused: one search, whose result is printed. */

#include "monitor.h"

#include <stdlib.h>

#include "base/stop.h"
#include "monitor/orders/journey.h"
#include "monitor/read/trace_search.h"

static bool compares_with_others(struct story *story)
{
    size_t count = 0;
    struct story_part *parts = story->count ? story_parts(story, &count) : NULL;
    bool compares = false;

    for (size_t i = 0; i < count; i++) {
        struct journey j;

        journey_take(&j, story, &parts[i]);
        compares |= journey_compares(&j);
        journey_release(&j);
    }
    free(parts);
    return compares;
}

/* Returns true if the stories have got services that give the same text as the whole history. */
static bool explain_by_index(struct monitor *m, struct trace_search *states)
{
    struct order_search *s = &m->search;
    struct err ignored = {0}; /* the history has the same lines */

    if (!s->files.has_skipped || !monitor_read_present(m) ||
        trace_search_begin(states, s, &ignored) < 0)
        return false;
    while (stop_count() == 0 && trace_search_turn(states))
        ;
    monitor_take(m);
    s->story.services = s->customer.services = trace_search_take(states);
    return s->story.services && !compares_with_others(&s->story) &&
           !compares_with_others(&s->customer);
}

/* The states in the story of a traced order also depend on lines without its id. */
static void explain(struct monitor *m, struct trace_search *states)
{
    if (explain_by_index(m, states))
        return;
    m->search.story.services = m->search.customer.services = m->trackers.services;
    monitor_read_all(m);
    monitor_take(m);
}

int search_run(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    struct trace_search states = {0};
    int status;

    if (order_search_begin(&m->search, &m->trackers, o->order, m->trackers.since_ms, e) < 0)
        return -1;
    order_search_finish(&m->search, o->json);
    if (m->trackers.is_trace && !o->json && m->search.story.count + m->search.customer.count > 0)
        explain(m, &states);
    status = order_search_print(&m->search, o->order, o->json, e);
    order_search_release(&m->search);
    trace_search_release(&states);
    return status;
}
