#include "monitor/web/searches.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

#define MAX_SEARCHES 64
#define HOUR_MS      INT64_C(3600000)
#define AT_ONCE_MS   150
#define FORGET_MS    15000 /* an open page asks every five seconds */

/* Takes the search at this place out of the list. */
static void drop(struct search **at)
{
    struct search *s = *at;

    *at = s->next;
    trace_search_release(&s->states);
    order_search_release(&s->orders);
    free(s->id);
    free(s);
}

void searches_release(struct searches *all)
{
    while (all->first)
        drop(&all->first);
}

/* Drops the finished search for an order that was asked for longest ago. A script that asks for one
 * order after the other would otherwise fill the list. Returns false if none has finished. */
static bool make_room(struct searches *all)
{
    struct search **oldest = NULL;

    for (struct search **at = &all->first; *at; at = &(*at)->next)
        if ((*at)->is_done && (!oldest || (*at)->to_ms < (*oldest)->to_ms))
            oldest = at;
    if (oldest)
        drop(oldest);
    return oldest != NULL;
}

static bool lacks_services(const struct search *s)
{
    return trackers_lack_services(s->orders.trackers) &&
           (story_is_traced(&s->orders.story) || story_is_traced(&s->orders.customer));
}

/* Searches for 20 ms. Returns true if more remains. */
static bool search_more(const struct trackers *t, struct search *s)
{
    if (s->states.found)
        return lacks_services(s) && trace_search_turn(&s->states);
    if (!s->orders.trackers && order_search_begin(&s->orders, t, s->id, t->since_ms, &s->e) < 0)
        return false;
    if (order_search_turn(&s->orders))
        return true;
    s->e = s->orders.error;
    return !s->e.kind && lacks_services(s) &&
           trace_search_begin(&s->states, &s->orders, &s->e) == 0;
}

bool search_take_services(struct search *s)
{
    const struct services *services =
        lacks_services(s) ? trace_search_take(&s->states) : s->orders.trackers->services;

    if (services)
        s->orders.story.services = s->orders.customer.services = services;
    return services != NULL;
}

struct search *searches_ask(struct searches *all, const char *id)
{
    int64_t now = clock_mono_ms(all->trackers->clock);
    struct search **at = &all->first;
    int count = 0;

    for (; *at && strcmp((*at)->id, id) != 0; at = &(*at)->next)
        count++;
    if (!*at && count == MAX_SEARCHES)
        return make_room(all) ? searches_ask(all, id) : NULL;
    if (!*at) {
        *at = mem_alloc(sizeof(**at));
        (*at)->id = mem_strdup(id);
        (*at)->from_ms = now;
        while (!(*at)->is_done && clock_mono_ms(all->trackers->clock) < now + AT_ONCE_MS)
            (*at)->is_done = !search_more(all->trackers, *at);
    }
    /* A search that has failed is dropped, so the next request tries again. */
    (*at)->to_ms = (*at)->e.kind ? 0 : now + FORGET_MS;
    return *at;
}

bool searches_turn(struct searches *all)
{
    int64_t now = clock_mono_ms(all->trackers->clock);
    struct search **at = &all->first;

    while (*at) {
        struct search *s = *at;

        if (now > s->to_ms || now > s->from_ms + HOUR_MS) { /* the next request gets a new one */
            drop(at);
            continue;
        }
        if (!s->is_done) {
            s->is_done = !search_more(all->trackers, s);
            return true;
        }
        at = &s->next;
    }
    return false;
}

void searches_line(void *self, const struct tail_line *line)
{
    const struct searches *all = self;

    for (struct search *s = all->first; s; s = s->next) {
        order_search_line(&s->orders, line);
        trace_search_line(&s->states, line);
    }
}
